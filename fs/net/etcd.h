/* All that a cluster needs of etcd. The simulator implements it in memory.
 *
 * A call may take effect late, twice or never, and its reply may be lost. The cluster repeats calls itself, with the same id.
 * A watch is never resumed for it: one that breaks gets an error, or stays silent. */
#ifndef FS_ETCD_H
#define FS_ETCD_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define ETCD_TERMS 4 /* comparisons, and changes, in one transaction */

enum etcd_kind {
	ETCD_TXN,   /* makes all `changes` in one revision, if all `compares` hold */
	ETCD_GET,   /* reads `key` at `revision`; 0: linearizable, at the newest */
	ETCD_LEAST, /* reads the least value among the keys from `key` up to, but without, `end` */
	ETCD_WATCH, /* replies for each change of `key` from `revision` on; ends the watch before it */
	ETCD_COMPACT, /* drops the history before `revision` */
	ETCD_STATUS,  /* asks a member about itself */
};

/* A key's version counts its puts. A key that is not there has version 0 and no value. */
struct etcd_compare {
	const char *key; /* NULL: the list ends */
	enum { ETCD_VERSION_IS, ETCD_VERSION_ABOVE, ETCD_VALUE_IS } test;
	int64_t version;
	const char *value;
};

struct etcd_change {
	const char *key;   /* NULL: the list ends */
	const char *value; /* NULL: deletes the key, or with `end` all from it up to that one */
	size_t len;
	const char *end;
};

/* The texts of a call and of a reply last only until the function that gets them returns. */
struct etcd_call {
	enum etcd_kind kind;
	uint64_t id;     /* comes back in the reply */
	unsigned member; /* to ask, from 0 */
	const char *key, *end;
	int64_t revision;
	struct etcd_compare compares[ETCD_TERMS];
	struct etcd_change changes[ETCD_TERMS];
};

enum etcd_result {
	ETCD_OK,
	ETCD_UNAVAILABLE, /* no connection, no leader, or no reply in time */
	ETCD_COMPACTED,   /* etcd does not have this revision */
	ETCD_FULL,        /* its quota is reached */
	ETCD_REFUSED,     /* a certificate, a password or a permission is wrong */
};

struct etcd_reply {
	uint64_t id;
	unsigned member;
	enum etcd_result result;
	const char *
		why; /* unless ETCD_OK: `what failed: why; what to do`, with the member's address */
	int64_t revision; /* etcd's newest; its oldest, if a watch gets ETCD_COMPACTED */
	bool succeeded;   /* of a transaction */
	/* The key that was read or changed. */
	int64_t version, changed; /* `changed`: the revision of that version */
	const char *value;
	size_t len;
	/* Of ETCD_STATUS: bytes in use, and the quota. 0: the member does not tell. */
	uint64_t used, quota;
};

#endif
