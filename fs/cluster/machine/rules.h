/* The versions of the cluster's protocol (its "rules"), and the features that each version adds. Rule "versions".
 *
 * Hosts compare hashes of their audit logs and checkpoints. So a host must compute exactly the bytes of the version in
 * force, even if it knows a newer version, and no version can ever be dropped. Code tests a feature flag in struct rules,
 * not a version number. proposal.c lists the version that each kind of proposal needs. */
#ifndef FS_CLUSTER_RULES_H
#define FS_CLUSTER_RULES_H

#include <stdbool.h>
#include <stdint.h>

struct machine;

struct rules {
	/* Features since version 2 of the protocol. */
	/* Only the three oldest hosts keep their sessions alive with empty batches. The other hosts send keep-alives
	 * outside the log, and vote one after another if the hosts' audit logs differ. */
	bool elders;
	bool deltas;  /* a checkpoint has only the files that changed */
	bool entries; /* each batch has its own key, so etcd may be compacted */
	/* The run/ files of an ephemeral host are deleted when it leaves. Ended sessions shrink to tombstones. Removed
	 * files that no host reports as open do not count towards the limits. */
	bool departures;
	/* While a process waits for a lock, its host checks that it is up to date by reading etcd, not by committing
	 * batches. */
	bool quiet_waiters;
	/* The cluster's time stops during an outage, so the cluster adds the outage's length to its wall time afterwards. */
	bool outages;
	/* The cluster distinguishes a rebooted host from a second computer with a copy of that host's state directory. */
	bool twins;
	bool withdrawals; /* a lease is taken back if its request failed */

	/* Features since version 3 of the protocol. Since then, a denial also names the cooldown that caused it. */
	bool confirmations; /* a lease or a cooldown counts only once its host has seen the grant */
	bool credits;       /* cooldowns run on during an outage */
	/* Audit lines have curly quotes, dashes and joiners as plain UTF-8, not as JSON escapes. */
	bool punctuation;
	bool takes;        /* a claim may take several slots */
	bool job_outcomes; /* the end of a hold may say how its job ended */

	/* Version 4 of the protocol has no flag here, since it changes only the lock engine. The engine supports the
	 * option `retry`, and logs whether a granted request had the option `latest`. */

	/* Features since version 5 of the protocol. */
	/* An outage whose length a host could not measure does not shorten the cooldowns that begin after it. */
	bool unmeasured;
	/* A restore of etcd ends the waits of all hosts in one step, so that no waiter gets a lock as the others leave. */
	bool joint_stops;
	bool jobs; /* the engine remembers jobs, and has max_jobs */
	/* The folder declared/ exists, and a request carries what its host knows about the caller's right to the lock's
	 * name. */
	bool declarations;
	/* A freeze may have a freeze label or cover a prefix of names. A request may name a freeze label, and then
	 * ignores the freezes with that label. A hold may be given a reason. */
	bool labels;

	/* Features since version 6 of the protocol. From that version on, the engine also accepts a job's outcome before
	 * its hold ends, and keeps a watched job in trouble from a failure until a success or an acknowledgement. */
	bool marks; /* a claim may say that it is a run of `lokt guard` */
};

/* Returns the feature flags of rules version `version`. For a version newer than this host knows, returns the flags of
 * the newest known version. */
const struct rules *rules_row(uint32_t version);

/* rules_version() returns the rules version that is in force in `machine`. rules_of() returns that version's feature
 * flags. */
uint32_t rules_version(const struct machine *machine);
const struct rules *rules_of(const struct machine *machine);

#endif
