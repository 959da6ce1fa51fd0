/* Checks a cluster for `lokt doctor`: this host's session, the members of etcd, and the other hosts. The checks use only
 * what the daemon has already learned from etcd. */
#include "doctor.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/duration.h"
#include "base/moment.h"
#include "base/str.h"
#include "client/cluster.h"
#include "client/view/view.h"

#define CLOCK_OFF_MS 2000
#define EXPIRY_SOON_MS (14LL * 24 * 3600 * 1000)
#define QUOTA_WARN 60 /* percent */
#define QUOTA_FAIL 75 /* percent; at this level, writes to files fail */
#define MAKE_ROOM                                                                                  \
	"run etcdctl compact, defrag and alarm disarm; then remove files or raise the quota"

static bool version_is_old(const char *version)
{
	int major, minor;

	return sscanf(version, "%3d.%3d", &major, &minor) == 2 &&
		(major < 3 || (major == 3 && minor < 4));
}

/* Returns true if the member's present error is a refusal, such as a wrong password, CA or certificate. */
static bool member_refuses(const struct etcd_member *member)
{
	const char *refusal = member->reconnect_error;

	return *refusal && strcmp(member->error, refusal) == 0;
}

static bool member_is_gone(const struct etcd_member *member)
{
	return !member->reachable && !member_refuses(member);
}

/* Adds a finding that says whether an etcd member answers. The daemon sets "error" for a member that fails or times
 * out, so an unreachable member without an error has not answered the first call yet. */
static void answer_check(struct doctor *doctor, const struct etcd_member *member)
{
	const char *address = member->address, *version = member->version;

	if (member->learner && !member->stranger)
		doctor_add(doctor, LEVEL_NOTE, "etcd", "run etcdctl member promote",
			"%s is a learner, and does not count for the quorum", address);
	else if (*member->error)
		doctor_add(doctor, LEVEL_WARN, "etcd",
			member_is_gone(member)
				? "if that member is gone for good, mount again without its name in etcd="
				: "",
			"%s", member->error);
	else if (member->status_denied)
		doctor_add(doctor, LEVEL_OK, "etcd", "",
			"%s answers, but shows its version and size only to root", address);
	else if (!member->reachable || !*version)
		doctor_add(doctor, LEVEL_NOTE, "etcd", "", "%s has not answered yet", address);
	else if (version_is_old(version))
		doctor_add(doctor, LEVEL_WARN, "etcd", "use etcd 3.4 or later",
			"%s has the unsupported version %s", address, version);
	else
		doctor_add(doctor, LEVEL_OK, "etcd", "", "%s answers in %" PRId64 " ms, version %s",
			address, member->rtt_ms, version);
}

static void member_check(struct doctor *doctor, const struct etcd_member *member)
{
	const char *address = member->address;
	const char *refusal = member->reconnect_error;

	answer_check(doctor, member);
	if (*refusal && !member_refuses(member))
		doctor_add(doctor, LEVEL_WARN, "certificate",
			"correct that before a reconnect kills this host's jobs",
			"the next connection will fail: %s", refusal);
	view_each(stranger, member, stranger_addresses)
		doctor_add(doctor, LEVEL_WARN, "etcd",
			"correct DNS, or stop that member and add it to its cluster again",
			"the address %s of %s belongs to another etcd cluster", stranger->text,
			address);
	if (member->stranger)
		return;
	view_each(alarm, member, alarms)
		doctor_add(doctor, LEVEL_FAIL, "etcd",
			strcmp(alarm->text, "NOSPACE") == 0 ? MAKE_ROOM
							    : "replace the damaged member",
			"%s reports the alarm %s", address, alarm->text);
}

/* Checks each etcd member, and then the quorum. The option etcd= need not list every member, so counting the reachable
 * ones cannot prove a quorum. The test is whether etcd has a leader. */
static void members_check(struct doctor *doctor, const struct cluster_view *cluster)
{
	int count = 0, reached = 0, refusing = 0, gone = 0;
	const char *advice = "bring the other members back";
	bool led = false;

	view_each(member, cluster, members) {
		member_check(doctor, member);
		if (member->learner && !member->stranger)
			continue;
		count++;
		refusing += member_refuses(member);
		gone += member_is_gone(member);
		if (!member->reachable || member->stranger)
			continue;
		reached++;
		led |= *member->version && !*member->error ? member->has_leader : cluster->serving;
	}
	if (refusing > gone)
		advice = "correct the errors above";
	else if (!led)
		advice = "bring a majority of the members back; "
			 "if they are lost for good, see Lokt's examples/etcd.md";
	if (!led)
		doctor_add(doctor, LEVEL_FAIL, "quorum", advice,
			"no leader is known; %d of %d members are reachable", reached, count);
	else if (reached - 1 <= count / 2)
		doctor_add(doctor, LEVEL_WARN, "quorum",
			count < 3 ? "run three or five members, and give each as etcd=" : advice,
			"%d of %d members are reachable; one failure can end all holds", reached,
			count);
	else
		doctor_add(doctor, LEVEL_OK, "quorum", "",
			"etcd has a leader; %d of %d members are reachable", reached, count);
}

static void quota_check(struct doctor *doctor, const struct cluster_view *cluster)
{
	const int64_t quota = cluster->quota_bytes;
	int64_t percent = 0;

	if (quota > 0)
		percent = cluster->used_bytes * 100 / quota;
	const enum level level = percent >= QUOTA_FAIL ? LEVEL_FAIL
		: percent >= QUOTA_WARN                ? LEVEL_WARN
						       : LEVEL_OK;

	if (cluster->used_bytes == 0)
		doctor_add(doctor, LEVEL_NOTE, "quota", "", "etcd has not reported its size");
	else
		doctor_add(doctor, level, "quota", level == LEVEL_OK ? "" : MAKE_ROOM,
			"etcd uses %" PRId64 "%% of %" PRId64 " MiB%s", percent, quota >> 20,
			level == LEVEL_FAIL ? "; writes to files fail" : "");
}

/* Warns if a cluster on this etcd still keeps its log in etcd's history, as one created by an older loktfs does. That
 * history must not be compacted. */
static void history_check(struct doctor *doctor, const struct cluster_view *cluster)
{
	const char *name = cluster->history_kept_for;
	char todo[FINDING_TEXT];

	if (!*name)
		return;
	if (strcmp(cluster->name, name) == 0) {
		doctor_add(doctor, LEVEL_WARN, "history",
			"keep etcd's auto-compaction off until this warning is gone",
			"%s still has its log in etcd's history, where an older loktfs kept it",
			name);
		return;
	}
	snprintf(todo, sizeof(todo), "%s",
		offer("mount it with this loktfs until this warning is gone; "
		      "if it is unused, delete it:\tetcdctl del --prefix lokt/%s/ && etcdctl del lokt/@checkpoints/%s",
			name, name));
	doctor_add(doctor, LEVEL_WARN, "history", todo,
		"the cluster %s of an older loktfs needs etcd's history from revision %" PRId64
		" on, so etcd %s",
		name, cluster->history_from,
		cluster->compacts ? "is not compacted and fills up" : "must not be compacted");
}

static void compaction_check(struct doctor *doctor, const struct cluster_view *cluster)
{
	if (cluster->compaction_denied)
		doctor_add(doctor, LEVEL_WARN, "history",
			*cluster->history_kept_for
				? "grant this user the role root"
				: "turn on etcd's auto-compaction and mount with compact=no, or grant this user the role root",
			"etcd lets only root compact, so it may fill up");
	history_check(doctor, cluster);
}

static void expiry_report(struct doctor *doctor, const char *end, bool of_ca, const char *whose)
{
	const int64_t left = -moment_age_ms(end);
	const enum level level = left <= 0 ? LEVEL_FAIL
		: left < EXPIRY_SOON_MS    ? LEVEL_WARN
					   : LEVEL_OK;

	doctor_add(doctor, level, "certificate",
		level == LEVEL_OK ? "" : "replace it; the new date shows within a minute",
		"that of %s%s %s at %s", of_ca ? "a CA of " : "", whose,
		left <= 0 ? "expired" : "expires", end);
}

/* Reports on the certificate or CA that expires first. It looks at the chain of this host if `client` is true, and
 * otherwise at those of the members. */
static void chain_check(struct doctor *doctor, const struct cluster_view *cluster, bool client)
{
	const char *leaf = NULL, *ca = NULL, *leaf_of = NULL, *ca_of = NULL;

	view_each(member, cluster, members) {
		const struct expiry *expiry = client ? &member->client : &member->own;
		const char *whose = client ? "this host" : member->address;

		if (*expiry->leaf && (!leaf || strcmp(expiry->leaf, leaf) < 0)) {
			leaf = expiry->leaf;
			leaf_of = whose;
		}
		if (*expiry->ca && (!ca || strcmp(expiry->ca, ca) < 0)) {
			ca = expiry->ca;
			ca_of = whose;
		}
	}
	if (leaf && ca && strcmp(ca, leaf) < 0)
		expiry_report(doctor, ca, true, ca_of);
	else if (leaf)
		expiry_report(doctor, leaf, false, leaf_of);
}

static void host_check(struct doctor *doctor, const struct host_view *host)
{
	const char *name = host->name;
	const int64_t clock = host->clock_ms;
	char text[DURATION_TEXT];

	if (host->differs)
		doctor_add(doctor, LEVEL_FAIL, "hosts",
			"check its memory and version, then mount it again",
			"the log of %s differs", name);
	duration_spell(text, imaxabs(clock));
	if (imaxabs(clock) > CLOCK_OFF_MS)
		doctor_add(doctor, LEVEL_WARN, "clock", "run chrony or systemd-timesyncd there",
			"the clock of %s is %s %s the cluster's", name, text,
			clock < 0 ? "behind" : "ahead of");
}

/* Adds a single warning if any hosts are silent. It adds none unless this host is in the state "serving", since
 * otherwise all hosts would seem silent to it. */
static void silence_check(struct doctor *doctor, const struct cluster_view *cluster)
{
	char text[DURATION_TEXT];
	int count;
	const struct host_view *host = cluster_silent(cluster, &count);

	if (!host || !cluster->serving)
		return;
	duration_spell(text, host->silent_ms);
	doctor_add(doctor, LEVEL_WARN, "hosts", "run lokt doctor there",
		"%s has been silent for %s%s", host->name, text,
		count > 1 ? "; lokt status --hosts lists more silent hosts" : "");
}

/* Adds one note if any hosts have left the cluster, and another if any host supports a newer protocol version ("rules")
 * than the cluster uses. */
static void hosts_note(struct doctor *doctor, const struct cluster_view *cluster)
{
	const struct host_view *gone = NULL, *newer = NULL;
	char text[DURATION_TEXT];
	int count = 0;

	view_each(host, cluster, hosts) {
		if (!host->gone) {
			if (!newer && host->rules > cluster->rules)
				newer = host;
		} else if (!cluster_has_name(cluster, host->name) &&
			(count++ == 0 || host->silent_ms <= gone->silent_ms)) {
			gone = host;
		}
	}
	duration_spell(text, gone ? gone->silent_ms : 0);
	if (gone)
		doctor_add(doctor, LEVEL_NOTE, "hosts", "",
			"%s is gone, and its session ended %s ago%s", gone->name, text,
			count > 1 ? "; lokt status --hosts lists earlier ones" : "");
	if (newer)
		doctor_add(doctor, LEVEL_NOTE, "hosts", "run loktfs --upgrade on the other hosts",
			"%s knows newer rules than the cluster uses", newer->name);
}

void cluster_check(struct doctor *doctor)
{
	const struct cluster_view *cluster = doctor->status ? doctor->status->cluster : NULL;
	char text[CLUSTER_TEXT];
	size_t before;

	if (!cluster)
		return;
	if (cluster_trouble(text, cluster))
		doctor_add(doctor, LEVEL_FAIL, "cluster", "see FAILURES in lokt-cluster(7)", "%s",
			text);
	else
		doctor_add(doctor, LEVEL_OK, "cluster", "", "this host serves %s", cluster->name);
	members_check(doctor, cluster);
	quota_check(doctor, cluster);
	compaction_check(doctor, cluster);
	chain_check(doctor, cluster, false);
	chain_check(doctor, cluster, true);
	before = doctor->count;
	view_each(host, cluster, hosts)
		host_check(doctor, host);
	silence_check(doctor, cluster);
	hosts_note(doctor, cluster);
	if (doctor->count == before && cluster->serving)
		doctor_add(doctor, LEVEL_OK, "hosts", "", "%d live, and their clocks agree",
			view_count(cluster->hosts));
}
