/* flock(2), fcntl(2) and lockf(3) on the files of the mount. core/rules/file_lock.h has the rules.
 *
 * The log names the open file and the lock owner of each lock. So a request that is handled again after a crash finds its
 * own hold, and needs no saved reply (carry/promise.h). */
#ifndef FS_FILE_LOCK_H
#define FS_FILE_LOCK_H

#include <fcntl.h>

#include "fs/files/common/handle.h"
#include "fs/files/common/refusal.h"
#include "part.h"

/* A call that locks or unlocks. */
struct lock_call {
	uint64_t inode;
	uint64_t fh;    /* the kernel's number for the open file */
	uint64_t owner; /* as locker::owner */
	enum hold_kind kind;
	int type;          /* F_RDLCK, F_WRLCK or F_UNLCK */
	bool waits;        /* it may wait */
	struct range part; /* its bytes; `type` has the mode */
};

/* Handle a call, and F_GETLK. Each replies once, now or later. */
void file_lock_set(struct daemon *daemon, fuse_req_t req, const struct lock_call *call);
void file_lock_get(struct daemon *daemon, fuse_req_t req, const struct lock_call *call);

/* Ends the lock of an owner on the bytes of a call. Replies once that is logged, unless `req` is NULL. */
void file_lock_unset(struct daemon *daemon, fuse_req_t req, const struct lock_call *call,
	struct carry_file *file);

/* Ends the fcntl(2) locks of an owner that closes a descriptor. Replies once they are logged, unless `req` is NULL. */
void file_lock_flush(struct daemon *daemon, fuse_req_t req, uint64_t inode, uint64_t owner);

/* Ends all locks that were taken through an open file. */
void file_lock_release(struct daemon *daemon, struct carry_file *file);

/* Returns what identifies the locks through an open file, without an owner. */
struct locker locker_of(const struct daemon *daemon, const struct carry_file *file);

/* Fills in what a call asks the engine for. */
void lock_spec(const struct daemon *daemon, const struct lock_call *call, struct spec *spec);

/* Returns the event of a call without its kind, and marks the open file as one that may have locks. */
struct event lock_event(
	const struct daemon *daemon, const struct lock_call *call, struct carry_file *file);

/* Returns carry_file::session, after clearing it if the file's locks have ended within that session. */
uint32_t lock_session(const struct daemon *daemon, struct carry_file *file);

/* Replies with an errno, and keeps the reason for the file "why". */
void lock_refuse(struct daemon *daemon, fuse_req_t req, int error, enum deed deed, uint64_t inode);

/* Does the same for a call that has failed with `err`, and notes the lock that is in its way. */
void call_refuse(struct daemon *daemon, fuse_req_t req, enum err err, const struct lock_call *call);

/* Returns true after refusing a write through an open file whose lock is lost. In a cluster the log decides that, so this only
 * notes in host::call which session the write relies on. A file that was opened after its removal has no log. */
bool file_lock_fences(struct daemon *daemon, fuse_req_t req, const struct handle *handle);

/* After a restart: adopt the locks of an open file, and keep the place of an interrupted waiter. */
void file_lock_revive(struct daemon *daemon, struct carry_file *file);
void file_lock_repause(struct daemon *daemon, const struct carry_pause *pause);

/* Finds the holders that file_lock_revive() has missed, because the cluster's state was not loaded yet. */
void file_locks_rewatch(struct daemon *daemon);

#endif
