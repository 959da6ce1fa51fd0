/* A worker: a process that paints tiles and enters them in the ledger, until all are there. */
#ifndef MOSAIC_PAINT_WORKER_H
#define MOSAIC_PAINT_WORKER_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include "client/hold.h"

struct host;
struct mosaic;

#define WORKER_OWNER 128

struct worker {
	const struct mosaic *mosaic;
	uint64_t index;                     /* among the workers, from 0 */
	const struct host *host;            /* whose mount it uses */
	int ledger, next, picture, reports; /* the mosaic's files; owned */
	int claims;                         /* -1 unless in two phases; owned */
	int fence;                          /* -1 unless the files check tokens; owned */
	struct hold hold;                   /* what lets it at those files; fd -1: none */
	struct hold tile;                   /* in two phases: on the tile that it paints */
	char owner[WORKER_OWNER];           /* user@host */
	const atomic_bool *linger;          /* see crew::linger */
	uint64_t random;
	bool over; /* in two phases: no tile is left that nobody has claimed yet */
};

/* Works until all tiles are painted or SIGTERM asks it to stop: it finishes the tile it is at, but
 * waits for nothing any more. Uses nothing but open, read, write and close on the mount and on the
 * mosaic's files. Returns the process's exit code: 0, or 1 after an error that it cannot go on from
 * (which it has reported). */
int worker_run(const struct mosaic *mosaic, uint64_t index, const atomic_bool *linger);

/* Translates the result of a request to the mount. In a cluster, every errno of a host that is dead, unmounted or cut off
 * becomes EHOSTDOWN. A turn that ends with it is retried when the host is back. */
int worker_mount_error(const struct worker *worker, int err);

/* The next of its random numbers. */
uint64_t worker_random(struct worker *worker);

/* Sleeps at random, `least` to `most` milliseconds; a signal ends it. */
void worker_rest(struct worker *worker, int64_t least, int64_t most);

#endif
