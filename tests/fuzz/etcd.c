/* Fuzzes the etcd client with a member that may send anything. The first byte of the input chooses a login, and the size
 * of the pieces into which data is cut. Each step then has a kind, a number, and bytes that are preceded by their length
 * (nest.h).
 *
 * The steps run twice, and the second time the frames and the reads are cut small. The replies must be the same. Every call ends
 * exactly once, and a reply has what a second, plainer reading finds in its message. */
#include <cjson/cJSON.h>

#include "fuzz.h"
#include "nest.h"
#include "peer.h"

#define CALLS 60 /* the client drops calls above 63 */

/* The number is the kind of the call, the place of a running call, or tenths of a second. */
enum step { CALL, MESSAGE, BODY, END, ERROR, RAW, WAIT, HANG_UP, STEPS };

struct story {
	struct client *client;
	uint64_t now_ns;
	struct text replies;
	struct pb message; /* the only one of its call, while it is being sent */
	unsigned count;
	struct {
		enum etcd_kind kind;
		bool ended;
	} calls[CALLS];
};

static bool plain_number(struct pb *from, uint64_t *number)
{
	size_t len = 0;

	while (len < from->len && from->data[len] & 0x80)
		len++;
	if (len == from->len || len > 9)
		return false;
	*number = 0;
	for (size_t i = len + 1; i-- > 0;)
		*number = *number * 128 + (from->data[i] & 0x7f);
	*from = (struct pb){from->data + len + 1, from->len - len - 1};
	return true;
}

/* Returns the field with this tag after `skip` others. Its tag is 0 if there is none before the end or a fault. */
static struct pb_field plain_field(struct pb from, uint64_t tag, size_t skip)
{
	for (uint64_t key; plain_number(&from, &key);) {
		uint64_t number = 0, len = key % 8 == 1 ? 8 : key % 8 == 5 ? 4 : 0;

		if (!len && key % 8 != 0 && key % 8 != 2)
			break;
		if ((!len && !plain_number(&from, key % 8 ? &len : &number)) || len > from.len)
			break;
		if (key / 8 == tag && skip-- == 0)
			return (struct pb_field){tag, number, {from.data, len}};
		from = (struct pb){from.data + len, from.len - len};
	}
	return (struct pb_field){.bytes = {"", 0}};
}

static void bytes_check(struct pb bytes, const char *data, size_t len)
{
	CHECK(bytes.len == len && memcmp(bytes.data, data, len) == 0);
}

/* The tags here and below are those of etcd's kv.proto and rpc.proto. */
static void item_check(struct pb kv, const struct etcd_item *item)
{
	bytes_check(plain_field(kv, 1, 0).bytes, item->key, item->key_len);
	CHECK(plain_field(kv, 3, 0).number == (uint64_t)item->changed);
	CHECK(plain_field(kv, 4, 0).number == (uint64_t)item->version);
	bytes_check(plain_field(kv, 5, 0).bytes, item->value, item->len);
}

static void reply_check(struct pb message, enum etcd_kind kind, const struct etcd_reply *reply)
{
	CHECK(plain_field(plain_field(message, 1, 0).bytes, 3, 0).number ==
		(uint64_t)reply->revision);
	if (kind == ETCD_TXN) {
		CHECK(reply->succeeded == (plain_field(message, 2, 0).number != 0));
		message = plain_field(plain_field(message, 3, 0).bytes, 1, 0).bytes;
	}
	if (kind == ETCD_TXN || kind == ETCD_GET || kind == ETCD_LEAST)
		item_check(plain_field(message, 2, 0).bytes,
			&(struct etcd_item){reply->changed, reply->value, reply->len,
				reply->version, reply->key, reply->key_len});
	for (size_t i = 0; i < reply->count; i++)
		item_check(plain_field(message, 2, i).bytes, &reply->items[i]);
	if (kind == ETCD_LIST && reply->count < ETCD_PAGE)
		CHECK(!plain_field(message, 2, reply->count).tag);
}

static void reply_note(struct text *replies, const struct etcd_reply *reply)
{
	const uint64_t numbers[] = {reply->id, reply->result, (uint64_t)reply->revision,
		reply->succeeded, (uint64_t)reply->version, (uint64_t)reply->changed, reply->count,
		reply->used, reply->quota, reply->key_len, reply->len};

	text_add(replies, (const char *)numbers, sizeof(numbers));
	text_add(replies, reply->key, reply->key_len);
	text_add(replies, reply->value, reply->len);
	if (reply->result == ETCD_OK)
		return;
	CHECK(reply->why && *reply->why);
	for (const char *at = reply->why; *at; at++)
		CHECK((unsigned char)*at >= ' ');
	text_put(replies, reply->why);
}

static void receive(void *context, const struct etcd_reply *reply)
{
	struct story *story = context;

	CHECK(reply->id < story->count && !story->calls[reply->id].ended);
	const enum etcd_kind kind = story->calls[reply->id].kind;

	if (reply->result == ETCD_MOVING)
		return;
	fuzz_tell("  call %d: %s", (int)reply->id, reply->result ? reply->why : "a reply");
	story->calls[reply->id].ended = kind != ETCD_WATCH || reply->result != ETCD_OK;
	if (story->message.data && kind != ETCD_WATCH && reply->result == ETCD_OK)
		reply_check(story->message, kind, reply);
	reply_note(&story->replies, reply);
}

/* Runs the client until it has read everything and started what follows from that. No time passes. */
static void settle(struct story *story)
{
	for (int idle = 0; idle < 4; idle++) {
		idle = peer_has_more() ? 0 : idle;
		fuzz_ns = story->now_ns;
		client_run(story->client);
	}
}

static void call_make(struct story *story, enum etcd_kind kind)
{
	if (story->count == CALLS)
		return;
	for (unsigned i = 0; i < story->count && kind == ETCD_WATCH; i++)
		story->calls[i].ended |= story->calls[i].kind == ETCD_WATCH;
	story->calls[story->count].kind = kind;
	client_call(story->client,
		&(struct etcd_call){
			.kind = kind, .id = story->count++, .key = "a", .end = "b", .limit = 1});
}

/* Returns one of the running calls, counted from the newest, or NULL. */
static const struct rpc *rpc_pick(const struct story *story, unsigned place)
{
	const struct grpc *grpc = &story->client->members[0].grpc;
	const struct list *at = &grpc->running;

	if (!grpc->session || list_empty(at))
		return NULL;
	for (place++; place > 0; place -= at != &grpc->running)
		at = at->prev;
	return container_of(at, struct rpc, link);
}

static void message_send(struct story *story, const struct rpc *rpc, struct pb message)
{
	const uint32_t len = htonl((uint32_t)message.len);
	struct text body = {0};

	if (peer_is_fresh(rpc->id))
		story->message = message;
	text_add(&body, "", 1);
	text_add(&body, (const char *)&len, sizeof(len));
	text_add(&body, message.data, message.len);
	peer_data(rpc->id, (struct pb){body.data, body.len});
	if (!rpc->stream)
		peer_end(rpc->id, NULL);
	text_finish(&body);
}

static void step_take(struct story *story, enum step step, unsigned number, struct pb bytes)
{
	const struct rpc *rpc = rpc_pick(story, number);

	fuzz_tell("step %d, %u, %zu bytes; %s", step, number, bytes.len, rpc ? rpc->path : "idle");
	if (step == CALL)
		call_make(story, number % (ETCD_STATUS + 1));
	else if (step == WAIT)
		story->now_ns += number * 100 * MS;
	else if (step == HANG_UP)
		peer_hang_up();
	else if (step == RAW && story->client->members[0].grpc.session)
		peer_raw(bytes);
	else if (rpc && step == MESSAGE)
		message_send(story, rpc, bytes);
	else if (rpc && step == BODY)
		peer_data(rpc->id, bytes);
	else if (rpc)
		peer_end(rpc->id, step == ERROR ? &bytes : NULL);
	settle(story);
	story->message.data = NULL;
}

/* Whatever the member has said of itself, the status is JSON. */
static void view_check(struct story *story)
{
	struct text view = {0};
	cJSON *json;

	text_put(&view, "{");
	client_view(story->client, &view);
	text_add(&view, "}", 2);
	json = cJSON_ParseWithOpts(view.data, NULL, true);
	CHECK(cJSON_GetArraySize(cJSON_GetObjectItem(json, "members")) == 1);
	text_add(&story->replies, view.data, view.len);
	cJSON_Delete(json);
	text_finish(&view);
}

static struct text story_run(struct pb steps, bool login, size_t cut)
{
	const struct client_options options = {.etcd = {"http://127.0.0.1:2379"},
		.members = 1,
		.user = login ? "lokt:secret" : NULL};
	struct story story = {0};
	char why[CLIENT_WHY];

	fuzz_ns = 0;
	peer_reset(cut);
	CHECK((story.client = client_create(&options, receive, &story, why)));
	settle(&story);
	while (steps.len >= 2) {
		const uint8_t step = (uint8_t)steps.data[0], number = (uint8_t)steps.data[1];

		steps = (struct pb){steps.data + 2, steps.len - 2};
		const struct pb bytes = nest_take(&steps);

		step_take(&story, step % STEPS, number, bytes);
		free((void *)bytes.data);
	}
	view_check(&story);
	step_take(&story, WAIT, 10 * GRPC_DEADLINE_S + 1, (struct pb){0});
	for (unsigned i = 0; i < story.count; i++)
		CHECK(story.calls[i].ended || story.calls[i].kind == ETCD_WATCH);
	client_destroy(story.client);
	return story.replies;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct text steps = {0};

	if (size == 0)
		return 0;
	nest_expand(data + 1, size - 1, &steps);
	struct text whole = story_run((struct pb){steps.data, steps.len}, data[0] & 1, 0);
	struct text cut =
		story_run((struct pb){steps.data, steps.len}, data[0] & 1, 1 + data[0] / 2 % 16);

	fuzz_same(&whole, &cut);
	text_finish(&whole);
	text_finish(&cut);
	text_finish(&steps);
	return 0;
}
