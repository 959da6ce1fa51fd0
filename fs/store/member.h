/* The file "cluster" of the state directory, which says that the directory belongs to a host of a cluster. It has one line:
 * the cluster's name and id, the host's id, the epoch, and 1 if the other hosts have rejected this host's log. Then follow the
 * id of the last mount that joined, the number of batches before it did, and etcd's own cluster id. Earlier releases skip those, and leave them out. */
#ifndef FS_MEMBER_H
#define FS_MEMBER_H

#include <stdbool.h>
#include <stdint.h>

struct member {
	char name[65];
	uint64_t cluster, host;
	uint32_t epoch, disowned;
	uint64_t mount, count, etcd; /* 0: not known */
};

/* Reads the file. Returns 0, ENOENT if there is none, EBADMSG if it is damaged, or another errno. */
int member_read(int dir, struct member *member);

/* Replaces the file, safe from a power failure. Returns 0 or an errno. */
int member_write(int dir, const struct member *member);

#endif
