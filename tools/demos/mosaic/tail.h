/* The events of the audit from now on, also past the end of a lock service that comes back. */
#ifndef MOSAIC_TAIL_H
#define MOSAIC_TAIL_H

#include <stdbool.h>
#include <stdint.h>

#include "base/lines.h"
#include "base/moment.h"

struct mount;

struct tail {
	const struct mount *mount; /* NULL: there is no lock */
	int fd;                    /* owned; -1: none now */
	struct lines lines;
	bool again;              /* the log was opened again, so its events are repeated */
	char last[MOMENT_STAMP]; /* the time of the last event returned */
	int64_t retry_ms;        /* when to open the log again */
};

/* Begins at the end of the log; with a `mount` of NULL there are no events. */
void tail_open(struct tail *tail, const struct mount *mount);
void tail_close(struct tail *tail);

/* Closes the log, and continues after the last event at `mount`, which has the same log. */
void tail_move(struct tail *tail, const struct mount *mount);

/* The next line, valid until the next call; NULL if there is none yet. */
char *tail_next(struct tail *tail);

#endif
