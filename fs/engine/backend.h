/* Where a host keeps its log: on this machine's disk (local.c) or in etcd, for a cluster (uplink.c). The mount chooses once. */
#ifndef FS_BACKEND_H
#define FS_BACKEND_H

#include <stdbool.h>

struct file_backend;

struct backend {
	/* The kernel may cache names, attributes and contents in run/ and files/, since all changes pass through it. */
	bool kernel_caches;
	const struct file_backend *files; /* stores the contents, see files.h */
};

extern const struct backend backend_local, backend_cluster;

#endif
