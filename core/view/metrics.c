/* The engine's counters in Prometheus's text format. See metrics.h and view.h. */
#include "metrics.h"

#include <string.h>

#include "core/state/state.h"
#include "jobs.h"
#include "view.h"

/* A shorter hold gets no series, so that passing names do not fill Prometheus. */
#define LONG_HOLD_MS (10 * 60 * 1000)

/* A user gets a series from this share of its limit on, so only a few users have one. */
#define HEAVY_PERCENT 50

/* The limits at which a request fails. Each host counts its own readers and views, and a job's record makes room for the next. */
static const enum limit shown_limits[] = {LIMIT_HOLDS, LIMIT_WAITERS, LIMIT_LEASES, LIMIT_FREEZES,
	LIMIT_NAMES, LIMIT_FILES, LIMIT_SPACE, LIMITS};

static bool ends_with(const char *name, const char *end)
{
	const char *last = strrchr(name, '_');

	return last && strcmp(last, end) == 0;
}

void metric_begin(struct text *text, const char *name, const char *help)
{
	text_printf(text, "# HELP lokt_%s ", name);
	text_put(text, help);
	text_printf(text, "\n# TYPE lokt_%s %s\n", name,
		ends_with(name, "_total") ? "counter" : "gauge");
}

/* Ends a series. If it is in `seconds`, `value` is in milliseconds. */
static void value_write(struct text *text, uint64_t value, bool seconds)
{
	text_u64(text, seconds ? value / 1000 : value);
	if (seconds)
		text_printf(text, ".%03u", (unsigned)(value % 1000));
	text_put(text, "\n");
}

void metric_sample(struct text *text, const char *name, const char *labels, uint64_t value)
{
	text_printf(text, "lokt_%s", name);
	text_put(text, labels);
	text_put(text, " ");
	value_write(text, value, ends_with(name, "_seconds"));
}

void metric_write(struct text *text, const char *name, const char *help, uint64_t value)
{
	metric_begin(text, name, help);
	metric_sample(text, name, "", value);
}

static void denials_write(const struct counters *counters, struct text *text)
{
	metric_begin(text, "denials_total", "Requests denied, by reason." OF_CLUSTER);
	for (enum reason reason = REASON_HELD; reason < REASONS; reason++) {
		if (reason > REASON_CANCELLED && reason < REASON_SUPERSEDED) /* it ends a hold */
			continue;
		text_printf(text, "lokt_denials_total{reason=\"%s\"} ", reason_word(reason));
		text_u64(text, counters->denials[reason]);
		text_put(text, "\n");
	}
}

static void counters_write(const struct counters *counters, struct text *text)
{
	metric_write(text, "grants_total", "Holds granted." OF_CLUSTER, counters->grants);
	metric_write(text, "releases_total", "Holds released by their holder." OF_CLUSTER,
		counters->releases);
	metric_write(text, "renewals_total", "TTLs renewed." OF_CLUSTER, counters->renewals);
	metric_write(
		text, "expired_total", "Holds whose TTL passed." OF_CLUSTER, counters->expired);
	metric_write(text, "pruned_total", "Holds whose holder ended without closing." OF_CLUSTER,
		counters->pruned);
	metric_write(text, "broken_total", "Holds broken by force." OF_CLUSTER, counters->broken);
	metric_write(text, "freezes_total", "Freezes set or moved." OF_CLUSTER, counters->freezes);
	metric_write(text, "jobs_failed_total",
		"Holds that ended with a signal, or with an exit code other than 0." OF_CLUSTER,
		counters->failed);
	denials_write(counters, text);
}

/* Returns the longest hold or wait among these claims, in milliseconds. */
static uint64_t oldest_ms(
	const struct view *view, const struct tree *claims, enum claim_state state)
{
	uint64_t most = 0;

	for (struct tree_node *n = tree_first(claims); n; n = tree_next(n)) {
		const struct claim *claim = container_of(n, struct claim, index);

		if (claim->state == state && claim_age_ms(claim, &view->now) > most)
			most = claim_age_ms(claim, &view->now);
	}
	return most;
}

static void ages_write(const struct view *view, struct text *text)
{
	const struct engine *engine = view->engine;
	const uint64_t waiting_ms = oldest_ms(view, &engine->claims, CLAIM_WAITING),
		       paused_ms = oldest_ms(view, &engine->paused, CLAIM_PAUSED);

	metric_write(text, "oldest_hold_seconds",
		"Age of the oldest hold or lease; 0 without any." OF_CLUSTER,
		oldest_ms(view, &engine->claims, CLAIM_HELD));
	metric_write(text, "oldest_wait_seconds",
		"Longest wait of a current waiter; 0 without any." OF_CLUSTER,
		waiting_ms > paused_ms ? waiting_ms : paused_ms);
}

/* A path may have any byte, and one invalid label would fail the whole scrape. So other bytes are encoded as in a URL. */
static void long_hold_write(struct text *text, const char *name, uint64_t age_ms)
{
	text_put(text, "lokt_long_hold_seconds{name=\"");
	for (const char *c = name; *c; c++) {
		if (*c < ' ' || *c > '~' || strchr("\"\\%", *c))
			text_printf(text, "%%%02X", (unsigned char)*c);
		else
			text_add(text, c, 1);
	}
	text_put(text, "\"} ");
	value_write(text, age_ms, true);
}

/* Writes one series for each name. A removed file's lock keeps its name, and such namesakes are neighbours in the tree. */
static void long_holds_write(const struct view *view, struct text *text)
{
	uint64_t most = 0;

	metric_begin(text, "long_hold_seconds",
		"Age of a name's oldest hold or lease, from 10 minutes on." OF_CLUSTER);
	for (struct tree_node *n = tree_first(&view->engine->locks); n;) {
		const struct lock *lock = container_of(n, struct lock, by_name);

		list_each(item, following, &lock->holders) {
			const struct claim *claim =
				link_claim(container_of(item, struct link, place));

			if (claim_age_ms(claim, &view->now) > most)
				most = claim_age_ms(claim, &view->now);
		}
		n = tree_next(n);
		if (n && strcmp(container_of(n, struct lock, by_name)->name, lock->name) == 0)
			continue;
		if (most >= LONG_HOLD_MS)
			long_hold_write(text, lock->name, most);
		most = 0;
	}
}

static uint64_t percent_of(uint64_t used, uint32_t most)
{
	return used < most ? 100 * used / most : 100;
}

static void total_limits_write(const struct engine *engine, uint64_t freezes, struct text *text)
{
	metric_begin(
		text, "limit_used_percent", "Use of a limit by all users together." OF_CLUSTER);
	for (const enum limit *limit = shown_limits; *limit != LIMITS; limit++) {
		const struct room room = change_room(engine, 0, *limit);
		const uint64_t used = *limit == LIMIT_FREEZES ? freezes : room.total - room.free;

		text_printf(text, "lokt_limit_used_percent{limit=\"%s\"} ", limit_name(*limit));
		value_write(text, percent_of(used, room.total), false);
	}
}

/* A user's freezes are not counted, see freeze.c. */
static void user_limits_write(const struct engine *engine, struct text *text)
{
	metric_begin(text, "user_limit_used_percent",
		"Use of a limit by one user, from 50 on." OF_CLUSTER);
	for (struct tree_node *n = tree_first(&engine->users); n; n = tree_next(n)) {
		const uint32_t uid = container_of(n, struct user, by_uid)->uid;

		for (const enum limit *limit = shown_limits; *limit != LIMITS; limit++) {
			const uint32_t most = engine->settings.limits.user[*limit];
			const uint64_t percent =
				percent_of(most - change_room(engine, uid, *limit).share, most);

			if (percent < HEAVY_PERCENT)
				continue;
			text_printf(text, "lokt_user_limit_used_percent{limit=\"%s\",uid=\"%u\"} ",
				limit_name(*limit), uid);
			value_write(text, percent, false);
		}
	}
}

void view_metrics(const struct view *view, struct text *text)
{
	const struct totals totals = engine_totals(view->engine);

	metric_write(text, "names",
		"Names that are held, waited for, frozen or in a cooldown." OF_CLUSTER,
		totals.names);
	metric_write(text, "holders", "Holds, with leases." OF_CLUSTER, totals.holders);
	metric_write(text, "leases", "Leases." OF_CLUSTER, totals.leases);
	metric_write(text, "waiters", "Waiters." OF_CLUSTER, totals.waiters);
	metric_write(text, "freezes", "Freezes." OF_CLUSTER, totals.freezes);
	total_limits_write(view->engine, totals.freezes, text);
	user_limits_write(view->engine, text);
	ages_write(view, text);
	long_holds_write(view, text);
	view_job_metrics(view, text);
	counters_write(engine_counters(view->engine), text);
}
