/* See trial_connect.h. */
#include "trial_connect.h"

#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "core/base/timer.h"
#include "fs/carry/membership.h"
#include "fs/system/clock.h"

#define TURN_MS 10
#define RETRY_MS 250

struct connect_trial {
	const struct uplink_options *options;
	const struct member *own;
	enum connect_result result;
	char *why;
};

/* Returns true if a reply comes from this host's etcd and names this host's cluster. The reply has the value of the
 * key "id", which begins with the cluster's id. An id that is not known is not compared. */
static bool shows_own_cluster(const struct etcd_reply *reply, const struct member *own)
{
	char id[17];

	snprintf(id, sizeof(id), "%016" PRIx64, own->cluster);
	return reply->len >= strlen(id) &&
		(!own->cluster || memcmp(reply->value, id, strlen(id)) == 0) &&
		(!own->etcd || !reply->etcd_id || reply->etcd_id == own->etcd);
}

/* Updates the trial's result from one etcd member's reply. A success always wins. Otherwise the first definite error
 * is kept, since it explains more than the report that a member is down. */
static void connect_reply_take(void *context, const struct etcd_reply *reply)
{
	struct connect_trial *trial = context;

	if (reply->result == ETCD_OK && shows_own_cluster(reply, trial->own))
		trial->result = CONNECT_WORKS;
	if (reply->result == ETCD_MOVING || trial->result != CONNECT_SILENT)
		return;
	if (reply->result == ETCD_OK) {
		trial->result = CONNECT_ASTRAY;
		snprintf(trial->why, CLIENT_WHY,
			"%s leads to another etcd than this host uses; check DNS",
			trial->options->client.etcd[reply->member]);
		return;
	}
	if (reply->result == ETCD_REFUSED)
		trial->result = CONNECT_FAILS;
	snprintf(trial->why, CLIENT_WHY, "%s", reply->why);
}

enum connect_result trial_connect(const struct uplink_options *options, const struct member *own,
	uint64_t ms, char why[CLIENT_WHY])
{
	const uint64_t until_ns = deadline_after(clock_mono(), ms);
	char key[CLUSTER_NAME_MAX + sizeof("lokt//id")];
	struct etcd_call call = {.kind = ETCD_GET, .key = key};
	struct connect_trial trial = {options, own, CONNECT_SILENT, why};
	struct client *client = client_create(&options->client, connect_reply_take, &trial, why);
	uint64_t retry_ns = 0;

	if (!client)
		return CONNECT_FAILS;
	snprintf(key, sizeof(key), "lokt/%s/id", options->cluster);
	snprintf(why, CLIENT_WHY, "etcd does not answer in time; check DNS and etcd's load");
	/* Pass 0 instead of etcd's known id. With that id, a reply from another etcd would look like an outage. */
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
