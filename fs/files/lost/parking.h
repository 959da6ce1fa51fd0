/* Parks waiters: keeps them on their host, outside the engine's queues, so that they hold up no other host. A waiter is
 * parked while its host has no session, or while a lock that was lost with a session is in its way (note.h). When a
 * session ends, all its waiters are parked. A delayed refusal waits here too; see locks/lease_open.c. */
#ifndef FS_PARKING_H
#define FS_PARKING_H

#include "fs/files/common/daemon.h"

struct parked;

struct parked_type {
	/* Returns true if the waiter must stay out of the engine's queues, for example because a lost lock is still in
	 * its way. */
	bool (*is_blocked)(struct daemon *daemon, struct parked *parked);
	/* Returns true if the waiter asks for the lock `file`, which is a value of lock_note::file. */
	bool (*wants)(const struct parked *parked, uint64_t file);
	/* ask() sends the waiter to the engine, and end() fails it with `err`. The waiter has left daemon::parking
	 * before either call. */
	void (*ask)(struct daemon *daemon, struct parked *parked, uint32_t session);
	void (*end)(struct daemon *daemon, struct parked *parked, enum err err);
};

struct parked {
	const struct parked_type *type;
	struct list link;  /* link in the list daemon::parking.waiters, while parked */
	uint64_t since_ns; /* when the wait began; parked waiters are sorted by this time */
	struct timer timer;
};

/* parking_init() creates the empty list of waiters that are kept outside the engine. parked_init() prepares one waiter
 * for parked_add(). */
void parking_init(struct daemon *daemon);
void parked_init(struct parked *parked, const struct parked_type *type, uint64_t since_ns);

/* Parks a waiter: keeps it on this host, outside the engine's queues. The waiter fails with ERR_TIMEOUT at `until_ns`
 * (CLOCK_MONOTONIC, or NEVER). */
void parked_add(struct daemon *daemon, struct parked *parked, uint64_t until_ns);

/* Takes a waiter off the list of parked_add(), and fails it with `err`. */
void parked_end(struct daemon *daemon, struct parked *parked, enum err err);

/* Sends to the engine each waiter that was kept out of it and is no longer blocked, in order of arrival. Fails those
 * that have timed out, and all of them if the daemon is stopping. */
void parking_resume(struct daemon *daemon);

/* Returns when the next parked waiter times out. parking_resume() fails it then. */
uint64_t parking_deadline(const struct daemon *daemon);

/* Makes parking_resume() check its waiters again once any hold or freeze has begun or ended, or a declaration has changed.
 * Without this call, such a change is no reason for a check, but the end of a lost lock is. */
void parking_watch(struct daemon *daemon);

/* Returns how many requests wait outside the engine for the lock `file`, which is a value of lock_note::file. */
size_t parked_count(const struct daemon *daemon, uint64_t file);

#endif
