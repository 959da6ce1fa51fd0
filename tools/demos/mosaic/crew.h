/* The worker processes: started, counted, stopped. None outlives the process that started them. */
#ifndef MOSAIC_CREW_H
#define MOSAIC_CREW_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

struct host;
struct mosaic;

struct painter {
	pid_t pid;
	bool alive;
	const struct host *host;
};

struct crew {
	struct painter *all; /* by the worker's index; owned */
	size_t size, alive;
	size_t killed; /* ended by a signal */
	size_t failed; /* ended with an error of their own */
	/* Shared with the workers. While it is true, a worker that paints keeps its hold, so that it can be killed as a
	 * holder. A small tile is otherwise held too briefly to be found. */
	atomic_bool *linger;
};

/* Forks `mosaic->workers` workers. They die with the calling process, even if that is killed.
 * Returns 0, or an errno: then those that did start are running, and the caller must call crew_close(). */
int crew_start(struct crew *crew, const struct mosaic *mosaic);

/* Notes that a process ended with `status`. The caller has already waited for it. Returns false if it is not one of the
 * workers. */
bool crew_ended(struct crew *crew, pid_t pid, int status);

/* Returns the worker with this pid if it has not ended, and so is safe to signal. Otherwise returns NULL. */
struct painter *crew_find(const struct crew *crew, pid_t pid);

/* Asks all workers to stop, kills them after three seconds, and returns when none is left. */
void crew_finish(struct crew *crew);

/* Ends the workers that still run, and frees the crew's memory. */
void crew_close(struct crew *crew);

#endif
