/* See uplink.h. */
#include "uplink.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <syslog.h>
#include <unistd.h>

#include "core/rules/hosts.h"
#include "core/base/timer.h"
#include "fs/store/member.h"
#include "fs/system/message.h"
#include "fs/system/wire.h"
#include "host.h"
#include "removed.h"

#define CHECKPOINT_WORK (4 << 20)
#define QUOTA_WORKS 32 /* of those must fit into etcd's quota */
#define PART_SIZE (512 << 10)
#define TELL_MS 60000 /* between two messages that etcd has refused a call */

/* How long to wait without serving, in milliseconds. Replies with a part of the state extend the first two. */
#define JOIN_MS 8000   /* for the session of a new mount */
#define RELOAD_MS 1500 /* for the state, after a restart of the server */
#define GREET_MS 1000  /* for the other hosts to answer */
#define LEAVE_MS 1500

struct uplink {
	struct client *client;
	struct membership *membership;
	struct member member;
	uint64_t due_ns;      /* CLOCK_MONOTONIC, as all times here */
	uint64_t progress_ns; /* when etcd last sent a newer part of the state */
	int64_t revision;     /* of that part */
	uint64_t quiet_ns;    /* until then, no refusal of etcd is logged */
	unsigned refusals;    /* replies in a row that were ETCD_REFUSED */
};

static struct now now_read(void *host)
{
	(void)host;
	return clock_now();
}

static void call_send(void *context, const struct etcd_call *call)
{
	client_call(((struct host *)context)->uplink->client, call);
}

static void reply_take(void *context, const struct etcd_reply *reply)
{
	struct host *host = context;
	struct uplink *uplink = host->uplink;

	if (reply->result >= ETCD_FULL && cluster_host(host->cluster) &&
		clock_mono() >= uplink->quiet_ns) {
		message(LOG_WARNING, "%s", reply->why);
		uplink->quiet_ns = deadline_after(clock_mono(), TELL_MS);
	}
	if (reply->result != ETCD_UNAVAILABLE)
		uplink->refusals = reply->result == ETCD_REFUSED ? uplink->refusals + 1 : 0;
	if (reply->result == ETCD_OK &&
		(reply->changed > uplink->revision || reply->len >= PART_SIZE)) {
		uplink->revision = reply->changed;
		uplink->progress_ns = clock_mono();
	}
	cluster_receive(host->cluster, reply);
	removed_trim(host, false);
}

static void answer_give(void *context, const struct answer *answer)
{
	const struct host *host = context;

	host->answer(host->context, answer);
}

static void notice_give(void *context, void *request)
{
	const struct host *host = context;

	host->notice(host->context, request);
}

static void lines_copy(void *context, struct bytes lines, const struct chain_head *head, bool gap)
{
	journal_copy(&((struct host *)context)->journal, lines.data, lines.len, head, gap);
}

static void engine_replace(void *context)
{
	struct host *host = context;

	host->engine = cluster_engine(host->cluster);
	host->reloaded(host->context);
}

static void member_save(void *context)
{
	const struct host *host = context;
	const struct lasting *lasting = &host->uplink->membership->lasting;
	struct member *member = &host->uplink->member;
	int err;

	member->cluster = lasting->cluster;
	member->epoch = lasting->epoch;
	member->disowned = lasting->disowned;
	if ((err = member_write(journal_directory(&host->journal), member)) != 0)
		message(LOG_ERR,
			"cannot write %s/cluster: %s; the next mount may need an empty state "
			"directory",
			host->journal.disk.path, strerror(err));
}

static void operator_tell(void *host, int priority, const char *text)
{
	(void)host;
	message(priority, "%s", text);
}

/* Reads what the state directory belongs to. Returns false after a message if that is not this cluster. */
static bool member_load(struct host *host, const char *name, bool again)
{
	struct member *member = &host->uplink->member;
	const char *path = host->journal.disk.path;
	const int err = member_read(journal_directory(&host->journal), member);

	if (err == 0 && strcmp(member->name, name) != 0) {
		message(LOG_ERR,
			"cannot join %s: %s belongs to the cluster %s; check cluster=, or give "
			"another state=",
			name, path, member->name);
	} else if (err == 0) {
		return true;
	} else if (err != ENOENT && !again) {
		message(LOG_ERR,
			"cannot read %s/cluster: %s; give an empty state=, since etcd has all "
			"locks and files",
			path, strerror(err));
	} else if (journal_end(&host->journal) > 0 && !again) {
		message(LOG_ERR,
			"cannot join %s: %s has the leases and files of a single host; give "
			"another state=",
			name, path);
	} else {
		*member = (struct member){0};
		snprintf(member->name, sizeof(member->name), "%s", name);
		return true;
	}
	return false;
}

/* Returns false with errno set. */
static bool config_fill(
	struct host *host, const struct uplink_options *options, struct cluster_config *config)
{
	struct member *member = &host->uplink->member;
	struct journal *journal = &host->journal;

	if (getentropy(config->random, sizeof(config->random)) != 0 ||
		!clock_boot_id(journal->boot) ||
		(!member->host && getentropy(&member->host, sizeof(member->host)) != 0))
		return false;
	journal_host_name(journal->host);
	if (options->host)
		snprintf(journal->host, sizeof(journal->host), "%s", options->host);
	strcpy(config->name, member->name);
	strcpy(config->card.name, journal->host);
	config->card.id = member->host;
	config->card.boot = hash_of((struct bytes){journal->boot, strlen(journal->boot)});
	config->card.ttl_ms = (uint32_t)options->ttl_ms;
	config->members = options->client.members;
	config->quota = options->quota;
	if (config->checkpoint_work > options->quota / QUOTA_WORKS)
		config->checkpoint_work = options->quota / QUOTA_WORKS;
	config->imposes = options->imposes;
	config->logged = journal->chain.head;
	config->token = journal_copy_token(journal);
	return true;
}

/* Serves etcd alone, while the cluster's state is below `state`. Gives up after `ms`; with `patient`, after so long without
 * progress. It also returns when a session ends, since its holders have to be told. */
static void state_await(struct host *host, enum cluster_state state, uint64_t ms, bool patient)
{
	struct uplink *uplink = host->uplink;
	const uint64_t begun_ns = uplink->progress_ns = clock_mono();
	const uint32_t session = cluster_session(host->cluster);

	for (uplink_run(host); cluster_state(host->cluster) < state; uplink_run(host)) {
		const uint64_t now_ns = clock_mono(), most_ns = deadline_after(begun_ns, 8 * ms);
		uint64_t until_ns = deadline_after(patient ? uplink->progress_ns : begun_ns, ms);

		if (now_ns >= until_ns || now_ns >= most_ns || uplink->refusals > CLIENT_MEMBERS ||
			(session && !cluster_session(host->cluster)))
			return;
		if (uplink->due_ns < until_ns)
			until_ns = uplink->due_ns > now_ns ? uplink->due_ns : now_ns;
		poll(&(struct pollfd){uplink_fd(host), POLLIN, 0}, 1,
			(int)((until_ns - now_ns) / 1000000) + 1);
		uplink_receive(host);
	}
}

/* Returns false after a message. */
static bool join_await(struct host *host)
{
	const char *trouble = cluster_trouble(host->cluster);

	state_await(host, CLUSTER_WAITING, JOIN_MS, true);
	if (cluster_state(host->cluster) == CLUSTER_ENDED) /* it has said why */
		return false;
	if (!cluster_session(host->cluster)) {
		message(LOG_ERR, "cannot join %s: %s", host->uplink->member.name,
			*trouble ? trouble : "etcd does not answer; check its quorum");
		return false;
	}
	cluster_resume(host->cluster);
	state_await(host, CLUSTER_SERVING, GREET_MS, false);
	return true;
}

/* Returns NULL after a message. */
static struct client *client_open(const struct uplink_options *options, struct host *host)
{
	char why[CLIENT_WHY];
	struct client *client = client_create(&options->client, reply_take, host, why);

	if (!client)
		message(LOG_ERR, "%s", why);
	return client;
}

bool uplink_open(struct host *host, const struct uplink_options *options,
	const struct settings *settings, struct membership *membership, bool again)
{
	const struct cluster_ops ops = {now_read, call_send, answer_give, notice_give, lines_copy,
		engine_replace, member_save, operator_tell, host};
	struct cluster_config config = {
		.settings = *settings, .checkpoint_work = CHECKPOINT_WORK, .part_size = PART_SIZE};
	struct uplink *uplink = host->uplink = calloc(1, sizeof(*uplink));

	if (uplink) {
		if (!member_load(host, options->cluster, again) ||
			!(uplink->client = client_open(options, host)))
			return false;
		journal_check_copy(&host->journal);
		uplink->membership = membership;
		if (!membership->lasting.cluster)
			membership->lasting = (struct lasting){uplink->member.cluster,
				uplink->member.epoch, uplink->member.disowned};
	}
	if (!uplink || !config_fill(host, options, &config) ||
		!(host->cluster = cluster_create(&config, &ops, membership))) {
		message(LOG_ERR, "cannot join %s: %s", options->cluster, strerror(errno));
		return false;
	}
	host->engine = cluster_engine(host->cluster);
	if (again)
		state_await(host, CLUSTER_JOINING, RELOAD_MS, true);
	return again || join_await(host);
}

void uplink_close(struct host *host)
{
	cluster_destroy(host->cluster);
	if (host->uplink && host->uplink->client)
		client_destroy(host->uplink->client);
	free(host->uplink);
}

bool uplink_try(const struct uplink_options *options)
{
	struct client *client = client_open(options, NULL);

	if (!client)
		return false;
	client_destroy(client);
	return true;
}

void uplink_propose(struct host *host, struct proposal *proposal)
{
	const struct event *event = &proposal->event;
	enum err err;

	if (event->request) {
		proposal->ticket = claim_number(host->call.unique);
		proposal->resent = host->call.unique != wire_order(host->call.unique);
		proposal->relies = host->call.relies;
	}
	if (event->request && event->kind != EVENT_ACQUIRE && event->kind != EVENT_TICK)
		host->proposed(host->context);
	while ((err = cluster_propose(host->cluster, proposal)) == ERR_NO_MEMORY && !event->request)
		usleep(1000); /* a close must not be lost */
	host->uplink->due_ns = 0;
	if (err == OK || !event->request)
		return;
	if (!effects_room(host->fx))
		host_flush(host);
	effects_answer(host->fx, event->request, proposal->ticket, err);
}

int uplink_fd(const struct host *host)
{
	return host->uplink ? client_fd(host->uplink->client) : -1;
}

void uplink_receive(struct host *host)
{
	client_run(host->uplink->client);
}

void uplink_run(struct host *host)
{
	const uint64_t wake_ns = cluster_run(host->cluster);
	const struct now now = clock_now();

	if (cluster_host(host->cluster))
		host->uplink->membership->rules = hosts_settings(host->engine)->rules;
	host->uplink->due_ns = wake_ns == NEVER
		? NEVER
		: now.mono_ns + (wake_ns > now.boot_ns ? wake_ns - now.boot_ns : 0);
}

uint64_t uplink_deadline(const struct host *host)
{
	return host->uplink->due_ns;
}

void uplink_stop(struct host *host)
{
	state_await(host, CLUSTER_ENDED, LEAVE_MS, false);
	cluster_quit(host->cluster);
}

void uplink_view(const struct host *host, struct text *text)
{
	text_put(text, ",\"cluster\":{");
	cluster_view(host->cluster, text);
	client_view(host->uplink->client, text);
	text_put(text, "}");
}

const struct backend backend_cluster = {.kernel_caches = false};
