/* How a batch is stored in etcd. See replica.h.
 *
 * The version of the log's key counts the batches. Its value is the hash of the last one, and the batch itself is an entry: a
 * key of its own, from the same revision. Under the first rules the value is the batch, since older hosts read only that key.
 *
 * A writer cannot know the revision or the count that its batch will get. So an entry's key begins with the last revision
 * that the writer has heard of, and only etcd's own note of the revision gives the order. */
#include <inttypes.h>
#include <stdio.h>

#include "fs/cluster/replica.h"

#define HASH_SIGN '#' /* no batch begins with it */

void entry_key(const struct cluster *cluster, uint64_t revision, uint64_t hash, char key[KEY_ROOM])
{
	snprintf(key, KEY_ROOM, "lokt/%s/log/%016" PRIx64 ".%016" PRIx64, cluster->config.name,
		revision, hash);
}

/* Returns true if a batch may land under other rules than its sender has seen. It is stored both ways. */
static bool needs_no_session(enum batch_kind kind)
{
	return kind == BATCH_JOIN || kind == BATCH_ASK;
}

void txn_append(const struct cluster *cluster, struct etcd_call *call, enum batch_kind kind,
	struct bytes bytes, struct entry_room *room)
{
	const bool apart = rules_of(cluster->machine)->entries && !needs_no_session(kind);
	struct etcd_compare *compare = call->compares;
	struct etcd_change *change = call->changes;

	while (compare->key)
		compare++;
	while (change->key)
		change++;
	change[0] = (struct etcd_change){
		.key = cluster->log_key, .value = bytes.data, .len = bytes.len};
	if (!apart &&
		!(needs_no_session(kind) && rules_row(cluster->config.settings.rules)->entries))
		return;
	const uint64_t hash = hash_of(bytes);

	entry_key(cluster, (uint64_t)cluster->revision, hash, room->key);
	snprintf(room->hash, sizeof(room->hash), "%c%016" PRIx64, HASH_SIGN, hash);
	change[1] = (struct etcd_change){.key = room->key, .value = bytes.data, .len = bytes.len};
	if (apart)
		change[0] = (struct etcd_change){
			.key = cluster->log_key, .value = room->hash, .len = LOG_HASH_LEN};
	else /* a late copy can land again, and must not replace the entry of the first */
		*compare = (struct etcd_compare){
			.key = room->key, .test = ETCD_VERSION_IS, .version = 0};
}

bool log_has_hash(const struct etcd_reply *reply)
{
	return reply->len == LOG_HASH_LEN && reply->value[0] == HASH_SIGN;
}

struct log_end log_end_of(const struct etcd_reply *reply)
{
	return (struct log_end){(uint64_t)reply->version, reply->changed,
		log_has_hash(reply) ? hash_bits(reply->value + 1)
				    : hash_of((struct bytes){reply->value, reply->len})};
}

bool log_ends_with(struct log_end end, const struct machine *machine)
{
	return end.count == machine->count &&
		(end.count == 0 ||
			(end.revision == machine->revision && end.hash == machine->last));
}

bool batch_is_stored_twice(const struct batch *batch)
{
	return needs_no_session(batch->kind) && rules_row(batch->report.rules)->entries;
}
