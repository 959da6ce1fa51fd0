/* Helpers with which engine tests lock files: flock(2), fcntl(2), and the changes of paths that affect those locks. */
#ifndef TESTS_CORE_LOCK_DEED_H
#define TESTS_CORE_LOCK_DEED_H

#include "core/rules/file_lock.h"
#include "core/state/node.h"
#include "story.h"

#define OTHER_FILE (NODE_LAST + 1) /* a file outside run/ and files/ */
#define OTHER_NAME "./other"       /* the name that the host gives to a file without a path */

/* A thread with a descriptor. The owner of its fcntl(2) locks is its process. */
struct opened {
	const char *who;
	uint64_t file, handle;
	const char *parent;   /* of the process, or NULL */
	uint64_t start, tail; /* the bytes of its fcntl(2) calls, as in struct locker */
};

/* Returns the descriptor for a call on these bytes. */
static inline struct opened part(struct opened fd, uint64_t first, uint64_t last)
{
	fd.start = first;
	fd.tail = INT64_MAX - last;
	return fd;
}

/* Returns a new world with the file run/x, whose number is NODE_FIRST. */
struct world *world_with_file(void);

/* Creates a file or folder and returns its number. The folders on its path must exist. */
uint64_t creates(struct world *world, const char *path, enum node_type type);

/* Rename, exchange, link and remove. A removed file stays open. */
void moves(struct world *world, const char *from, const char *to);
void exchanges(struct world *world, const char *from, const char *to);
void links(struct world *world, uint64_t file, const char *path);
void unlinks(struct world *world, const char *path);

/* Asks for a lock and returns the request's number. `how` is "exclusive" or "shared", and may end in ",try". */
uint64_t locks(struct world *world, struct opened fd, enum hold_kind kind, const char *how);

/* Unlock, close one descriptor, and close the last one of an open file. `signal` killed the process, or is 0. */
void unlocks(struct world *world, struct opened fd, enum hold_kind kind);
void closes_one(struct world *world, struct opened fd);
void closes_last(struct world *world, struct opened fd, int signal);

/* Returns true if writes through the descriptor must fail. */
bool fenced(const struct world *world, struct opened fd);

/* Returns the id of the hold that F_GETLK reports, or 0. */
uint64_t blocker(const struct world *world, struct opened fd, enum mode mode);

/* Adds the file of a request to an event and to its spec. Does nothing for a request on names. */
void locker_fill(const struct request *request, struct event *event, struct spec *spec);

#endif
