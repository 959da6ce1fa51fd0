/* See trials.h. */
#include "trials.h"

#include <curl/curl.h>
#include <pthread.h>

#include "clients.h"
#include "playground/nodes/board.h"
#include "base/system.h"
#include "settings.h"

#define RATE_SOURCE 0x7f0000fdu        /* 127.0.0.253 */
#define CONNECTIONS_SOURCE 0x7f0000feu /* 127.0.0.254 */

enum { TRIAL_MS = 3000, HANG_MS = 4500, EXTRA_CONNECTIONS = 10, CONNECTIONS_MAX = 512 };

struct trial {
	uint32_t source;
	int requests, connections;
	int sent, allowed, limited, denied;
};

static CURL *client_new(uint32_t source, int port)
{
	char url[96], from[32], text[16];
	CURL *curl = curl_easy_init();

	snprintf(url, sizeof(url), "http://127.0.0.1:%d/_playground/security/session", port);
	snprintf(from, sizeof(from), "host!%s", address_text(text, source));
	curl_easy_setopt(curl, CURLOPT_URL, url);
	curl_easy_setopt(curl, CURLOPT_INTERFACE, from);
	curl_easy_setopt(curl, CURLOPT_PROXY, "");
	curl_easy_setopt(curl, CURLOPT_NOBODY, 1L);
	curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, (long)TRIAL_MS);
	return curl;
}

/* Sends the test's requests to `port` for at most TRIAL_MS, and counts the replies by status. The requests take turns
 * on `trial->connections` connections, which the client keeps open until the end. */
static void send_all(struct trial *trial, int port)
{
	CURL *clients[CONNECTIONS_MAX] = {0};
	int64_t end_ms = monotonic_ms() + TRIAL_MS;

	for (; trial->sent < trial->requests && monotonic_ms() < end_ms; trial->sent++) {
		CURL **client = &clients[trial->sent % trial->connections];
		long status = 0;

		if (!*client)
			*client = client_new(trial->source, port);
		if (curl_easy_perform(*client) == CURLE_OK)
			curl_easy_getinfo(*client, CURLINFO_RESPONSE_CODE, &status);
		trial->allowed += status == 200;
		trial->limited += status == 429;
		trial->denied += status == 403;
	}
	for (int i = 0; i < trial->connections; i++)
		curl_easy_cleanup(clients[i]);
}

static void run(struct http_request *request, uint32_t source, int requests, int connections)
{
	static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
	struct trial trial = {.source = source, .requests = requests, .connections = connections};
	int64_t begin_ms = monotonic_ms();
	char text[16];
	cJSON *json;

	if (pthread_mutex_trylock(&mutex)) {
		http_error(request, 409, NULL,
			"cannot run the test: another test is running; try again in a few seconds");
		return;
	}
	send_all(&trial, http_options(request)->port);
	pthread_mutex_unlock(&mutex);
	json = cJSON_CreateObject();
	cJSON_AddStringToObject(json, "address", address_text(text, source));
	cJSON_AddNumberToObject(json, "sent", trial.sent);
	cJSON_AddNumberToObject(json, "allowed", trial.allowed);
	cJSON_AddNumberToObject(json, "limited", trial.limited);
	cJSON_AddNumberToObject(json, "denied", trial.denied);
	cJSON_AddNumberToObject(json, "took_ms", (double)(monotonic_ms() - begin_ms));
	http_json(request, 200, json);
}

void trial_rate(struct http_request *request)
{
	run(request, RATE_SOURCE, 2 * BURST_SECONDS * settings_get().limits[LIMIT_RATE], 1);
}

void trial_connections(struct http_request *request)
{
	int count = settings_get().limits[LIMIT_CONNECTIONS] + EXTRA_CONNECTIONS;

	run(request, CONNECTIONS_SOURCE, count, count);
}

void trial_firewall(struct http_request *request)
{
	const cJSON *given = cJSON_GetObjectItem(http_body(request), "address");
	uint32_t source = TRIAL_DENIED;

	if (given &&
		(!address_parse(cJSON_GetStringValue(given), &source) || source <= 0x7f000000u ||
			source >= 0x7fffffffu))
		http_error(request, 400, "address",
			"cannot run the test: it can only send from a loopback address; use an address such as 127.0.0.9");
	else
		run(request, source, 1, 1);
}

void trial_circuit(struct http_request *request)
{
	int id = http_options(request)->node_id;

	board->nodes[id].hang_ms = monotonic_ms() + HANG_MS;
	http_message(request, 202, "the mount of node %d hangs for %.1f s", id, HANG_MS / 1000.0);
}
