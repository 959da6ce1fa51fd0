/* Keeps the newest lines of a cluster host's audit log in the carry, since the disk may still lack them. See struct
 * backlog. */
#ifndef FS_BACKLOG_H
#define FS_BACKLOG_H

#include <stddef.h>

#include "fs/carry/log_mark.h"

/* Empties the backlog. The next line that is added gets the log offset `offset`. */
void backlog_reset(struct backlog *backlog, uint64_t offset);

/* Appends whole lines to the backlog. `gap` is true if lines are missing before them. Returns false if there is no
 * room. */
bool backlog_add(struct backlog *backlog, const char *lines, size_t len, bool gap);

/* Copies `len` bytes at the log offset `offset` into `data`. They must lie between backlog::kept and backlog::end. */
void backlog_read(const struct backlog *backlog, uint64_t offset, char *data, size_t len);

/* Records that the log is written to the disk up to `offset`, and frees most of the backlog's memory before that
 * offset. */
void backlog_advance(struct backlog *backlog, uint64_t offset);

/* Returns the offset of the first line at or after `offset` that follows a gap in the log, or UINT64_MAX if there is
 * none. */
uint64_t seams_next(const struct seams *seams, uint64_t offset);

#endif
