/* See etcd.h. The numbers of the fields are those of etcd's rpc.proto. */
#include "etcd.h"

#include <stdlib.h>
#include <string.h>

#include <curl/curl.h>

#include "system.h"

#define FRAME_HEAD 5 /* gRPC puts a flag and a 32-bit length before each message */
#define FIELDS 8     /* higher numbers are skipped */

/* A field of a protobuf message: a number, or `value` bytes. */
struct field {
	uint64_t value;
	const uint8_t *bytes;
};

struct call {
	const char *method;
	uint64_t argument; /* field 1 of the request, unless it is 0 */
	long timeout_ms;
	bool (*take)(const struct field *fields, void *context); /* gets each reply */
	void *context;
	bool succeeded;
	size_t used;
	uint8_t pending[1 << 17]; /* a snapshot comes in messages of 32 KiB */
};

static bool varint_read(const uint8_t **at, const uint8_t *end, uint64_t *out)
{
	*out = 0;
	for (int shift = 0; *at < end && shift < 64; shift += 7) {
		*out |= (uint64_t)(**at & 127) << shift;
		if (*(*at)++ < 128)
			return true;
	}
	return false;
}

static bool fields_read(struct field message, struct field out[FIELDS])
{
	memset(out, 0, FIELDS * sizeof(*out));
	if (!message.bytes)
		return false;
	for (const uint8_t *at = message.bytes, *end = at + message.value; at < end;) {
		struct field field = {0};
		uint64_t tag;

		if (!varint_read(&at, end, &tag) || !varint_read(&at, end, &field.value))
			return false;
		if (tag % 8 == 2 && field.value <= (uint64_t)(end - at)) {
			field.bytes = at;
			at += field.value;
		} else if (tag % 8 != 0) {
			return false;
		}
		if (tag / 8 < FIELDS)
			out[tag / 8] = field;
	}
	return true;
}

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
		struct field fields[FIELDS];

		if (length > call->used - FRAME_HEAD)
			break;
		if (!fields_read((struct field){length, head + FRAME_HEAD}, fields) ||
			(call->take && !call->take(fields, call->context)))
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

/* Writes a request into zeroed bytes, and returns its length. */
static long request_write(uint8_t out[16], uint64_t argument)
{
	long used = FRAME_HEAD;

	if (argument)
		out[used++] = 1 << 3;
	for (; argument; argument >>= 7)
		out[used++] = (argument & 127) | (argument > 127 ? 128 : 0);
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

static bool status_take(const struct field *fields, void *context)
{
	struct field header[FIELDS];

	if (!fields_read(fields[1], header))
		return false;
	*(struct member_report *)context = (struct member_report){.at_ms = clock_ms(),
		.id = header[2].value,
		.revision = header[3].value,
		.db_bytes = fields[3].value,
		.leader = fields[4].value,
		.commit_index = fields[5].value,
		.term = fields[6].value,
		.applied_index = fields[7].value};
	return true;
}

bool etcd_status(int id, struct member_report *out)
{
	*out = (struct member_report){0};
	return call_make(id, &(struct call){"Status", 0, 1000, status_take, out});
}

bool etcd_move_leader(int id, uint64_t successor)
{
	return call_make(id, &(struct call){"MoveLeader", successor, 5000});
}

static bool snapshot_take(const struct field *fields, void *file)
{
	const struct field *blob = &fields[3];

	return !blob->bytes || fwrite(blob->bytes, 1, blob->value, file) == blob->value;
}

bool etcd_snapshot(int id, FILE *out)
{
	return call_make(id, &(struct call){"Snapshot", 0, 30000, snapshot_take, out});
}
