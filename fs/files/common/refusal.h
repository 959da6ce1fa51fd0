/* The last refusal of each thread, for the file "why": shells report only an errno, and some not even that. */
#ifndef FS_REFUSAL_H
#define FS_REFUSAL_H

#include "core/view/obstacle.h"
#include "fs/carry/inode.h"
#include "fs/system/fuse.h"

#define SAID_MAX 160 /* bytes that are kept of what was written */
#define KIN 4        /* generations that are kept: a process, its parent, … */

enum deed {
	DEED_OPEN, /* or look up, or create */
	DEED_WRITE,
	DEED_REMOVE,
	DEED_CHANGE,    /* mkdir(2), rename(2), chmod(2) and the like */
	DEED_LOCK,      /* flock(2) or fcntl(2) */
	DEED_LOCK_PART, /* fcntl(2) on a part of a file, where that is not possible */
	DEED_LOCK_MORE, /* the same by an owner whose lock on the file is lost */
};

#define DIR_FILES 0 /* run/ or files/ */
#define DIR_DECLARED (INODE_FIRST - 1)

/* What a request asked for. */
struct asked {
	enum deed deed;
	uint32_t dir;      /* INODE_LOCKS, …; INODE_ROOT; DIR_FILES, DIR_DECLARED */
	const char *name;  /* of the file in it; NULL: the directory; for the last two the path */
	const char *said;  /* what was written, up to SAID_MAX bytes; NULL: unknown */
	size_t size;       /* of what was written */
	uint64_t since_ns; /* when the wait began (CLOCK_MONOTONIC); 0: it did not wait */
	bool lost;         /* a lock that was lost with the session is in the way */
	int32_t lost_by;   /* the process that still relies on that lock; 0: not known */
	const struct record *blocker; /* the hold on a file that is in the way; NULL: not known */
	struct range range; /* the bytes of that hold which are; at a limit, those of the request */
};

/* The sender of a request. */
struct asker {
	struct process_id kin[KIN]; /* the process and its ancestors; {0} where not known */
	int32_t tid;
	uint32_t uid;
	uint64_t at_ns; /* CLOCK_MONOTONIC; 0: this entry is free */
};

/* Texts may be cut. `said` has the circle of a deadlock instead, or the name of a host that is too old. */
struct refusal {
	struct asker by;
	uint64_t waited_ms;
	const struct backend *backend; /* for its words */
	int error;                     /* an errno */
	int log_error;                 /* EIO: why the log could not be written; 0: not known */
	bool lost;                     /* these two are as in struct asked */
	int32_t lost_by;
	enum deed deed;
	uint32_t dir;
	size_t name_len; /* before it was cut */
	struct obstacle obstacle;
	struct range range; /* as in struct asked */
	char name[SPEC_MAX + 1], said[SAID_MAX];
};

struct daemon;

/* Remembers the refusal and replies with `error`, an errno; 0 is none. Costs no system call if the process is known. */
void refuse(fuse_req_t req, int error, const struct asked *asked);

/* The same for a file of a fixed number, or an inode. */
void refuse_inode(fuse_req_t req, int error, enum deed deed, uint64_t inode);

/* Forgets the refusal of the thread that sends this request: creating a file begins with a failed look-up. */
void refusal_forget(fuse_req_t req);

/* Notes a request that may succeed, or fail in the kernel, so that an earlier refusal is not taken for its answer. `name` is
 * what a look-up asks for, and otherwise NULL. Costs nothing without a recent refusal. */
void refusal_outdate(fuse_req_t req, const char *name);

/* Returns true if whoever sends this request, or a process that it answers for, has asked for something since the refusal. */
bool refusal_is_outdated(fuse_req_t req, const struct refusal *refusal);

/* The last refusal that concerns whoever sends this request: of its own thread, else of the nearest process among
 * itself and its ancestors. Within a session, a process answers for its children too: in a shell, `rm` is refused and
 * `cat` reads why. Returns NULL if there is none of the same user within ten minutes. */
const struct refusal *refusal_find(fuse_req_t req);

#endif
