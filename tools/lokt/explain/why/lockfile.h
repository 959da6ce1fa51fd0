/* Tells a stale lock file from a live one. Many programs treat the mere existence of a file as their lock, and the mount
 * cannot end such a lock when its holder crashes. */
#ifndef TOOLS_LOCKFILE_H
#define TOOLS_LOCKFILE_H

#include <stdbool.h>

#include "client/view/view.h"
#include "clues.h"

enum use {
	USE_FREE,    /* no file, an unlocked flock file, or no lock file at all */
	USE_LOCKED,  /* by flock(2) or fcntl(2) */
	USE_LIVE,    /* a process that it belongs to runs */
	USE_UNKNOWN, /* it may be live */
	USE_STALE,   /* everything that is known says that its holder has ended */
};

/* What the end of the log knows about the file that has the path now. */
enum past { PAST_UNKNOWN, PAST_NEVER_LOCKED, PAST_LOCKED };

struct lockfile {
	enum use use;
	char because[256];
	struct clues clues;
};

/* Judges the target's file, and notes its openers in `status`, which is from target_status(). */
void lockfile_judge(struct lockfile *lockfile, const struct target *target,
	struct lock_view *status, enum past past);

/* Returns the word for a state of the process that a lock file names, such as "alive". */
const char *life_word(enum life life);

/* Returns true if the file is not locked, but its existence may keep a program out. */
bool lockfile_blocks(const struct lockfile *lockfile);

/* Prints which process made the file, which one it names, and which have it open. */
void lockfile_print(const struct lockfile *lockfile, const struct lock_view *status);

#endif
