/* Notices that another copy of this machine commits batches in this host's name. See session.h.
 *
 * A machine that starts from a memory snapshot has the original's mount id, session and counters, and would take the
 * original's grants for its own. If a machine is set back to a snapshot, the batches that it committed after the
 * snapshot count as another copy's.
 *
 * A mount builds its batches in order: by the session's ordinal, and then by serial number. The host remembers both
 * numbers of the last batch that it has built. A later batch is another copy's. An earlier batch is trusted, even if it
 * was delayed or etcd was restored, because the host has checked it already or has given up that session. For a batch
 * with the same numbers, the host compares the reported times with those of its own batch. */
#include <syslog.h>

#include "fs/cluster/session/state.h"

/* Stands for the serial number of a previous server's last batch, which this server does not know. */
#define UNKNOWN UINT64_MAX

void clone_detector_init(struct cluster *cluster)
{
	cluster->committer->clone_detector =
		(struct clone_detector){.ordinal = cluster->membership->ordinal, .serial = UNKNOWN};
}

/* The clocks of two copies can agree to the nanosecond, so the batch gets a random mark. The mark is subtracted from the
 * time, because adding it would make the cluster's clock run fast. */
void clone_detector_sign(struct cluster *cluster, struct batch *batch, uint64_t serial)
{
	struct clone_detector *last = &cluster->committer->clone_detector;
	const uint32_t ordinal = batch->sender.ordinal;

	batch->report.time_ns -= cluster->ops.draw(cluster->ops.context) % SIGNATURE_NS;
	if (ordinal != last->ordinal || serial != last->serial)
		*last = (struct clone_detector){.ordinal = ordinal,
			.serial = serial,
			.inherited = ordinal == last->ordinal && last->serial == UNKNOWN};
	last->built[1] = last->built[0];
	last->built[0] = (struct signature){batch->report.sent_ns, batch->report.time_ns};
}

/* Returns true if `report` is from the batch with this `signature`. Compares the report's times and not the batch's
 * bytes, because batch_stamp() changes the bytes of a resent batch. */
static bool signature_matches(struct signature signature, const struct report *report)
{
	return signature.sent_ns == report->sent_ns && signature.time_ns == report->time_ns;
}

bool session_is_usurped(const struct cluster *cluster, const struct session *session)
{
	const struct clone_detector *last = &cluster->committer->clone_detector;
	const uint64_t serial = session->serial - 1; /* serial number of its last batch */

	if (session->id.ordinal != last->ordinal)
		return session->id.ordinal > last->ordinal;
	if (session->ended)
		return false;
	if (serial != last->serial)
		return serial > last->serial;
	return !last->inherited && !signature_matches(last->built[0], &session->report) &&
		!signature_matches(last->built[1], &session->report);
}

/* The ids must change before own_lose(). If the server crashed after own_lose() with the old mount id, the next server
 * would join under that id, and so end the other copy's session (rule "copy" in ../README.md). */
void clone_detector_check(struct cluster *cluster, const struct machine *machine)
{
	const struct session *newest =
		session_with(machine, BY_MOUNT, cluster->membership->mount, NULL);

	if (!newest || !session_is_usurped(cluster, newest))
		return;
	identity_redraw(cluster);
	cluster_say(cluster, LOG_ERR,
		"this host is a copy of another, or was set back to a snapshot: "
		"%s has commits in its name that it did not make; "
		"its locks are lost, and it joins again as a new host",
		cluster->config.name);
	own_lose(cluster, NULL);
}
