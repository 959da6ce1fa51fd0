/* lokt stats --by-user: sums the time for which each user has held the slots of one lock. See report.h. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "base/output.h"
#include "base/prose.h"
#include "base/str.h"
#include "base/table.h"
#include "base/user.h"
#include "client/view/view.h"
#include "core/base/array.h"
#include "report.h"

static constexpr double HOUR_MS = 3'600'000;

/* What one user has held within the period. */
struct share {
	int64_t uid;
	uint64_t holds, slot_ms;
};

struct usage {
	const struct stats_query *query;
	bool named;       /* the lock is a pool with named slots */
	int64_t slots;    /* its declared size, or 0 */
	uint64_t slot_ms; /* of all users */
	ARRAY(struct share) users;
};

/* Returns when the period begins. The time before the log's first line is unknown, and so does not count as idle. */
static int64_t period_begin_ms(const struct stats_query *query)
{
	const int64_t first_ms = query->coverage.first_ms;

	return first_ms ? MAX(query->since_ms, first_ms) : query->now_ms;
}

static uint32_t slots_count(const struct usage *usage, const char *name, const struct run *run)
{
	char each[NAME_MAX_LEN + 1];
	uint32_t count = 0;

	for (const char *names = run->names; usage->named && names_next(&names, each);)
		count += name_is_slot(each, name);
	return count ? count : take_count(run->take);
}

/* Returns a user's entry, which may be new, or NULL if there is no memory. */
static struct share *share_get(struct usage *usage, int64_t uid)
{
	array_each(share, &usage->users)
		if (share->uid == uid)
			return share;
	array_add(&usage->users, (struct share){.uid = uid});
	return usage->users.failed ? nullptr : &usage->users.at[usage->users.count - 1];
}

static void run_see(const char *name, const struct run *run, void *data)
{
	struct usage *usage = data;
	const bool is_hold = (run->state < RUN_ENDS || run->state == RUN_HELD) && !run->returned;
	const int64_t ms = run_end_ms(run) - MAX(run->at_ms, period_begin_ms(usage->query));
	struct share *share = is_hold && ms >= 0 ? share_get(usage, run->uid) : nullptr;

	if (!share)
		return;
	const uint64_t slot_ms = (uint64_t)ms * slots_count(usage, name, run);

	share->holds++;
	share->slot_ms += slot_ms;
	usage->slot_ms += slot_ms;
}

static int share_compare(const void *left, const void *right)
{
	const struct share *a = left, *b = right;

	if (a->slot_ms != b->slot_ms)
		return a->slot_ms > b->slot_ms ? -1 : 1;
	return (a->uid > b->uid) - (a->uid < b->uid);
}

static double share_percent(const struct usage *usage, const struct share *share)
{
	return 100 * (double)share->slot_ms / (double)MAX(usage->slot_ms, 1);
}

static double busy_percent(const struct usage *usage)
{
	const int64_t period_ms = usage->query->now_ms - period_begin_ms(usage->query);

	return 100 * (double)usage->slot_ms / (double)usage->slots / (double)MAX(period_ms, 1);
}

static void table_show(const struct usage *usage)
{
	static const struct column columns[] = {{.head = "USER"}, {.head = "HOLDS", .right = true},
		{.head = "SLOT-HOURS", .right = true}, {.head = "SHARE", .right = true}};
	char user[USER_TEXT];
	struct table table;

	table_init(&table, columns, sizeof(columns) / sizeof(*columns));
	array_each(share, &usage->users) {
		user_spell(user, share->uid);
		table_row(&table);
		table_cell(&table, 0, user, BOLD);
		table_number(&table, 1, (int64_t)share->holds);
		table_cell(&table, 2, str("%.2f", (double)share->slot_ms / HOUR_MS), nullptr);
		table_cell(&table, 3, str("%.0f%%", share_percent(usage, share)), nullptr);
	}
	table_print(&table, output_colour(stdout));
	table_finish(&table);
}

static void words_print(const struct usage *usage)
{
	const char *name = usage->query->target.name;

	if (usage->users.count)
		table_show(usage);
	else
		prose("Nobody has held %s in this period.\n", name);
	putchar('\n');
	if (usage->slots)
		prose("%s was %.0f%% busy, going by the %" PRId64 " slot%s that it has now.\n",
			name, busy_percent(usage), usage->slots, str_plural(usage->slots));
}

/* Returns false if there is no memory. */
static bool json_print(const struct usage *usage)
{
	struct text text = {};

	text_put(&text, "{\"version\":1");
	text_key_string(&text, "name", usage->query->target.name);
	text_key_time(&text, "since", period_begin_ms(usage->query));
	text_key_time(&text, "now", usage->query->now_ms);
	if (usage->slots)
		text_printf(&text, ",\"slots\":%" PRId64 ",\"busy_percent\":%.1f", usage->slots,
			busy_percent(usage));
	else
		text_put(&text, ",\"slots\":null,\"busy_percent\":null");
	text_put(&text, ",\"users\":[");
	array_each(share, &usage->users) {
		text_element(&text);
		text_printf(&text,
			"{\"uid\":%" PRId64 ",\"holds\":%" PRIu64 ",\"slot_ms\":%" PRIu64
			",\"share_percent\":%.1f}",
			share->uid, share->holds, share->slot_ms, share_percent(usage, share));
	}
	text_put(&text, "]}\n");
	return report_print(&text);
}

/* Notes the lock's present size. Returns 0 or an errno. */
static int size_read(struct usage *usage)
{
	const struct target *target = &usage->query->target;
	struct lock_view *status = lock_status_read(&target->mount, target->name);

	if (!status)
		return errno;
	usage->named = status->is_pool;
	if (*status->slot_of)
		usage->slots = 1;
	else if (status->declared)
		usage->slots =
			status->is_pool ? view_count(status->slots) : status->declared->slots;
	view_free(status);
	return 0;
}

int usage_print(struct stats_query *query, bool json)
{
	struct usage usage = {.query = query};
	int err = size_read(&usage);

	if (err)
		return err;
	query->see = run_see;
	query->data = &usage;
	if ((err = stats_query_run(query)) == 0 && usage.users.failed)
		err = ENOMEM;
	if (usage.users.count)
		qsort(usage.users.at, usage.users.count, sizeof(*usage.users.at), share_compare);
	if (err == 0 && !json)
		words_print(&usage);
	else if (err == 0 && !json_print(&usage))
		err = ENOMEM;
	query->data = nullptr;
	tally_finish(&query->tally);
	array_finish(&usage.users);
	return err;
}
