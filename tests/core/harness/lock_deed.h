/* Lets tests of the engine lock files as with flock(2) and fcntl(2), and create, rename, link and remove those files. */
#ifndef TESTS_CORE_LOCK_DEED_H
#define TESTS_CORE_LOCK_DEED_H

#include "core/rules/file_lock.h"
#include "core/state/node.h"
#include "story.h"

#define OTHER_FILE (NODE_LAST + 1) /* node number of a file outside run/ and files/ */
#define OTHER_NAME "./other"       /* lock name for a file that has no path in run/ or files/ */

/* An open file descriptor, and the thread `who` that uses it. Locks taken with fcntl(2) belong to that thread's process. */
struct opened {
	const char *who;
	uint64_t file, handle;
	const char *parent; /* name of the parent process, or NULL */
	/* Byte range for fcntl(2) locks, from `start` to INT64_MAX - `tail`. */
	uint64_t start, tail;
};

/* Returns a copy of `fd` whose fcntl(2) locks cover the bytes `first` to `last`. */
static inline struct opened part(struct opened fd, uint64_t first, uint64_t last)
{
	fd.start = first;
	fd.tail = INT64_MAX - last;
	return fd;
}

/* Returns a new test world that contains the file run/x, whose node number is NODE_FIRST. */
struct world *world_with_file(void);

/* Creates a file or folder and returns its node number. The folders on its path must exist. */
uint64_t creates(struct world *world, const char *path, enum node_type type);

/* These functions rename a file, exchange two files, add a hard link, and remove a file. A removed file counts as still
 * open. */
void moves(struct world *world, const char *from, const char *to);
void exchanges(struct world *world, const char *from, const char *to);
void links(struct world *world, uint64_t file, const char *path);
void unlinks(struct world *world, const char *path);

/* Asks for a lock on the open file `fd`, and returns the request's number. `how` is "exclusive" or "shared", and may end in
 * ",try". */
uint64_t locks(struct world *world, struct opened fd, enum hold_kind kind, const char *how);

/* unlocks() releases the lock on `fd`. closes_one() closes one descriptor of the open file, and closes_last() closes its
 * last descriptor. `signal` is the signal that killed the process, or 0. */
void unlocks(struct world *world, struct opened fd, enum hold_kind kind);
void closes_one(struct world *world, struct opened fd);
void closes_last(struct world *world, struct opened fd, int signal);

/* Returns true if writes through `fd` must fail because its lock was broken. */
bool fenced(const struct world *world, struct opened fd);

/* Returns the id of the hold that would block a lock on `fd` in this `mode`, as F_GETLK reports it. Returns 0 if there is
 * none. */
uint64_t blocker(const struct world *world, struct opened fd, enum mode mode);

/* If `request` is for a flock(2) or fcntl(2) lock, fills in `event` and `spec` with its file and kind of lock. Otherwise
 * does nothing. */
void locker_fill(const struct request *request, struct event *event, struct spec *spec);

#endif
