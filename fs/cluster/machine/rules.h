/* The versions of the rules, and what each one adds. Rule "versions".
 *
 * Hosts compare hashes of their lines and checkpoints. So a host must compute exactly the bytes of the version in force, even
 * if it knows a newer one, and no version can ever be dropped. Code asks for a member of struct rules, not for a number.
 * proposal.c lists the version that each kind of proposal needs. */
#ifndef FS_CLUSTER_RULES_H
#define FS_CLUSTER_RULES_H

#include <stdbool.h>
#include <stdint.h>

struct machine;

struct rules {
	/* Version 2 */
	bool elders; /* only three hosts commit heartbeats; the others send beats, and vote in turns */
	bool deltas;        /* a checkpoint has only the files that changed */
	bool entries;       /* each batch has its own key, so etcd may be compacted */
	bool departures;    /* ephemeral hosts, tombstones, and removed files that do not count */
	bool quiet_waiters; /* a waiter's host reads etcd instead of committing */
	bool outages;       /* the time of day makes up for the time lost in an outage */
	bool twins;         /* a clone is told from a reboot */
	bool withdrawals;   /* a lease is taken back if its request failed */

	/* Version 3. The engine also names the cooldown in a denial. */
	bool confirmations; /* a lease or a cooldown counts only once its host has seen the grant */
	bool credits;       /* cooldowns run on during an outage */
	bool punctuation;   /* lines have curly quotes, dashes and joiners unescaped */
	bool takes;         /* a claim may take several slots */
	bool job_outcomes;  /* the end of a hold may say how its job ended */

	/* Version 4. The engine logs that a grant had `latest`, and has `retry`. */

	/* Version 5 */
	bool unmeasured;   /* an outage that a host could not measure shortens no later cooldown */
	bool joint_stops;  /* a restore ends the waits of all hosts in one step */
	bool jobs;         /* the engine remembers jobs, and has max_jobs */
	bool declarations; /* there is declared/, and a request says what its host knows of rights */
	bool labels; /* a freeze may have a label or a prefix, a claim a pass, and a hold a reason */

	/* Version 6. The engine also has early outcomes and acknowledgements, and keeps trouble. */
	bool marks; /* a claim may say that it is a run of `lokt guard` */
};

/* Returns the row of a version. A version that this host does not know gets the newest row. */
const struct rules *rules_row(uint32_t version);

/* Return the version in force in a machine, and its row. */
uint32_t rules_version(const struct machine *machine);
const struct rules *rules_of(const struct machine *machine);

#endif
