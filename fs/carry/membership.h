/* A mount's session: its membership in a cluster, which expires at a deadline unless the mount keeps it alive. This
 * struct survives a restart of the mount's server process, so that a restart cannot extend the deadline.
 *
 * A batch is one record of the cluster's log in etcd. A restore of etcd from a backup may lose batches. The audit log is
 * the host's local record of grants and other events. */
#ifndef FS_MEMBERSHIP_H
#define FS_MEMBERSHIP_H

#include <stdbool.h>
#include <stdint.h>

struct membership {
	/* These fields are also saved in the state directory, for the next mount. */
	struct persisted {
		uint64_t cluster; /* the cluster's random id; 0 if this host has never joined */
		/* Selects the range of fencing tokens, and rises with each restore of etcd. The host keeps the highest
		 * value that it knows, so that tokens do not repeat after the next restore. */
		uint32_t epoch;
		/* True if the other hosts outvoted the last lines of this host's audit log. The absence of those lines
		 * from etcd is then no sign of a restore. */
		bool disowned;
	} persisted;
	uint64_t mount;   /* random id of this mount; part of each of its session ids */
	uint32_t ordinal; /* number of joins that this mount has attempted */
	/* The rules version that the cluster uses. An upgrade to a server that does not support this version is
	 * refused. */
	uint32_t rules;
	/* True once this mount has begun to serve. If the mount joins again later, it does not overwrite the cluster's
	 * settings with its own. */
	bool configured;
	/* The next three members lie in what was padding, so an older server leaves them 0. */
	bool beatless; /* true if another host may end the session without a look at its beat */
	bool renewed;  /* true if a loading server has renewed a hold, and the log lacks that */
	/* By how many BEAT_STEP_NS the beats of loading servers have moved the deadline since the last batch. */
	uint32_t load_steps;
	uint64_t deadline_ns; /* when the session expires, on CLOCK_BOOTTIME; 0 without a session */
	int64_t lead_ns;      /* add this to CLOCK_BOOTTIME to get the time that hosts share */
	/* The last readings of CLOCK_BOOTTIME and the wall clock, to detect a jump of either. */
	uint64_t boot_ns;
	int64_t wall_ms;
	/* Number and combined hash of the batches applied so far, to detect a restore of etcd. `count` is 0 if unknown. */
	uint64_t count, history;
};

#endif
