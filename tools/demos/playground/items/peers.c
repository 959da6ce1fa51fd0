/* See peers.h. */
#include "peers.h"

#include <curl/curl.h>
#include <sys/param.h>

#include "base/system.h"
#include "listing.h"
#include "memory.h"
#include "playground/security/secrets.h"

/* How long to wait for the other nodes' positions. A paused node delays each listing of items by this much. */
#define POSITION_WAIT_MS 250

struct call {
	CURL *curl;
	struct curl_slist *headers;
	FILE *out;
	char *body;
	size_t len;
};

static void call_start(struct call *call, CURLM *all, int port, const char *path, long timeout_ms)
{
	char url[256];

	snprintf(url, sizeof(url), "http://127.0.0.1:%d%s", port, path);
	call->curl = allocated(curl_easy_init());
	call->out = allocated(open_memstream(&call->body, &call->len));
	call->headers = allocated(curl_slist_append(NULL, key_header()));
	curl_easy_setopt(call->curl, CURLOPT_HTTPHEADER, call->headers);
	curl_easy_setopt(call->curl, CURLOPT_URL, url);
	curl_easy_setopt(call->curl, CURLOPT_PROXY, "");
	curl_easy_setopt(call->curl, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(call->curl, CURLOPT_TIMEOUT_MS, timeout_ms);
	curl_easy_setopt(call->curl, CURLOPT_WRITEDATA, call->out);
	curl_multi_add_handle(all, call->curl);
}

static cJSON *call_finish(struct call *call, CURLM *all)
{
	cJSON *json;

	curl_multi_remove_handle(all, call->curl);
	curl_easy_cleanup(call->curl);
	curl_slist_free_all(call->headers);
	fclose(call->out);
	json = cJSON_Parse(call->body);
	free(call->body);
	return json;
}

void peers_get(const struct web_options *options, const char *path, long timeout_ms,
	cJSON *answers[WEB_NODES])
{
	struct call calls[WEB_NODES] = {0};
	CURLM *all = curl_multi_init();
	int running;

	for (int id = 0; all && id < WEB_NODES; id++)
		if (id != options->node_id)
			call_start(&calls[id], all, options->ports[id], path, timeout_ms);
	while (curl_multi_perform(all, &running) == CURLM_OK && running > 0)
		curl_multi_poll(all, NULL, 0, (int)timeout_ms, NULL);
	for (int id = 0; id < WEB_NODES; id++)
		answers[id] = calls[id].curl ? call_finish(&calls[id], all) : NULL;
	curl_multi_cleanup(all);
}

static long long position_ask(const struct web_options *options)
{
	cJSON *answers[WEB_NODES];
	double least = 1e15;

	peers_get(options, POSITIONS_PATH, POSITION_WAIT_MS, answers);
	for (int id = 0; id < WEB_NODES; id++) {
		const double seq = cJSON_GetNumberValue(cJSON_GetArrayItem(answers[id], 0));

		if (id != options->node_id)
			least = seq >= 0 ? MIN(least, seq) : -1;
		cJSON_Delete(answers[id]);
	}
	return (long long)least;
}

/* The nodes are asked again after growing pauses, because a node that is only a little behind soon catches up. */
long long peers_position(const struct web_options *options, long long wanted)
{
	long long seq = position_ask(options);

	for (int ms = 2; seq >= 0 && seq < wanted && ms < POSITION_WAIT_MS / 2; ms *= 4) {
		sleep_ms(ms);
		seq = position_ask(options);
	}
	return seq;
}
