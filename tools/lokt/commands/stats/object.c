/* Prints the output of `lokt stats --json`. See report.h. */
#include <stdio.h>

#include "core/base/outcome.h"
#include "core/base/text.h"
#include "report.h"

static void string_write(struct text *text, const char *key, const char *value)
{
	if (*value)
		text_key_string(text, key, value);
}

static void duration_write(struct text *text, const char *key, int64_t ms)
{
	if (ms >= 0)
		text_key_u64(text, key, (uint64_t)ms);
}

static void object_begin(struct text *text, const char *key)
{
	text_key(text, key);
	text_put(text, "{");
}

static void group_write(struct text *text, const struct run *run)
{
	char names[sizeof(run->names)], *rest = strcpy(names, run->names);

	text_key(text, "names");
	text_put(text, "[");
	for (const char *name; (name = strsep(&rest, "+"));) {
		text_element(text);
		text_string(text, name);
	}
	text_put(text, "]");
}

void run_write(struct text *text, const struct run *run)
{
	text_put(text, "{");
	text_key_string(text, "state", run_state_word(run->state));
	text_key_time(text, "ts", run->at_ms);
	if (run->token)
		text_key_u64(text, "token", run->token);
	string_write(text, "owner", run->owner);
	if (run->token && run->uid >= 0) /* a series of refusals can have several users */
		text_key_u64(text, "uid", (uint64_t)run->uid);
	if (run->pid)
		text_key_u64(text, "pid", run->pid);
	string_write(text, "host", run->host);
	string_write(text, "name", run_is_freeze(run) ? run->names : "");
	if (run->group)
		group_write(text, run);
	if (run->shared)
		text_put(text, ",\"shared\":true");
	if (run->lost)
		text_put(text, ",\"lost\":true");
	if (run->take > 1)
		text_key_u64(text, "take", run->take);
	duration_write(text, "waited_ms", run->waited_ms);
	if (run->state == RUN_REFUSED) {
		text_key_u64(text, "count", run->count);
		text_key_time(text, "last_ts", run_end_ms(run));
	} else {
		duration_write(text, "held_ms", run->held_ms);
	}
	if (run->outcome != OUTCOME_NONE)
		text_key_u64(text, outcome_word(run->outcome), outcome_number(run->outcome));
	string_write(text, "reason", run_is_freeze(run) ? run->detail : run->reason);
	text_put(text, "}");
}

static void histogram_write(struct text *text, const char *key, const struct histogram *histogram)
{
	object_begin(text, key);
	text_key_u64(text, "count", histogram->count);
	text_key_u64(text, "total_ms", histogram->total_ms);
	if (histogram->count) {
		text_key_u64(text, "median_ms", histogram_percentile(histogram, 50));
		text_key_u64(text, "p95_ms", histogram_percentile(histogram, 95));
		text_key_u64(text, "max_ms", histogram_percentile(histogram, 100));
	}
	text_key_u64(text, "open", histogram->open);
	if (histogram->open)
		text_key_u64(text, "oldest_ms", histogram->oldest_ms);
	text_put(text, "}");
}

static void row_write(struct text *text, const char *name, const struct figures *figures)
{
	text_put(text, "{");
	string_write(text, "name", name);
	text_key_u64(text, "grants", figures->grants);
	text_key_u64(text, "refusals", figures->refusals);
	text_key_u64(text, "failures", figures->failed - figures->lost);
	text_key_u64(text, "failed", figures->failed);
	object_begin(text, "refused");
	for (size_t i = 0; i < TALLY_REASONS; i++)
		text_key_u64(text, tally_reasons[i], figures->refused[i]);
	text_put(text, "}");
	object_begin(text, "ended");
	for (enum run_state state = 0; state < RUN_ENDS; state++)
		text_key_u64(text, run_state_word(state), figures->ended[state]);
	text_put(text, "}");
	histogram_write(text, "wait", &figures->wait);
	histogram_write(text, "all_waits", &figures->all_waits);
	histogram_write(text, "hold", &figures->hold);
	if (figures->last.token) {
		text_key(text, "last");
		run_write(text, &figures->last);
	}
	text_put(text, "}");
}

static void rows_write(struct text *text, const struct tally *tally)
{
	text_key(text, "names");
	text_put(text, "[");
	for (size_t i = 0; i < tally->count; i++) {
		text_element(text);
		row_write(text, tally->rows[i]->name, &tally->rows[i]->figures);
	}
	text_put(text, "]");
	if (tally->overflowed) {
		text_key(text, "others");
		row_write(text, "", &tally->others);
	}
}

static void coverage_write(struct text *text, const struct coverage *coverage)
{
	object_begin(text, "history");
	if (coverage->first_seq) {
		text_key_time(text, "first_ts", coverage->first_ms);
		text_key_u64(text, "first_seq", coverage->first_seq);
		text_key_u64(text, "last_seq", coverage->last_seq);
		text_key_time(text, "complete_since", coverage->complete_ms);
	}
	text_key_u64(text, "gaps", coverage->gaps);
	text_put(text, "}");
}

static void recent_runs_write(struct text *text, const struct recent_runs *recent)
{
	text_key(text, "timeline");
	text_put(text, "[");
	for (size_t i = 0; i < recent->count; i++) {
		text_element(text);
		run_write(text, &recent->shown[i]->run);
	}
	text_put(text, "]");
	text_key_u64(text, "omitted", recent->omitted);
}

/* Appends who waited, from when and for how long. */
static void wait_write(struct text *text, const struct run *run)
{
	text_put(text, "{");
	text_key_time(text, "since", run->at_ms - run->waited_ms);
	duration_write(text, "waited_ms", run->waited_ms);
	string_write(text, "owner", run->owner);
	text_key_u64(text, "uid", (uint64_t)run->uid);
	string_write(text, "host", run->host);
	string_write(text, "reason", run->reason);
	text_put(text, "}");
}

bool report_print(struct text *text)
{
	const bool whole = !text->failed;

	if (whole)
		fwrite(text->data, 1, text->len, stdout);
	text_finish(text);
	return whole;
}

bool object_print(const struct stats_query *query)
{
	struct text text = {0};

	text_put(&text, "{");
	text_key_time(&text, "now", query->now_ms);
	if (query->since_ms > 0)
		text_key_time(&text, "since", query->since_ms);
	coverage_write(&text, &query->coverage);
	rows_write(&text, &query->tally);
	if (*query->target.name)
		recent_runs_write(&text, &query->recent);
	if (query->longest_wait.waited_ms > 0) {
		text_key(&text, "longest_wait");
		wait_write(&text, &query->longest_wait);
	}
	text_put(&text, "}\n");
	return report_print(&text);
}
