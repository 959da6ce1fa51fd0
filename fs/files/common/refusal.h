/* Remembers the last refused request of each thread, so that the file "why" can explain it. Shells report only an
 * errno, and some not even that. */
#ifndef FS_REFUSAL_H
#define FS_REFUSAL_H

#include "core/view/obstacle.h"
#include "fs/carry/inode.h"
#include "fs/system/fuse/fuse.h"

#define SAID_MAX 160 /* the most bytes that are kept of the text of a refused write */
/* How many processes are remembered of a request's sender: the process itself, its parent, and so on. */
#define KIN 4

enum deed {
	DEED_OPEN, /* an open, a look-up or a create */
	DEED_WRITE,
	DEED_REMOVE,
	DEED_CHANGE, /* mkdir(2), rename(2), chmod(2) and the like */
	DEED_LOCK,   /* a flock(2) or fcntl(2) call that locks or unlocks */
	/* fcntl(2) on a byte range, where the mount or the cluster has no range locks. */
	DEED_LOCK_PART,
	DEED_LOCK_MORE, /* fcntl(2) by a lock owner whose earlier lock on the file is lost */
};

#define DIR_FILES 0 /* the value of asked::dir for a file in run/ or files/ */
#define DIR_DECLARED (INODE_FIRST - 1)

struct daemon;

/* The type of deadlock_find_own(), which is in a higher layer. */
typedef bool own_finder(struct daemon *daemon, struct process_id reader, struct process_id asker,
	const struct spec *wanted, char *name);

/* What a refused request had asked for, and what was in its way. It is the argument of refuse(). */
struct asked {
	enum deed deed;
	/* The folder that the request was about. This is its inode number, such as INODE_ROOT or INODE_LOCKS, or else
	 * DIR_FILES or DIR_DECLARED. */
	uint32_t dir;
	/* The file's name in `dir`, or its path for DIR_FILES and DIR_DECLARED; NULL for the folder itself. */
	const char *name;
	/* The text of a refused write, up to SAID_MAX bytes; NULL if not known. */
	const char *said;
	size_t size; /* the length of the refused write, in bytes */
	/* When the request began to wait (CLOCK_MONOTONIC); 0 if it did not wait. */
	uint64_t since_ns;
	/* True if the request conflicts with a lock that was lost with the host's session. */
	bool lost;
	/* If `lost` is set: the pid of the process that has not given up its lost lock yet; 0 if not known. */
	int32_t lost_by;
	/* The flock(2) or fcntl(2) lock that conflicts with the request; NULL if not known. */
	const struct record *blocker;
	/* The byte range of `blocker` that conflicts with the request. If the request exceeded a limit, the range that
	 * it asked for. */
	struct range range;
	/* deadlock_find_own() for an open that asks for a lock or a lease; otherwise NULL. */
	own_finder *find_own;
};

/* The sender of a request. */
struct asker {
	/* The sender's process, then its parent and further ancestors; {0} where not known. */
	struct process_id kin[KIN];
	int32_t tid;
	uint32_t uid;
	/* When the request was noted, on CLOCK_MONOTONIC; 0 if this entry is free. */
	uint64_t at_ns;
};

/* A refused request, as it is kept for the file "why". `name` and `said` may be truncated. `said` is usually the text
 * of a refused write. After a deadlock it is the cycle of waiters. If a host of the cluster is too old for the request,
 * it is that host's name. After a rename it is the old name. */
struct refusal {
	struct asker by;
	uint64_t waited_ms;
	/* The host's backend, whose backend::words explain the refusal. */
	const struct backend *backend;
	int error; /* an errno */
	/* If `error` is EIO: the errno with which writing the log failed; 0 if not known. */
	int log_error;
	bool log_damaged; /* as journal::shortfall */
	/* `lost` is true if the request conflicted with a lock that was lost with the host's session. `lost_by` is then
	 * the pid of that lock's holder, or 0 if not known. */
	bool lost;
	int32_t lost_by;
	bool rival; /* another script has taken the lease; see scripts.h */
	/* For a removal in freezes/: the user of the freeze that was in the way, and whether the sender may lift it only by naming that user. */
	uint32_t freezer;
	bool overrules;
	uint64_t canceller;   /* as call::canceller */
	own_finder *find_own; /* as in struct asked */
	enum deed deed;
	uint32_t dir;
	size_t name_len; /* the length of `name` before it was truncated */
	struct obstacle obstacle;
	/* The byte range of the conflicting lock. If the request exceeded a limit, the range that it asked for. */
	struct range range;
	char name[SPEC_MAX + 1], said[SAID_MAX];
};

/* Replies to a request with the errno `error`, and remembers the refusal for the file "why". An `error` of 0 replies with
 * success and remembers nothing. Remembering costs no system call if the process is already known. */
void refuse(fuse_req_t req, int error, const struct asked *asked);

/* Calls refuse() for a request about the file with this inode number. The number is a fixed one, such as that of
 * status.json, or one from the table of inodes. */
void refuse_inode(fuse_req_t req, int error, enum deed deed, uint64_t inode);

/* Forgets the last refusal of the thread that sent this request. Creating a file begins with a failed look-up, which must
 * not show in "why". */
void refusal_forget(fuse_req_t req);

/* Records that the sender of `req` has made a new request, so that "why" does not present an earlier refusal as the
 * answer to it. For a look-up, `name` is the name asked for; otherwise it is NULL. Costs nothing if there is no recent
 * refusal. */
void refusal_outdate(fuse_req_t req, const char *name);

/* Returns true if the sender of `req` has made another request since `refusal`. Requests by its ancestors and their
 * children count too, as in refusal_find(). */
bool refusal_is_outdated(fuse_req_t req, const struct refusal *refusal);

/* Returns the refusal that "why" should explain to the sender of `req`: the last one of its thread, or else of its
 * process or nearest ancestor. Their children in the same terminal session (getsid(2)) count too, so that `cat why` can
 * explain a failed `rm`. Returns NULL if this user has had no such refusal within ten minutes. */
const struct refusal *refusal_find(fuse_req_t req);

/* Returns true if `refusal` was caused by a hold of which the sender of `req` has a descriptor, and writes that lock's name to
 * `name`. `cat why` inherits its script's descriptors. This reads /proc, which would be too slow at each refusal. */
bool refusal_find_own(fuse_req_t req, const struct refusal *refusal, char *name);

#endif
