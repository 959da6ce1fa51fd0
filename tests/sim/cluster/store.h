/* Simulates etcd's key-value store, with versions, revisions, compaction, a quota and backups. */
#ifndef TESTS_CLUSTER_STORE_H
#define TESTS_CLUSTER_STORE_H

#include "world.h"

#define LOG_KEY "lokt/sim/log"
#define ETCD_ID_KEY "lokt/sim/etcd-id"
#define BEATS_KEY "lokt/sim/beats"
/* A key that exists only in the simulator. Each committed batch is also recorded as a write to this key, so that tests can
 * list all batches. */
#define BATCHES_KEY "~batches"
#define POINTER_KEY "lokt/@checkpoints/sim"

/* One write to a key in etcd. `version` is 0 if the write deleted the key. */
struct put {
	int64_t revision, version;
	char *value;
	size_t len;
	/* If this write stores a batch, the name of the batch's entry key in etcd. NULL if the batch was written into
	 * LOG_KEY itself. */
	const char *entry;
};

struct backup {
	int64_t revision, compacted;
	bool bumps;  /* true if the backup is restored with --bump-revision and --mark-compacted */
	bool new_id; /* true if the backup is restored with a new --initial-cluster-token */
};

extern struct store {
	int64_t revision, compacted;
	uint64_t used, quota; /* bytes that the stored values take, and etcd's quota in bytes */
	uint64_t ballast;     /* bytes of etcd's quota that programs other than Lokt use */
	/* Largest request that etcd accepts, in bytes. 0 means etcd's default limit. A request above that default fails the
	 * test. */
	size_t request_max;
	/* Number of bytes that are added to the limit `request_max` for etcd's member 0 only. */
	size_t request_more;
	unsigned restores;
	bool new_id; /* true if a restore has changed etcd's cluster id */
	/* True if a test simulates diverged etcd members, by appending batches that belong to a different cluster log. */
	bool split;
	bool vandalized; /* true if a test has deleted a batch from etcd on purpose */
	/* Batch number of the last checkpoint that a test has damaged on purpose. */
	uint64_t damaged;
} store;

/* Executes `call` on etcd's data, and returns etcd's reply. `call` must not be a watch, since net.c handles watches. */
struct etcd_reply store_apply(const struct etcd_call *call);

/* Returns the first write or deletion of `key` at or after `revision`, or NULL if there is none. Also searches the history
 * that etcd has compacted. */
const struct put *store_change(const char *key, int64_t revision);

/* Reads the current value and version of `key` from etcd. */
struct etcd_reply store_get(const char *key);

/* Writes `key` into etcd with an empty value, directly and not through a host. */
void store_plant(const char *key);

/* Raises etcd's revision by one, as a write by another program would. Then compacts all earlier revisions. */
void store_compact_all(void);

/* Simulates a switch to an etcd member whose revision numbers are higher by `by`. Adds `by` to all stored revisions, and
 * then compacts all history. */
void store_shift(int64_t by);

/* Returns true if a compaction of etcd could lose a batch since the last checkpoint. That is so if the batch was written
 * into LOG_KEY itself, which the next batch overwrites. */
bool store_needs_history(void);

/* Returns the parsed value of POINTER_KEY, which names the last checkpoint and an older one. */
struct checkpoint_pointer store_pointer(void);

/* Returns the etcd revision at which the cluster's log begins. */
int64_t store_beginning(void);

/* Returns the number of existing keys from `from` up to, but not including, `end`. */
size_t store_count(const char *from, const char *end);

/* Returns the number of log entries that etcd has now. Each entry is a key below LOG_KEY that holds one batch. */
size_t store_entries(void);

/* Returns etcd's cluster id. */
uint64_t store_id(void);

/* Restores etcd from `backup`, which drops all later writes. */
void store_restore(struct backup backup);

#endif
