/* See store.h. */
#include "store.h"

#include <stdlib.h>

#include "judge.h"

#define REQUEST_MAX (3 << 19) /* etcd's limit, in bytes */

struct store store = {.revision = 1, .quota = 1 << 30};

struct key {
	struct tree_node by_name;
	struct text puts; /* of struct put */
	char name[];
};

static int key_compare(const void *name, const struct tree_node *node)
{
	return strcmp(name, container_of(node, const struct key, by_name)->name);
}

static struct tree keys = {.compare = key_compare};

#define keys_each(each, from, end)                                                                 \
	for (struct key *each = (struct key *)tree_from(&keys, from);                              \
		each && strcmp(each->name, end) < 0;                                               \
		each = (struct key *)tree_next(&each->by_name))

static struct key *key_get(const char *name)
{
	struct key *key = (struct key *)tree_find(&keys, name);

	if (!key) {
		key = calloc(1, sizeof(*key) + strlen(name) + 1);
		tree_insert(&keys, strcpy(key->name, name), &key->by_name);
	}
	return key;
}

static size_t puts_until(const struct key *key, int64_t revision)
{
	size_t count = ARRAY_COUNT(&key->puts, struct put);

	while (count && ARRAY_AT(&key->puts, struct put, count - 1)->revision > revision)
		count--;
	return count;
}

static struct etcd_reply key_read(const struct key *key, int64_t revision)
{
	const size_t count = puts_until(key, revision);
	const struct put *put = count ? ARRAY_AT(&key->puts, struct put, count - 1) : NULL;

	if (!put || !put->version)
		return (struct etcd_reply){0};
	return (struct etcd_reply){.version = put->version,
		.changed = put->revision,
		.value = put->value,
		.len = put->len};
}

struct etcd_reply store_get(const char *key)
{
	return key_read(key_get(key), store.revision);
}

const struct put *store_change(const char *name, int64_t revision)
{
	const struct key *key = key_get(name);
	const size_t at = puts_until(key, revision - 1);

	return at < ARRAY_COUNT(&key->puts, struct put) ? ARRAY_AT(&key->puts, struct put, at)
							: NULL;
}

static void key_change(struct key *key, const struct etcd_change *change)
{
	const int64_t version = key_read(key, store.revision).version;
	struct put put = {.revision = store.revision};

	if (change->value)
		put = (struct put){store.revision, version + 1,
			memcpy(malloc(change->len), change->value, change->len), change->len};
	store.used += put.len;
	if (version || put.version)
		ARRAY_ADD(&key->puts, put);
	if (strcmp(key->name, LOG_KEY) == 0)
		judge_commit(&put);
}

static bool compare_holds(const struct etcd_compare *compare)
{
	const struct etcd_reply now = store_get(compare->key);

	if (compare->test == ETCD_VALUE_IS)
		return now.version && now.len == strlen(compare->value) &&
			memcmp(now.value, compare->value, now.len) == 0;
	return compare->test == ETCD_VERSION_IS ? now.version == compare->version
						: now.version > compare->version;
}

static struct etcd_reply txn_apply(const struct etcd_call *call)
{
	size_t size = 0;

	for (int i = 0; i < ETCD_TERMS && call->changes[i].key; i++)
		size += call->changes[i].len;
	must(size < REQUEST_MAX, "a transaction of %zu bytes is too large for etcd", size);
	if (store.used + store.ballast + size > store.quota)
		return (struct etcd_reply){.result = ETCD_FULL, .why = "etcd is full"};
	for (int i = 0; i < ETCD_TERMS && call->compares[i].key; i++)
		if (!compare_holds(&call->compares[i]))
			return (struct etcd_reply){0};
	store.revision++;
	for (int i = 0; i < ETCD_TERMS && call->changes[i].key; i++) {
		const struct etcd_change *change = &call->changes[i];

		if (!change->end)
			key_change(key_get(change->key), change);
		else
			keys_each(key, change->key, change->end) key_change(key, change);
	}
	return (struct etcd_reply){.succeeded = true};
}

static struct etcd_reply least_find(const struct etcd_call *call)
{
	struct etcd_reply least = {0};

	keys_each(key, call->key, call->end)
	{
		const struct etcd_reply next = key_read(key, store.revision);

		if (next.version &&
			(!least.version ||
				memcmp(next.value, least.value,
					next.len < least.len ? next.len : least.len) < 0))
			least = next;
	}
	return least;
}

/* The old versions stay in memory, for a restore, but no longer count. */
static void compact(int64_t revision)
{
	tell("etcd has its history from revision %lld on", (long long)revision);
	store.compacted = revision;
	store.used = 0;
	keys_each(key, "", "~")
	{
		store.used += key_read(key, revision).len;
		for (size_t i = puts_until(key, revision); i < ARRAY_COUNT(&key->puts, struct put);
			i++)
			store.used += ARRAY_AT(&key->puts, struct put, i)->len;
	}
}

struct etcd_reply store_apply(const struct etcd_call *call)
{
	const int64_t revision = call->revision ? call->revision : store.revision;
	struct etcd_reply reply = {0};

	if (revision < store.compacted + (call->kind == ETCD_COMPACT) || revision > store.revision)
		reply = (struct etcd_reply){.result = ETCD_COMPACTED, .why = "no such revision"};
	else if (call->kind == ETCD_TXN)
		reply = txn_apply(call);
	else if (call->kind == ETCD_GET)
		reply = key_read(key_get(call->key), revision);
	else if (call->kind == ETCD_LEAST)
		reply = least_find(call);
	else if (call->kind == ETCD_COMPACT)
		compact(revision);
	else
		reply.used = store.used + store.ballast;
	reply.revision = store.revision;
	return reply;
}

void store_compact_all(void)
{
	compact(++store.revision);
}

void store_restore(struct backup backup)
{
	tell("etcd is restored to revision %lld", (long long)backup.revision);
	keys_each(key, "", "~") key->puts.len =
		puts_until(key, backup.revision) * sizeof(struct put);
	store.revision = backup.revision;
	store.restores++;
	world.tally->restores++;
	compact(backup.compacted);
	judge_restore();
}
