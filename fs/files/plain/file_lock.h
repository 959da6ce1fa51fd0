/* Handles flock(2), fcntl(2) and lockf(3) on the files of the mount. core/rules/file_lock.h has the rules.
 *
 * The log names the open file and the lock owner of each lock. So a request that is handled again after a crash finds
 * its own hold, and needs no promise (carry/promise.h). */
#ifndef FS_FILE_LOCK_H
#define FS_FILE_LOCK_H

#include <fcntl.h>

#include "fs/files/common/handle.h"
#include "fs/files/common/refusal.h"
#include "part.h"

/* The arguments of a flock(2) or fcntl(2) call that locks or unlocks a file. */
struct lock_call {
	uint64_t inode;
	uint64_t fh; /* the FUSE file handle of the open file */
	/* For fcntl(2): the kernel's id of the lock's owner, which is a process or an open file. */
	uint64_t owner;
	enum hold_kind kind;
	int type;          /* F_RDLCK, F_WRLCK or F_UNLCK */
	bool waits;        /* true if the call blocks until the lock is free */
	struct range part; /* the byte range to lock or unlock */
};

/* file_lock_set() handles a flock(2) or fcntl(2) call that locks or unlocks, and file_lock_get() handles F_GETLK. Each
 * replies once, now or later. */
void file_lock_set(struct daemon *daemon, fuse_req_t req, const struct lock_call *call);
void file_lock_get(struct daemon *daemon, fuse_req_t req, const struct lock_call *call);

/* Unlocks the byte range in `call` for the call's lock owner. Replies to `req`, unless it is NULL, once the unlock is
 * logged. */
void file_lock_unset(struct daemon *daemon, fuse_req_t req, const struct lock_call *call,
	struct carry_file *file);

/* Ends the fcntl(2) locks that the lock owner `owner` has on a file, because it closes a descriptor of that file.
 * Replies to `req`, unless it is NULL, once the unlock is logged. */
void file_lock_flush(struct daemon *daemon, fuse_req_t req, uint64_t inode, uint64_t owner);

/* Ends all locks that were taken through an open file. */
void file_lock_release(struct daemon *daemon, struct carry_file *file);

/* Returns the key by which the engine identifies the locks taken through an open file. Its field `owner` is left 0. */
struct locker locker_of(const struct daemon *daemon, const struct carry_file *file);

/* Fails a request that concerns a lock on the file `inode` with the errno `error`, and remembers the refusal for the
 * file "why". */
void lock_refuse(struct daemon *daemon, fuse_req_t req, int error, enum deed deed, uint64_t inode);

/* Refuses a write with EIO if the lock of its open file is lost, and then returns true. In a cluster that check is made
 * when the write is committed, so this function only notes the lock's session for it, in host::call. Writes to a file
 * for which plain_removed() is true never reach the cluster's log, so those are checked here in a cluster too. */
bool file_lock_fences(struct daemon *daemon, fuse_req_t req, const struct handle *handle);

/* After a restart of the server, file_lock_revive() takes over the locks of an open file, and file_lock_repause()
 * restores an interrupted waiter's place in the queue. */
void file_lock_revive(struct daemon *daemon, struct carry_file *file);
void file_lock_repause(struct daemon *daemon, const struct carry_pause *pause);

/* Finds the process that holds each locked open file, once a restarted server has loaded the cluster's state.
 * file_lock_revive() may have run too early to find it. */
void file_locks_rewatch(struct daemon *daemon);

#endif
