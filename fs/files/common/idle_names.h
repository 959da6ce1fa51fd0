/* Frees the inodes of names that are no longer used. The kernel sends FORGET only when it is short of memory, and a
 * server that crashes may lose a FORGET.
 *
 * A scan begins when the table of inodes has grown by an eighth plus IDLE_BATCH. The scan visits each inode once, and
 * frees those that no open file, waiter or request has used since the previous scan. Linux 6.18 and later are asked to
 * drop such a name, and the inode stays if they cannot. An older kernel keeps the name, gets ESTALE when it uses the
 * name, and looks it up again. See fact 38 in fs/FUSE.md. */
#ifndef FS_IDLE_NAMES_H
#define FS_IDLE_NAMES_H

#include <stdbool.h>
#include <stdint.h>

#define IDLE_BATCH 8192

struct daemon;

/* The progress of the periodic scan that frees unused inodes. It starts as all zeros. */
struct idle_names {
	/* The range of inode numbers that the current scan has yet to check. `end` is 0 between scans. */
	uint64_t next, end;
	uint64_t kept;   /* the number of inodes that were left after the last scan */
	uint64_t freed;  /* inodes freed since memory was last returned to the system */
	bool old_kernel; /* true once the kernel has rejected FUSE_NOTIFY_PRUNE */
};

/* Begins or continues the scan that frees unused inodes. It checks more inodes than `requests` look-ups can have added.
 * Returns false if no scan is running or due. */
bool idle_names_free(struct daemon *daemon, unsigned requests);

#endif
