/* Writes the notes by which a later mount finds this one's state directory and options, and notices a loss. README.md lists the
 * notes. `below` is a descriptor of the directory that the mount covers, or -1. */
#ifndef FS_NOTES_WRITE_H
#define FS_NOTES_WRITE_H

#include "core/base/text.h"
#include "fs/carry/log_mark.h"
#include "fs/options/options.h"

/* Records that the state directory in `options` serves the mount point, and is this machine's. Returns false, with errno set, if
 * there is no place for that note. */
bool notes_write_state(const struct options *options, int below);

/* Records that the log has reached the line `seen`. The note of a cluster's host has no line. `tokens` is the number that the
 * last note of this directory had above all its tokens, or 0. `disk` is for progress::disk. The note is not synced, and
 * a failure is not reported. */
void notes_write_progress(const struct options *options, int below, const struct seen *seen,
	uint64_t tokens, size_t disk);

/* Saves the mount's options in its state directory. A failure is not reported, and leaves no saved options. */
void notes_write_options(const struct options *options);

/* Appends the options of the command line to `text` as they are saved: each behind a comma, with absolute paths, and without
 * `state` and `restored`. */
void notes_spell_options(const struct options *options, struct text *text);

/* Removes what a failed first mount has left, since clients take a state directory for a service that is down. `made` is true if
 * this start has created the directory. */
void notes_forget_attempt(const struct options *options, bool made);

#endif
