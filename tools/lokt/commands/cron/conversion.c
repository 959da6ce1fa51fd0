/* See conversion.h. Lines with equal commands, users and variables are one job, which gets one name and one watch. */
#include "conversion.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/output.h"
#include "base/str.h"
#include "client/mount/mount.h"
#include "client/records.h"
#include "client/view/view.h"
#include "core/base/duration.h"
#include "core/base/spec.h"
#include "cron_account.h"
#include "cron_paths.h"
#include "cron_schedule.h"
#include "crontab.h"
#include "expression.h"
#include "guarded_command.h"
#include "job_name.h"
#include "skip_reason.h"

/* ---- the lines that are converted already ---- */

/* Checks the lines that are converted already, above all that their --overdue-after still fits their schedules. */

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

/* Prints a note for each converted job whose time is too short or far too long. Lines with the same lock name are one job, and
 * their largest time counts. Also warns of a line that has a flag after its command, or that kills its previous run. */
static void watches_review(const struct crontab *crontab)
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

/* ---- the conversion ---- */

/* Matches curl's -f, --fail and --fail-with-body. In a word such as -sSf, only flags without a value can come before the f. */
#define CURL_FAIL "\\s(-[0-46BGIJLNORSZagijklnpqsv]*f|--fail(-with-body)?" AFTER_WORD ")"

/* The result of converting one crontab line. */
struct line_result {
	struct cron_line *line;
	const char *skip_reason;        /* why the line is left unchanged, or NULL */
	struct guarded_command guarded; /* its `name` is set if the line is converted */
	bool renamed;                   /* the job's first choice of name was taken */
};

struct conversion {
	struct crontab *crontab;
	struct line_result *results; /* one for each line */
	struct line_result **chosen; /* the candidates for conversion, sorted by job */
	size_t chosen_count;
	const char *lokt;
	struct hsearch_data names; /* the names that the crontab has so far */
	unsigned attempt; /* for job_name_make(); restarts at 0 for each new command or user */
};

/* Reserves a lock name. Returns false if the crontab already uses it. */
static bool name_claim(struct conversion *conversion, const char *name)
{
	ENTRY *entry;

	hsearch_r((ENTRY){.key = (char *)name}, ENTER, &entry, &conversion->names);
	memory_require(entry);
	return entry->key == name;
}

/* Reserves the lock name of a line that was converted earlier. A commented-out line counts too, since the user may enable it
 * again. */
static void name_note(struct conversion *conversion, const struct cron_line *line)
{
	const char *text = line->kind == CRON_JOB ? line->command : line->head;
	const char *guard = strstr(text, " guard ");
	regmatch_t name;

	if (guard && expression_split("\\w[[:alnum:]_-]{0,31}-[0-9a-f]{6}\\b", guard, &name, 1))
		name_claim(conversion, expression_group(guard, name));
}

/* Orders two lines by their commands, and then by their users. */
static int work_compare(const struct cron_line *a, const struct cron_line *b)
{
	const int order = strcmp(a->command, b->command);

	return order == 0 && a->user ? strcmp(a->user, b->user) : order;
}

static int job_compare(const struct cron_line *a, const struct cron_line *b)
{
	const int order = work_compare(a, b);

	if (order != 0)
		return order;
	return (a->variables.digest > b->variables.digest) -
		(a->variables.digest < b->variables.digest);
}

static int chosen_compare(const void *a, const void *b)
{
	const struct line_result *const *x = a, *const *y = b;

	return job_compare((*x)->line, (*y)->line);
}

/* Returns the job records of the line's mount, which the caller frees. Returns NULL if they cannot be read. */
static struct records *line_records_read(const struct cron_line *line)
{
	struct mount mount;

	if (mount_look(&mount, cron_mount_named(&line->variables)) != 0)
		return NULL;
	return records_read(&mount, NULL);
}

static void lines_choose(struct conversion *conversion)
{
	for (size_t i = 0; i < conversion->crontab->count; i++) {
		struct line_result *result = &conversion->results[i];

		result->line = &conversion->crontab->lines[i];
		name_note(conversion, result->line);
		if (result->line->kind == CRON_OTHER ||
			guarded_command_parse(&(struct guarded_command){0}, result->line->command))
			continue;
		result->skip_reason =
			skip_reason_find_as_user(&(struct cron_candidate){.line = result->line});
		if (!result->skip_reason)
			conversion->chosen[conversion->chosen_count++] = result;
	}
	qsort(conversion->chosen, conversion->chosen_count, sizeof(*conversion->chosen),
		chosen_compare);
}

static struct cron_gaps job_gaps(struct line_result *const *job, size_t count)
{
	struct cron_schedule *schedules = memory_require(calloc(count, sizeof(*schedules)));

	for (size_t i = 0; i < count; i++)
		cron_schedule_parse(&schedules[i], job[i]->line->schedule);
	const struct cron_gaps gaps = cron_gaps_measure(schedules, count);

	free(schedules);
	return gaps;
}

static const char *name_choose(struct conversion *conversion, const struct cron_line *line)
{
	/* If the line names a user, hash that user and the variables, so that the same command in another file of
	 * /etc/cron.d can be another job. Identical entries in two files are still one job, whose --overdue-after fits only
	 * one file's schedule. */
	const uint64_t owner =
		line->user ? job_text_hash(line->user) ^ line->variables.digest : geteuid();
	const char *name;

	do {
		name = job_name_make(line->command, owner, conversion->attempt++);
	} while (!name_claim(conversion, name));
	return name;
}

/* Plans the conversion of one job's lines. A reason to skip any line leaves them all unchanged. Returns false, after a message,
 * if the job would not find its mount. */
static bool job_plan(struct conversion *conversion, struct line_result *const *job, size_t count)
{
	const struct cron_gaps gaps = job_gaps(job, count);
	struct guarded_command guarded = {.lokt = conversion->lokt,
		.time = cron_watch_time(gaps),
		.shared = gaps.shortest <= 1,
		.command = job[0]->line->command};
	const struct mount *mount = cron_mount_find(&job[0]->line->variables);
	const char *skip_reason = NULL;

	if (!mount)
		return false;
	guarded.name = name_choose(conversion, job[0]->line);
	for (size_t i = 0; !skip_reason && i < count; i++)
		skip_reason = skip_reason_find_as_user(
			&(struct cron_candidate){job[i]->line, &guarded, mount});
	for (size_t i = 0; i < count; i++) {
		job[i]->skip_reason = skip_reason;
		job[i]->renamed = !skip_reason && conversion->attempt > 1;
		if (!skip_reason)
			job[i]->guarded = guarded;
	}
	return true;
}

/* Groups the chosen lines into jobs, and plans each job. Returns false, after a message, if a mount is not found. */
static bool jobs_plan(struct conversion *conversion)
{
	struct line_result *const *chosen = conversion->chosen;
	const struct crontab *crontab = conversion->crontab;

	if (conversion->chosen_count == 0)
		return cron_mount_find(&crontab->lines[crontab->count - 1].variables) != NULL;
	for (size_t first = 0, end = 0; first < conversion->chosen_count; first = end) {
		const struct cron_line *line = chosen[first]->line;

		while (end < conversion->chosen_count && job_compare(line, chosen[end]->line) == 0)
			end++;
		if (first > 0 && work_compare(line, chosen[first - 1]->line) != 0)
			conversion->attempt = 0;
		if (!job_plan(conversion, chosen + first, end - first))
			return false;
	}
	return true;
}

/* Returns true if a step of the command runs curl in a way that exits with 0 after an HTTP error. */
static bool curl_hides_errors(const char *command)
{
	char *steps = strdupa(command);

	for (const char *step; (step = strsep(&steps, ";&|"));)
		if (expression_matches(ANY_WORD("curl"), step) &&
			!expression_matches(CURL_FAIL, step))
			return true;
	return false;
}

static void result_say(const struct line_result *result, size_t number)
{
	if (result->skip_reason)
		say("line %zu is unchanged: %s", number, result->skip_reason);
	if (result->guarded.shared)
		say("line %zu may still overlap itself: it has --shared, because some of its runs are only a minute apart" SEE_NOTES,
			number);
	if (result->renamed)
		say("line %zu may overlap another line with the same command, which has its own lock" SEE_JOBS(
			    "Jobs that share a lock"),
			number);
	if (result->guarded.name && expression_matches("(^|[^\\]);", result->guarded.command))
		say("line %zu has a ';', so Lokt sees only its last command's exit code" SEE_NOTES,
			number);
	if (result->guarded.name && curl_hides_errors(result->guarded.command))
		say("line %zu has curl without -f, so an HTTP error such as 500 is recorded as a success; "
		    "add -f" SEE_CRON("curl without -f"),
			number);
}

/* Prints the command that removes the watch of a line that kills its predecessor, if it has one. Earlier releases converted such
 * lines, and a deploy that converts its plain crontab each time would now leave that watch to become overdue. */
static void stale_watch_say(
	struct conversion *conversion, const struct cron_line *line, size_t number)
{
	if (strlen(line->command) > CRON_COMMAND_MAX || !job_kills_predecessor(line->command))
		return;
	conversion->attempt = 0;
	const char *name = name_choose(conversion, line);
	struct records *records = line_records_read(line);
	bool watched = false;

	view_each(job, records, jobs)
		watched |= job->watched && strcmp(job->name, name) == 0;
	view_free(records);
	if (watched)
		say("line %zu still has a watch from an earlier conversion, which would become overdue; "
		    "remove it after you install this crontab:\t%s",
			number, cron_forget_command(name, &line->variables));
}

static void results_say(struct conversion *conversion)
{
	int converted = 0, left = 0;
	bool shared = false;

	for (size_t i = 0; i < conversion->crontab->count; i++) {
		const struct line_result *result = &conversion->results[i];

		result_say(result, i + 1);
		if (result->skip_reason)
			stale_watch_say(conversion, result->line, i + 1);
		converted += result->guarded.name != NULL;
		left += !result->guarded.name && result->line->kind != CRON_OTHER;
		shared |= result->guarded.shared;
	}
	watches_review(conversion->crontab);
	cron_mounts_warn(conversion->crontab);
	say("converted %d line%s, and left %d unchanged%s", converted, str_plural(converted), left,
		str_if(converted > 0,
			". Once you install this crontab, a job is skipped if its previous run is still going%s. Any exit code but 0 is recorded as a failure. While Lokt is not mounted, the converted jobs do not run. A job appears in lokt jobs once cron has started it",
			str_if(shared, ", but a job with --shared may overlap")));
}

static int conversion_run(struct conversion *conversion)
{
	lines_choose(conversion);
	const bool planned = conversion->lokt && jobs_plan(conversion);

	for (size_t i = 0; planned && i < conversion->chosen_count; i++) {
		const struct line_result *result = conversion->chosen[i];

		if (result->guarded.name)
			result->line->command = guarded_command_write(&result->guarded);
	}
	crontab_write(conversion->crontab, stdout);
	const int code = output_end(planned ? CODE_OK : CODE_ERROR);

	if (code == CODE_OK)
		results_say(conversion);
	return code;
}

int crontab_convert(struct crontab *crontab, const char *lokt)
{
	struct conversion conversion = {.crontab = crontab,
		.results = memory_require(calloc(crontab->count, sizeof(*conversion.results))),
		.chosen = memory_require(calloc(crontab->count, sizeof(*conversion.chosen))),
		.lokt = lokt};

	/* A line adds at most two names, and the table must not fill up. */
	if (!hcreate_r(3 * crontab->count, &conversion.names))
		memory_require(NULL);
	const int code = conversion_run(&conversion);

	hdestroy_r(&conversion.names);
	free(conversion.chosen);
	free(conversion.results);
	return code;
}
