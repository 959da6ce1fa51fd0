/* Reads a checkpoint from etcd, and the older checkpoints (bases) that it builds on. See state.h.
 *
 * A checkpoint is stored in parts, and the fetch reads many parts in each round trip. A checkpoint names only its direct
 * base. So to read further ahead, the fetch first lists the keys of all parts. It then reads the parts, newest checkpoint
 * first, and skips the checkpoints that the load does not need. */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "fs/cluster/follow/state.h"

/* Number of keys to list in one call. It is limited because etcd loads their values too, although it sends none. */
#define KEYS_PAGE 256
#define FIRST_WINDOW (128 << 10) /* initial value of fetch::window, in bytes */
/* The largest value of fetch::window. It is limited because the reply to a beat has to wait behind the requested
 * bytes. */
#define WINDOW (512 << 10)
#define SLOW_READS 5 /* a read is slow if it takes longer than TTL / SLOW_READS */

/* Returns the pending read at position `older` in the ring buffer, where 0 is the oldest. */
static struct part_read *read_at(struct fetch *fetch, unsigned older)
{
	assert(older < FETCH_READS);
	return &fetch->reads[(fetch->first + older) % FETCH_READS];
}

void fetch_drop(struct cluster *cluster)
{
	struct fetch *fetch = &cluster->follower->fetch;

	for (unsigned i = 0; i < fetch->count; i++)
		text_finish(&read_at(fetch, i)->bytes);
	array_finish(&fetch->unread);
	text_finish(&fetch->bytes);
	*fetch = (struct fetch){0};
}

void fetch_begin(struct cluster *cluster, const struct checkpoint_ref *mark)
{
	struct fetch *fetch = &cluster->follower->fetch;

	assert(mark->count && !fetch->count && !fetch->bytes.len);
	fetch->piece = *mark;
	fetch->window = FIRST_WINDOW;
	part_key(cluster, &(struct checkpoint_ref){0}, 0, fetch->from);
	retry_call_begin(cluster, &fetch->listing, 0);
}

/* Parses a key that part_key() has written. Returns false for any other key. */
static bool part_parse(const char *key, struct part *part)
{
	return sscanf(strrchr(key, '/'), "/%16" SCNx64 ".%16" SCNx64 ".%18" SCNu64 ".%18" SCNu64,
		       &part->count, &part->hash, &part->size, &part->offset) == 4;
}

/* Orders the parts for qsort(). fetch::unread is consumed from its end, so the first part of the newest checkpoint
 * sorts last. */
static int part_compare(const void *left, const void *right)
{
	const struct part *a = left, *b = right;

	if (a->count != b->count)
		return a->count < b->count ? -1 : 1;
	return (a->offset < b->offset) - (a->offset > b->offset);
}

/* Returns true if a part belongs to the checkpoint that is being assembled, or may belong to one of its bases. */
static bool part_is_wanted(const struct fetch *fetch, const struct part *part)
{
	const struct checkpoint_ref *piece = &fetch->piece;

	if (part->count == piece->count)
		return part->hash == piece->hash && part->size == piece->part_size;
	return part->count < piece->count && part->count >= fetch->floor;
}

/* Starts reads of parts until the requested bytes fill the window. The window keeps a beat's reply from waiting behind
 * too much data (rule "load-beat" in ../README.md). Returns FETCH_DAMAGED if no read is pending, since a needed part is
 * then missing. */
static enum fetch_state reads_begin(struct cluster *cluster)
{
	struct fetch *fetch = &cluster->follower->fetch;

	while (fetch->unread.count && fetch->count < FETCH_READS && fetch->asked < fetch->window) {
		const struct part *part = &fetch->unread.at[--fetch->unread.count];

		if (!part_is_wanted(fetch, part))
			continue;
		struct part_read *read = read_at(fetch, fetch->count++);

		*read = (struct part_read){.part = *part, .began_ns = cluster->now.boot_ns};
		retry_call_begin(cluster, &read->retry_call, 0);
		fetch->asked += part->size;
	}
	return fetch->count ? FETCH_BUSY : FETCH_DAMAGED;
}

static enum fetch_state keys_take(struct cluster *cluster, const struct etcd_reply *reply)
{
	struct fetch *fetch = &cluster->follower->fetch;

	for (size_t i = 0; i < reply->count; i++) {
		const struct etcd_item *item = &reply->items[i];
		struct part part;

		/* The next page begins after this key, since a blank sorts before all digits. */
		snprintf(fetch->from, KEY_ROOM, "%.*s ", (int)item->key_len, item->key);
		if (!strchr(fetch->from, '/') || item->key_len + 1 >= KEY_ROOM)
			return FETCH_DAMAGED;
		if (part_parse(fetch->from, &part))
			array_add(&fetch->unread, part);
	}
	if (fetch->unread.failed)
		return FETCH_FAILED;
	if (reply->count >= KEYS_PAGE) {
		retry_call_begin(cluster, &fetch->listing, 0);
		return FETCH_BUSY;
	}
	if (fetch->unread.count)
		qsort(fetch->unread.at, fetch->unread.count, sizeof(struct part), part_compare);
	return reads_begin(cluster);
}

/* Appends a part to the checkpoint that is being assembled. If the part is shorter than the checkpoint says, it is
 * compressed, and is expanded first. After the last part, verifies the checkpoint's size and hash, and moves on to its base. */
static enum fetch_state part_take(
	struct fetch *fetch, const struct part_read *read, struct text *room)
{
	const size_t left = fetch->piece.size - (fetch->bytes.len - fetch->start);
	struct bytes value = {read->bytes.data, read->bytes.len};

	if (!part_is_wanted(fetch, &read->part))
		return FETCH_BUSY;
	if (read->part.count != fetch->piece.count || value.len == 0)
		return FETCH_DAMAGED;
	if (value.len < MIN(read->part.size, left) && !frame_expand(&value, room))
		return room->failed ? FETCH_FAILED : FETCH_DAMAGED;
	text_add(&fetch->bytes, value.data, value.len);
	if (fetch->bytes.failed)
		return FETCH_FAILED;
	const struct bytes bytes = {
		fetch->bytes.data + fetch->start, fetch->bytes.len - fetch->start};

	if (bytes.len < fetch->piece.size)
		return FETCH_BUSY;
	if (bytes.len > fetch->piece.size || hash_of(bytes) != fetch->piece.hash)
		return FETCH_DAMAGED;
	fetch->piece = delta_base(bytes, &fetch->floor);
	fetch->start = fetch->bytes.len;
	return fetch->piece.count ? FETCH_BUSY : FETCH_DONE;
}

/* Consumes the finished reads in order, up to the first one that is still pending. Then starts further reads if the
 * fetch is not over. */
static enum fetch_state reads_end(struct cluster *cluster)
{
	struct fetch *fetch = &cluster->follower->fetch;
	enum fetch_state state = FETCH_BUSY;

	while (state == FETCH_BUSY && fetch->count && !read_at(fetch, 0)->retry_call.id) {
		struct part_read *read = read_at(fetch, 0);

		state = part_take(fetch, read, scratch_take(cluster));
		text_finish(&read->bytes);
		assert(fetch->asked >= read->part.size);
		fetch->asked -= read->part.size;
		fetch->first++;
		fetch->count--;
	}
	return state == FETCH_BUSY ? reads_begin(cluster) : state;
}

/* Adjusts the window after a read. A quick read adds the size of its part, which doubles the window in each round trip,
 * up to WINDOW. A slow read halves the window, down to one part at a time, so that beats still get through on a slow
 * link. */
static void window_adapt(struct cluster *cluster, const struct part_read *read)
{
	struct fetch *fetch = &cluster->follower->fetch;
	const uint64_t slow_ns = cluster->own.ttl_ms * MS / SLOW_READS;

	if (cluster->now.boot_ns - read->began_ns > slow_ns)
		fetch->window = MAX(fetch->window / 2, 1);
	else
		fetch->window = MIN(fetch->window + read->part.size, WINDOW);
}

static struct part_read *read_find(struct fetch *fetch, uint64_t id)
{
	for (unsigned i = 0; i < fetch->count; i++)
		if (read_at(fetch, i)->retry_call.id == id)
			return read_at(fetch, i);
	return NULL;
}

bool fetch_awaits(struct cluster *cluster, uint64_t id)
{
	struct fetch *fetch = &cluster->follower->fetch;

	return id == fetch->listing.id || read_find(fetch, id);
}

/* Postpones the retries of all reads that were sent. Called when data arrives for any call of the fetch, because the
 * reads share one link and the other replies may be queued behind that data. */
static void reads_defer(struct cluster *cluster)
{
	struct fetch *fetch = &cluster->follower->fetch;

	for (unsigned i = 0; i < fetch->count; i++)
		if (read_at(fetch, i)->retry_call.tries)
			retry_call_defer(cluster, &read_at(fetch, i)->retry_call);
}

enum fetch_state fetch_receive(struct cluster *cluster, const struct etcd_reply *reply)
{
	struct fetch *fetch = &cluster->follower->fetch;
	struct part_read *read = read_find(fetch, reply->id);

	if (reply->result == ETCD_OK || reply->result == ETCD_MOVING)
		reads_defer(cluster);
	if (!retry_call_ends(cluster, read ? &read->retry_call : &fetch->listing, reply))
		return FETCH_BUSY;
	if (reply->result != ETCD_OK)
		return FETCH_FAILED;
	if (!read)
		return keys_take(cluster, reply);
	if (reply->len)
		text_add(&read->bytes, reply->value, reply->len);
	window_adapt(cluster, read);
	return read->bytes.failed ? FETCH_FAILED : reads_end(cluster);
}

static void call_send(struct cluster *cluster, struct retry_call *retry_call, struct etcd_call call)
{
	retry_call->vital = retry_call->tries > 0;
	retry_call_send(cluster, retry_call, &call, WINDOW);
}

void fetch_run(struct cluster *cluster)
{
	struct fetch *fetch = &cluster->follower->fetch;
	char key[KEY_ROOM];

	if (retry_call_is_due(cluster, &fetch->listing)) {
		part_key(
			cluster, &(struct checkpoint_ref){.count = fetch->piece.count + 1}, 0, key);
		call_send(cluster, &fetch->listing,
			(struct etcd_call){.kind = ETCD_KEYS,
				.key = fetch->from,
				.end = key,
				.limit = KEYS_PAGE});
	}
	for (unsigned i = 0; i < fetch->count; i++) {
		struct part_read *read = read_at(fetch, i);
		const struct part *part = &read->part;
		const struct checkpoint_ref mark = {
			.count = part->count, .hash = part->hash, .part_size = part->size};

		if (!retry_call_is_due(cluster, &read->retry_call))
			continue;
		part_key(cluster, &mark, part->offset, key);
		call_send(cluster, &read->retry_call,
			(struct etcd_call){.kind = ETCD_GET, .key = key});
	}
}
