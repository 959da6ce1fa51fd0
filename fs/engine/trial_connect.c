/* See trial_connect.h. */
#include "trial_connect.h"

#include <poll.h>
#include <stdio.h>

#include "core/base/timer.h"
#include "fs/system/clock.h"

#define TURN_MS 10
#define RETRY_MS 250

struct connect_trial {
	enum connect_result result;
	char *why;
};

/* Keeps the first refusal, which says more than a member that is down. */
static void connect_reply_take(void *context, const struct etcd_reply *reply)
{
	struct connect_trial *trial = context;

	if (reply->result == ETCD_OK && reply->version > 0)
		trial->result = CONNECT_WORKS;
	if (reply->result == ETCD_MOVING || trial->result != CONNECT_SILENT)
		return;
	if (reply->result == ETCD_OK || reply->result == ETCD_REFUSED)
		trial->result = CONNECT_FAILS;
	snprintf(trial->why, CLIENT_WHY, "%s",
		reply->result == ETCD_OK ? "it reaches an etcd without this cluster; check DNS"
					 : reply->why);
}

enum connect_result trial_connect(
	const struct uplink_options *options, uint64_t ms, char why[CLIENT_WHY])
{
	const uint64_t until_ns = deadline_after(clock_mono(), ms);
	char key[CLUSTER_NAME_MAX + sizeof("lokt//id")];
	struct etcd_call call = {.kind = ETCD_GET, .key = key};
	struct connect_trial trial = {CONNECT_SILENT, why};
	struct client *client = client_create(&options->client, connect_reply_take, &trial, why);
	uint64_t retry_ns = 0;

	if (!client)
		return CONNECT_FAILS;
	snprintf(key, sizeof(key), "lokt/%s/id", options->cluster);
	snprintf(why, CLIENT_WHY, "etcd does not answer in time; check DNS and etcd's load");
	client_recall(client, 0);
	while (trial.result != CONNECT_WORKS && clock_mono() < until_ns) {
		if (clock_mono() >= retry_ns) {
			for (call.member = 0; call.member < options->client.members; call.member++)
				client_call(client, &call);
			retry_ns = deadline_after(clock_mono(), RETRY_MS);
		}
		poll(&(struct pollfd){client_fd(client), POLLIN, 0}, 1, TURN_MS);
		client_run(client);
	}
	if (trial.result == CONNECT_SILENT &&
		client_health(client).unreachable == options->client.members)
		trial.result = CONNECT_FAILS;
	client_destroy(client);
	return trial.result;
}
