/* The last refusal of each thread, for the file "why": shells report only an errno, and some not even that. */
#ifndef FS_REFUSAL_H
#define FS_REFUSAL_H

#include "core/view/obstacle.h"
#include "fs/carry/inode.h"
#include "fs/system/fuse.h"

#define SAID_MAX 160 /* the most bytes that are kept of the text of a refused write */
#define KIN 4        /* generations that are kept: a process, its parent, … */

enum deed {
	DEED_OPEN, /* an open, a look-up or a create */
	DEED_WRITE,
	DEED_REMOVE,
	DEED_CHANGE, /* mkdir(2), rename(2), chmod(2) and the like */
	DEED_LOCK,   /* flock(2) or fcntl(2) */
	/* fcntl(2) on a byte range, where the mount or the cluster has no range locks. */
	DEED_LOCK_PART,
	DEED_LOCK_MORE, /* fcntl(2) by a lock owner whose earlier lock on the file is lost */
};

#define DIR_FILES 0 /* the value of asked::dir for a file in run/ or files/ */
#define DIR_DECLARED (INODE_FIRST - 1)

/* What a request asked for. */
struct asked {
	enum deed deed;
	/* The folder of the request: INODE_ROOT, another fixed inode such as INODE_LOCKS, DIR_FILES or DIR_DECLARED. */
	uint32_t dir;
	/* The file's name in `dir`, or its path for DIR_FILES and DIR_DECLARED; NULL for the folder itself. */
	const char *name;
	const char *said;  /* what was written, up to SAID_MAX bytes; NULL: unknown */
	size_t size;       /* number of bytes that were written */
	uint64_t since_ns; /* when the wait began (CLOCK_MONOTONIC); 0: it did not wait */
	bool lost;         /* a lock that was lost with the session is in the way */
	/* If `lost` is set: the pid that still relies on the lost lock; 0 if not known. */
	int32_t lost_by;
	const struct record *blocker; /* the hold on a file that is in the way; NULL: not known */
	/* The bytes of `blocker` that are in the way. If a limit refused the request, the bytes that it asked for. */
	struct range range;
};

/* The sender of a request. */
struct asker {
	struct process_id kin[KIN]; /* the process and its ancestors; {0} where not known */
	int32_t tid;
	uint32_t uid;
	/* When the request was noted, on CLOCK_MONOTONIC; 0 if this entry is free. */
	uint64_t at_ns;
};

/* A refused request, as it is kept for the file "why". Its texts may be truncated. `said` has the text of a write. After
 * EDEADLK it has the cycle of waiters instead, and after EOPNOTSUPP the name of a host that is too old. */
struct refusal {
	struct asker by;
	uint64_t waited_ms;
	/* The host's backend, whose backend::words explain the refusal. */
	const struct backend *backend;
	int error;     /* an errno */
	int log_error; /* EIO: why the log could not be written; 0: not known */
	/* A lock that was lost with the session was in the way. The pid `lost_by` still relied on that lock; 0 if not
	 * known. */
	bool lost;
	int32_t lost_by;
	enum deed deed;
	uint32_t dir;
	size_t name_len; /* the length of `name` before it was truncated */
	struct obstacle obstacle;
	/* The locked bytes that were in the way, or the bytes that a limit refused. */
	struct range range;
	char name[SPEC_MAX + 1], said[SAID_MAX];
};

struct daemon;

/* Replies to a request with the errno `error`, and remembers the refusal for the file "why". An `error` of 0 replies with
 * success and remembers nothing. Remembering costs no system call if the process is already known. */
void refuse(fuse_req_t req, int error, const struct asked *asked);

/* Calls refuse() for a request about the file with this inode number. The number is a fixed one, such as that of
 * status.json, or one from the table of inodes. */
void refuse_inode(fuse_req_t req, int error, enum deed deed, uint64_t inode);

/* Forgets the last refusal of the thread that sent this request. Creating a file begins with a failed look-up, which must
 * not show in "why". */
void refusal_forget(fuse_req_t req);

/* Notes that the sender of `req` has made a newer request, which may succeed or may fail in the kernel. An earlier
 * refusal is then not mistaken for the answer to that request. `name` is the name that a look-up asks for, and NULL for
 * other requests. Costs nothing if there is no recent refusal. */
void refusal_outdate(fuse_req_t req, const char *name);

/* Returns true if the sender of `req`, or a related process as in refusal_find(), has made another request since
 * `refusal`. */
bool refusal_is_outdated(fuse_req_t req, const struct refusal *refusal);

/* Returns the last refusal that concerns the sender of `req`. That is the refusal of its own thread, or else that of the
 * nearest process among itself and its ancestors. Within the sender's session (getsid(2)), refusals of those processes'
 * children count too: in a shell, `rm` is refused and `cat` reads why. Returns NULL if the same user has had no such
 * refusal within ten minutes. */
const struct refusal *refusal_find(fuse_req_t req);

#endif
