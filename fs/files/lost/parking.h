/* Parks waiters: keeps them on their host, outside the engine's queues, so that they hold up no other host. A waiter is
 * parked while its host has no session, or while a lock that was lost with a session is in its way (note.h). When a
 * session ends, all its waiters are parked. */
#ifndef FS_PARKING_H
#define FS_PARKING_H

#include "fs/files/common/daemon.h"

struct parked;

struct parked_type {
	/* Returns true if a lost lock is still in the way. */
	bool (*is_blocked)(struct daemon *daemon, struct parked *parked);
	/* Returns true if it waits for this lock_note::file. */
	bool (*wants)(const struct parked *parked, uint64_t file);
	/* These send it to the engine, or fail it. It is no longer parked by then. */
	void (*ask)(struct daemon *daemon, struct parked *parked, uint32_t session);
	void (*end)(struct daemon *daemon, struct parked *parked, enum err err);
};

struct parked {
	const struct parked_type *type;
	struct list link;  /* daemon::parking, or alone */
	uint64_t since_ns; /* when its wait began, which orders the parked waiters */
	struct timer timer;
};

/* Makes daemon::parking, and a waiter that is not parked yet. */
void parking_init(struct daemon *daemon);
void parked_init(struct parked *parked, const struct parked_type *type, uint64_t since_ns);

/* Parks a waiter. It fails with ERR_TIMEOUT at `until_ns` (CLOCK_MONOTONIC, or NEVER). */
void parked_add(struct daemon *daemon, struct parked *parked, uint64_t until_ns);

/* Fails a parked waiter. */
void parked_end(struct daemon *daemon, struct parked *parked, enum err err);

/* Sends the parked waiters that may now queue to the engine, in order of arrival. If the daemon is stopping, it refuses them all. */
void parking_resume(struct daemon *daemon);

/* Returns when the next parked waiter times out. parking_resume() fails it then. */
uint64_t parking_deadline(const struct daemon *daemon);

/* Has parking_resume() look at the waiters again when any hold begins or ends. Otherwise it looks when a lost lock ends. */
void parking_watch(struct daemon *daemon);

/* Returns the number of parked waiters for a lock_note::file. */
size_t parked_count(const struct daemon *daemon, uint64_t file);

#endif
