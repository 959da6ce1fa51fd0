/* See watch_review.h. */
#include "watch_review.h"

#include <stdlib.h>
#include <string.h>

#include "base/output.h"
#include "base/str.h"
#include "core/base/duration.h"
#include "core/base/spec.h"
#include "cron_paths.h"
#include "cron_schedule.h"
#include "crontab.h"
#include "guarded_command.h"
#include "job_name.h"
#include "skip_reason.h"

#define MINUTE_MS 60000ULL

struct watched_line {
	size_t number; /* from 1 */
	const char *name, *schedule;
	uint64_t time_ms; /* its --overdue-after; 0 if that is missing or unreadable */
};

static uint64_t time_parse(const char *text)
{
	uint64_t ms = 0;

	duration_parse_watch(text, strlen(text), OVERDUE_MAX_MS, &ms);
	return ms;
}

/* Orders lines by lock name for qsort(3). Within a name, the largest --overdue-after comes first. */
static int watched_compare(const void *a, const void *b)
{
	const struct watched_line *x = a, *y = b;
	const int order = strcmp(x->name, y->name);

	if (order != 0)
		return order;
	return (x->time_ms < y->time_ms) - (x->time_ms > y->time_ms);
}

/* Measures the gaps between the runs of a job that consists of `count` crontab lines. Returns zeros if one of their
 * schedules cannot be parsed. */
static struct cron_gaps watched_gaps(const struct watched_line *job, size_t count)
{
	struct cron_schedule *schedules = memory_require(calloc(count, sizeof(*schedules)));
	struct cron_gaps gaps = {0};
	size_t read = 0;

	while (read < count && cron_schedule_parse(&schedules[read], job[read].schedule))
		read++;
	if (read == count)
		gaps = cron_gaps_measure(schedules, count);
	free(schedules);
	return gaps;
}

static void job_review(const struct watched_line *job, size_t count)
{
	const struct cron_gaps gaps = watched_gaps(job, count);
	const char *fitting = cron_watch_time(gaps);

	if (gaps.longest == 0 || job->time_ms == 0)
		return;
	if (job->time_ms <= (uint64_t)gaps.longest * MINUTE_MS)
		say("line %zu can become overdue between two scheduled runs: "
		    "its schedule needs --overdue-after %s" SEE_CRON("A WHOLE CRONTAB"),
			job->number, fitting);
	else if (job->time_ms > 4 * time_parse(fitting))
		say("line %zu would take too long to become overdue: "
		    "its schedule needs only --overdue-after %s" SEE_CRON("A WHOLE CRONTAB"),
			job->number, fitting);
}

/* Warns if a converted line cannot work as it stands. With --shared a hung run blocks no later one. */
static void line_review(
	const struct cron_line *line, const struct guarded_command *guarded, size_t number)
{
	if (guarded->flag_is_late)
		say("line %zu has a flag after its quoted command, where guard does not take it; "
		    "move it directly after --close",
			number);
	if (!guarded->shared && job_kills_predecessor(guarded->command))
		say("line %zu begins by killing its previous run, which guard prevents while that run hangs; "
		    "put its original command back, install the crontab, and then remove its watch:\t%s",
			number, cron_forget_command(guarded->name, &line->variables));
}

void watches_review(const struct crontab *crontab)
{
	struct watched_line *lines = memory_require(calloc(crontab->count, sizeof(*lines)));
	struct guarded_command guarded;
	size_t count = 0;

	for (size_t i = 0; i < crontab->count; i++) {
		if (!guarded_command_parse(&guarded, crontab->lines[i].command))
			continue;
		line_review(&crontab->lines[i], &guarded, i + 1);
		lines[count++] = (struct watched_line){.number = i + 1,
			.name = guarded.name,
			.schedule = crontab->lines[i].schedule,
			.time_ms = time_parse(guarded.time)};
	}
	qsort(lines, count, sizeof(*lines), watched_compare);
	for (size_t first = 0, end = 0; first < count; first = end) {
		while (end < count && strcmp(lines[first].name, lines[end].name) == 0)
			end++;
		job_review(lines + first, end - first);
	}
	free(lines);
}
