/* See rows.h. */
#include "rows.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/str.h"
#include "client/freeze.h"
#include "client/cluster.h"
#include "base/json.h"
#include "explain/named.h"

void rows_finish(struct rows *rows)
{
	cJSON_Delete(rows->status);
	free(rows->all);
	*rows = (struct rows){0};
}

static const cJSON *list(const cJSON *object, const char *key)
{
	return cJSON_GetObjectItemCaseSensitive(object, key);
}

static bool person_passes(const cJSON *people, const char *filter)
{
	json_each_in(person, people)
		if (strcasestr(json_text(person, "owner"), filter) ||
			(host_of(person) && strcasestr(host_of(person), filter)))
			return true;
	return false;
}

bool name_passes(const char *name, const char *filter)
{
	return strcasestr(name, filter);
}

static bool lock_passes(const cJSON *lock, const char *filter)
{
	return !*filter || name_passes(json_text(lock, "name"), filter) ||
		person_passes(list(lock, "holders"), filter) ||
		person_passes(list(lock, "waiters"), filter);
}

static struct row row_make(const cJSON *lock)
{
	struct row row = {.lock = lock_of(lock), .longest_ms = -1};

	if (row.lock.removed)
		row.removed = row.lock.holder.json ? row.lock.holder.token : -1;
	json_each(waiter, lock, "waiters")
		row.longest_ms = MAX(row.longest_ms, json_int(waiter, "waited_ms", 0));
	return row;
}

static int by_name(const void *a, const void *b)
{
	const struct row *left = a, *right = b;
	const int order = strcmp(left->lock.name, right->lock.name);

	return order ? order : (left->removed > right->removed) - (left->removed < right->removed);
}

/* The longest held first. */
static int by_age(const void *a, const void *b)
{
	const int64_t left = ((const struct row *)a)->lock.holder.age_ms;
	const int64_t right = ((const struct row *)b)->lock.holder.age_ms;

	return left == right ? by_name(a, b) : left < right ? 1 : -1;
}

/* The most waited for first. */
static int by_waiters(const void *a, const void *b)
{
	const int left = ((const struct row *)a)->lock.waiters;
	const int right = ((const struct row *)b)->lock.waiters;

	return left == right ? by_age(a, b) : left < right ? 1 : -1;
}

static void wide_freezes_find(struct rows *rows)
{
	rows->frozen_all = rows->frozen_prefix = NULL;
	freezes_each(freeze, rows->status) {
		if (json_is(freeze, "name", "@all"))
			rows->frozen_all = freeze_later(rows->frozen_all, freeze);
		else if (freeze_is_prefix(json_text(freeze, "name")))
			rows->frozen_prefix = freeze_later(rows->frozen_prefix, freeze);
	}
}

bool rows_again(struct rows *rows, const char *filter, enum order order)
{
	static int (*const orders[ORDERS])(const void *, const void *) = {
		by_name, by_age, by_waiters};
	const cJSON *locks = list(rows->status, "locks");
	size_t room = (size_t)cJSON_GetArraySize(locks);
	struct row *all = realloc(rows->all, (room + 1) * sizeof(*all));

	if (!all)
		return false;
	rows->all = all;
	rows->names = room;
	rows->count = rows->held = rows->waiting = rows->frozen = 0;
	wide_freezes_find(rows);
	json_each_in(lock, locks) {
		struct row row = row_make(lock);

		rows->held += row.lock.holders > 0 && !named_is_pool(lock); /* its slots count */
		rows->waiting += waiters_once(lock);
		rows->frozen += row.lock.freeze.json != NULL;
		if (lock_passes(lock, filter))
			all[rows->count++] = row;
	}
	qsort(all, rows->count, sizeof(*all), orders[order]);
	return true;
}

bool rows_set(struct rows *rows, cJSON *status, const char *filter, enum order order)
{
	cJSON *before = rows->status;

	rows->status = status;
	if (rows_again(rows, filter, order)) {
		cJSON_Delete(before);
		return true;
	}
	rows->status = before;
	cJSON_Delete(status);
	return false;
}

const char *row_state(const struct row *row)
{
	const struct lock_view *lock = &row->lock;
	const struct party *holder = &lock->holder;

	if (row->removed)
		return "removed";
	if (!holder->json && lock->freeze.json)
		return "frozen";
	if (!holder->json)
		return lock->cooldown ? "cooldown" : "waited";
	if (named_is_pool(lock->json))
		return str(
			"slots %d/%d", named_count(lock->json).held, named_count(lock->json).all);
	if (holder->slots > 1)
		return str("slots %" PRId64 "/%" PRId64, lock->used, holder->slots);
	if (holder->shared)
		return str("shared %s%d", MB_CUR_MAX > 1 ? "×" : "x", lock->holders);
	if (holder->lease)
		return holder->run_lost ? "lost" : "lease";
	return list(holder->json, "names") && !list(lock->json, "slot_of") ? "group" : "held";
}

size_t row_people(const struct row *row)
{
	return row ? (size_t)(row->lock.holders + row->lock.waiters) : 0;
}
