/* Disturbs a run, by plan or by key: freezes the lock, kills its holder, or damages the log. */
#ifndef MOSAIC_HOOKS_H
#define MOSAIC_HOOKS_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

struct run;

/* Each `_at` is the percentage of tiles painted at that time. */
struct hooks {
	bool frozen; /* the planned freeze has begun */
	unsigned frozen_at;
	/* When the freeze that this run has begun ends, in ms since 1970, or 0. It tells that freeze from anybody else's. */
	int64_t thaw_ms;
	int64_t earlier_ms; /* the end of the shorter freeze that it has replaced, or 0 */
	int64_t killing_ms; /* since when it tries to kill a holder; 0: it does not */
	bool asked;         /* the key k began that attempt */
	pid_t killed;       /* the first holder that was killed; 0: none yet */
	unsigned killed_at;
	bool corrupted; /* the log was damaged, and the lock service has recovered */
	unsigned corrupted_at;
	char damage[80]; /* how the log was damaged */
	char note[120];  /* the last event, for the screen; "": none */
	int64_t note_ms; /* until when `note` is shown */
};

/* Runs the hooks that are due. Call it often, because the holder changes often. */
void hooks_tick(struct run *run);

/* Does what a key asks for: f, u or k. For h, it explains that there is only one host. */
void hooks_key(struct run *run, char key);

/* Lifts the freeze that this run has begun, so that the next run does not begin frozen. If it has replaced a freeze that would
 * still last, it cuts it back to that one's end. */
void hooks_finish(const struct run *run);

#endif
