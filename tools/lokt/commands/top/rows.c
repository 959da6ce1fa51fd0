/* See rows.h. */
#include "rows.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/str.h"
#include "client/view/view.h"
#include "explain/named.h"

void rows_finish(struct rows *rows)
{
	view_free(rows->status);
	free(rows->all);
	*rows = (struct rows){0};
}

static bool person_passes(const struct party *people, const char *filter)
{
	view_each_in(person, people)
		if (strcasestr(person->by.owner, filter) || strcasestr(person->by.host, filter))
			return true;
	return false;
}

bool name_passes(const char *name, const char *filter)
{
	return strcasestr(name, filter);
}

static bool lock_passes(const struct lock_view *lock, const char *filter)
{
	return !*filter || name_passes(lock->name, filter) ||
		person_passes(lock->holders, filter) || person_passes(lock->waiters, filter);
}

static struct row row_make(const struct lock_view *lock)
{
	struct row row = {.lock = lock, .longest_ms = -1};

	if (row.lock->deleted)
		row.removed = row.lock->holders ? row.lock->holder->token : -1;
	view_each(waiter, lock, waiters)
		row.longest_ms = MAX(row.longest_ms, waiter->waited_ms);
	return row;
}

static int by_name(const void *a, const void *b)
{
	const struct row *left = a, *right = b;
	const int order = strcmp(left->lock->name, right->lock->name);

	return order ? order : (left->removed > right->removed) - (left->removed < right->removed);
}

/* The longest held first. */
static int by_age(const void *a, const void *b)
{
	const int64_t left = ((const struct row *)a)->lock->holder->age_ms;
	const int64_t right = ((const struct row *)b)->lock->holder->age_ms;

	return left == right ? by_name(a, b) : left < right ? 1 : -1;
}

/* The most waited for first. */
static int by_waiters(const void *a, const void *b)
{
	const int left = ((const struct row *)a)->lock->nwaiters;
	const int right = ((const struct row *)b)->lock->nwaiters;

	return left == right ? by_age(a, b) : left < right ? 1 : -1;
}

static void wide_freezes_find(struct rows *rows)
{
	rows->frozen_all = rows->frozen_prefix = NULL;
	view_each(freeze, rows->status, freezes) {
		if (strcmp(freeze->name, "@all") == 0)
			rows->frozen_all = freeze_later(rows->frozen_all, freeze);
		else if (freeze_is_prefix(freeze->name))
			rows->frozen_prefix = freeze_later(rows->frozen_prefix, freeze);
	}
}

bool rows_again(struct rows *rows, const char *filter, enum order order)
{
	static int (*const orders[ORDERS])(const void *, const void *) = {
		by_name, by_age, by_waiters};
	const struct lock_view *locks = rows->status ? rows->status->locks : NULL;
	size_t room = (size_t)view_count(locks);
	struct row *all = realloc(rows->all, (room + 1) * sizeof(*all));

	if (!all)
		return false;
	rows->all = all;
	rows->names = room;
	rows->count = rows->held = rows->waiting = rows->frozen = 0;
	wide_freezes_find(rows);
	view_each_in(lock, locks) {
		struct row row = row_make(lock);

		rows->held += row.lock->nholders > 0 && !named_is_pool(lock); /* its slots count */
		rows->waiting += waiters_once(lock);
		rows->frozen += row.lock->freeze != NULL;
		if (lock_passes(lock, filter))
			all[rows->count++] = row;
	}
	qsort(all, rows->count, sizeof(*all), orders[order]);
	return true;
}

bool rows_set(struct rows *rows, struct mount_view *status, const char *filter, enum order order)
{
	struct mount_view *before = rows->status;

	rows->status = status;
	if (rows_again(rows, filter, order)) {
		view_free(before);
		return true;
	}
	rows->status = before;
	view_free(status);
	return false;
}

const char *row_state(const struct row *row)
{
	const struct lock_view *lock = row->lock;
	const struct party *holder = lock->holder;

	if (row->removed)
		return "removed";
	if (!lock->holders && lock->freeze)
		return "frozen";
	if (!lock->holders)
		return lock->cooldown ? "cooldown" : "waited";
	if (named_is_pool(lock))
		return str("slots %d/%d", named_count(lock).held, named_count(lock).all);
	if (holder->slots > 1)
		return str("slots %" PRId64 "/%" PRId64, lock->used, holder->slots);
	if (holder->shared)
		return str("shared %s%d", MB_CUR_MAX > 1 ? "×" : "x", lock->nholders);
	if (party_has_lease(holder))
		return holder->state == PARTY_LOST_RUN ? "lost" : "lease";
	return holder->group && !*lock->slot_of ? "group" : "held";
}

size_t row_people(const struct row *row)
{
	return row ? (size_t)(row->lock->nholders + row->lock->nwaiters) : 0;
}
