/* Records each waiting request in the carry, so that the next server can give it the same place in the lock's queue.
 * See carry_wait and carry_pause. */
#ifndef FS_WAIT_H
#define FS_WAIT_H

#include "fs/carry/carry.h"
#include "fs/system/fuse/fuse.h"

struct daemon;

/* Returns the index in the carry's table of waits for the current request. Adds an entry, unless the request waited
 * before a restart and has one already. Returns 0 if the table is full. */
uint32_t wait_enter(struct daemon *daemon);

/* Sends a request for a lock or a lease to the engine, either as a new request or as one that waited before a restart.
 * `wait` is the index from wait_enter(), and `inode` is the requested file. Returns true if the request now waits in a
 * queue. Otherwise the request may already be answered and freed. */
bool wait_ask(struct daemon *daemon, uint32_t wait, uint64_t inode, struct event *event);

/* Notes in the carry that a waiter was interrupted, since its thread may ask again and get the same place in the queue.
 * Returns the note, or NULL if that thread is gone. */
const struct carry_pause *wait_pause(
	struct daemon *daemon, uint32_t wait, uint64_t inode, enum mode mode, fuse_req_t req);

/* Returns the EVENT_REQUEUE that restores an interrupted waiter's place in the queue after a restart. The caller must add
 * the spec. */
struct event wait_paused_event(struct daemon *daemon, const struct carry_pause *pause);

/* Notes for the next server that the waiter with this claim was put first. Does nothing if it no longer waits. */
void wait_note_first(struct daemon *daemon, uint64_t claim);

#endif
