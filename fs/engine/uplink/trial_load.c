/* See trial_load.h. */
#include "trial_load.h"

#include <poll.h>
#include <stdio.h>

#include "core/base/timer.h"
#include "fs/cluster/cluster.h"
#include "fs/net/client.h"
#include "fs/system/clock.h"

#define TURN_MS 10

struct trial {
	struct client *client;
	struct cluster *cluster;
};

static struct now now_read(void *trial)
{
	(void)trial;
	return clock_now();
}

static void call_send(void *trial, const struct etcd_call *call)
{
	if (call->kind != ETCD_TXN && call->kind != ETCD_COMPACT)
		client_call(((struct trial *)trial)->client, call);
}

static void reply_take(void *trial, const struct etcd_reply *reply)
{
	cluster_receive(((struct trial *)trial)->cluster, reply);
}

static void ignore(void *trial)
{
	(void)trial;
}

/* Returns 0 in place of random bits, which only a host that commits needs. */
static uint64_t draw_nothing(void *trial)
{
	(void)trial;
	return 0;
}

static void say_ignore(void *trial, int priority, const char *text)
{
	(void)trial, (void)priority, (void)text;
}

bool trial_load(const struct uplink_options *options, const struct settings *settings, uint64_t ms)
{
	const uint64_t until_ns = deadline_after(clock_mono(), ms);
	struct trial trial = {0};
	const struct cluster_ops ops = {now_read, call_send, .reloaded = ignore, .remember = ignore,
		.say = say_ignore, .context = &trial, .draw = draw_nothing};
	/* Set logged.seq to its maximum, so that the trial finds no line missing from this host's audit log. */
	struct cluster_config config = {.card.ttl_ms = (uint32_t)options->ttl_ms,
		.members = options->client.members,
		.settings = *settings,
		.logged.seq = UINT64_MAX};
	struct membership membership = {0};
	char why[CLIENT_WHY];
	bool loaded = false;

	snprintf(config.name, sizeof(config.name), "%s", options->cluster);
	if (!(trial.client = client_create(&options->client, reply_take, &trial, why)))
		return false;
	trial.cluster = cluster_create(&config, &ops, &membership);
	while (trial.cluster && !loaded && clock_mono() < until_ns) {
		cluster_run(trial.cluster);
		poll(&(struct pollfd){client_fd(trial.client), POLLIN, 0}, 1, TURN_MS);
		client_run(trial.client);
		loaded = cluster_is_loaded(trial.cluster);
	}
	cluster_destroy(trial.cluster);
	client_destroy(trial.client);
	return loaded;
}
