/* Keeps the newest lines of a cluster host's audit log in the carry, since the disk may still lack them. See struct
 * backlog. */
#ifndef FS_BACKLOG_H
#define FS_BACKLOG_H

#include <stddef.h>

#include "fs/carry/log_mark.h"

/* Empties it. The next line will stand at `offset`. */
void backlog_reset(struct backlog *backlog, uint64_t offset);

/* Appends whole lines. `gap`: they do not continue the lines before. Returns false if there is no room. */
bool backlog_add(struct backlog *backlog, const char *lines, size_t len, bool gap);

/* Copies bytes that lie between backlog::kept and backlog::end. */
void backlog_read(const struct backlog *backlog, uint64_t offset, char *data, size_t len);

/* Notes that the disk has all before `offset`, and frees the memory of older lines. */
void backlog_advance(struct backlog *backlog, uint64_t offset);

/* Returns the first offset from this one on that follows a gap, or UINT64_MAX. */
uint64_t seams_next(const struct seams *seams, uint64_t offset);

#endif
