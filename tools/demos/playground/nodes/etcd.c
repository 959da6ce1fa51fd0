/* See etcd.h. The protobuf field numbers in this file come from etcd's rpc.proto. */
#include "etcd.h"

#include <stdlib.h>
#include <string.h>

#include <curl/curl.h>

#include "core/base/protobuf.h"
#include "base/system.h"

#define FRAME_HEAD 5 /* gRPC puts a flag and a 32-bit length before each message */

struct call {
	const char *method;
	uint64_t argument; /* field 1 of the request, unless it is 0 */
	long timeout_ms;
	bool (*take)(struct pb reply, void *context); /* gets each reply */
	void *context;
	bool succeeded;
	size_t used;
	uint8_t pending[1 << 17]; /* a snapshot comes in messages of 32 KiB */
};

static size_t body_take(char *bytes, size_t size, size_t count, void *context)
{
	struct call *call = context;
	const uint8_t *head = call->pending;

	count *= size;
	if (count > sizeof(call->pending) - call->used)
		return 0;
	memcpy(call->pending + call->used, bytes, count);
	call->used += count;
	while (call->used >= FRAME_HEAD) {
		size_t length = (size_t)head[1] << 24 | head[2] << 16 | head[3] << 8 | head[4];
		const struct pb reply = {(const char *)head + FRAME_HEAD, length};

		if (length > call->used - FRAME_HEAD)
			break;
		if (!pb_is_valid(reply) || (call->take && !call->take(reply, call->context)))
			return 0;
		call->used -= FRAME_HEAD + length;
		memmove(call->pending, head + FRAME_HEAD + length, call->used);
	}
	return count;
}

static size_t header_take(char *bytes, size_t size, size_t count, void *context)
{
	static const char success[] = "grpc-status: 0";
	struct call *call = context;

	if (size * count >= strlen(success) && memcmp(bytes, success, strlen(success)) == 0)
		call->succeeded = true;
	return size * count;
}

/* Writes a gRPC request to `out`, which must be zeroed, and returns its length. `argument` becomes field 1 of the
 * message, unless it is 0. */
static long request_write(uint8_t out[16], uint64_t argument)
{
	long used = FRAME_HEAD;

	if (argument) {
		out[used++] = 1 << 3;
		used += varint_write((char *)out + used, argument);
	}
	out[FRAME_HEAD - 1] = used - FRAME_HEAD;
	return used;
}

static bool call_make(int id, struct call *call)
{
	struct curl_slist *headers = curl_slist_append(NULL, "Content-Type: application/grpc");
	CURL *curl = curl_easy_init();
	uint8_t request[16] = {0};
	char url[96];
	bool done;

	snprintf(url, sizeof(url), "http://127.0.0.1:%d/etcdserverpb.Maintenance/%s",
		board->nodes[id].port + ETCD_PORT_OFFSET, call->method);
	curl_easy_setopt(curl, CURLOPT_URL, url);
	curl_easy_setopt(curl, CURLOPT_PROXY, "");
	curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(curl, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE);
	curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
	curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE, request_write(request, call->argument));
	curl_easy_setopt(curl, CURLOPT_POSTFIELDS, request);
	curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, call->timeout_ms);
	curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, body_take);
	curl_easy_setopt(curl, CURLOPT_WRITEDATA, call);
	curl_easy_setopt(curl, CURLOPT_HEADERFUNCTION, header_take);
	curl_easy_setopt(curl, CURLOPT_HEADERDATA, call);
	done = curl_easy_perform(curl) == CURLE_OK;
	curl_easy_cleanup(curl);
	curl_slist_free_all(headers);
	return done && call->succeeded;
}

static bool status_take(struct pb reply, void *context)
{
	const struct pb header = pb_get(reply, 1).bytes;

	if (!header.len || !pb_is_valid(header))
		return false;
	*(struct member_report *)context = (struct member_report){.at_ms = monotonic_ms(),
		.id = pb_get(header, 2).number,
		.revision = pb_get(header, 3).number,
		.db_bytes = pb_get(reply, 3).number,
		.leader = pb_get(reply, 4).number,
		.commit_index = pb_get(reply, 5).number,
		.term = pb_get(reply, 6).number,
		.applied_index = pb_get(reply, 7).number};
	return true;
}

bool etcd_status(int id, struct member_report *out)
{
	*out = (struct member_report){0};
	return call_make(id,
		&(struct call){.method = "Status",
			.argument = 0,
			.timeout_ms = 1000,
			.take = status_take,
			.context = out});
}

bool etcd_move_leader(int id, uint64_t successor)
{
	return call_make(id,
		&(struct call){.method = "MoveLeader", .argument = successor, .timeout_ms = 5000});
}

static bool snapshot_take(struct pb reply, void *file)
{
	const struct pb blob = pb_get(reply, 3).bytes;

	return fwrite(blob.data, 1, blob.len, file) == blob.len;
}

bool etcd_snapshot(int id, FILE *out)
{
	return call_make(id,
		&(struct call){.method = "Snapshot",
			.argument = 0,
			.timeout_ms = 30000,
			.take = snapshot_take,
			.context = out});
}
