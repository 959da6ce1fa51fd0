/* Frees the inodes of names that are no longer used. The kernel sends FORGET only when it is short of memory, and a
 * server that crashes may lose a FORGET.
 *
 * A round begins when the table of inodes has grown by IDLE_BATCH. The round visits each inode once, and frees those that
 * no open file, waiter or request has used since the previous round. Linux 6.18 and later are asked to drop such a name,
 * and the inode stays if they cannot. An older kernel keeps the name, gets ESTALE when it uses the name, and looks it up
 * again. See fact 38 in fs/FUSE.md. */
#ifndef FS_IDLE_NAMES_H
#define FS_IDLE_NAMES_H

#include <stdbool.h>
#include <stdint.h>

#define IDLE_BATCH 8192

struct daemon;

/* Zeroes are a server that has made no round. */
struct idle_names {
	uint64_t next,
		end;     /* the round visits these numbers of inodes; `end` is 0 between rounds */
	uint64_t kept;   /* the size of the table after the last round */
	uint64_t freed;  /* inodes, since memory was last returned to the system */
	bool old_kernel; /* it has refused FUSE_NOTIFY_PRUNE */
};

/* Begins or continues a round, by enough to outpace `requests` look-ups. Returns false if no round was due. */
bool idle_names_free(struct daemon *daemon, unsigned requests);

#endif
