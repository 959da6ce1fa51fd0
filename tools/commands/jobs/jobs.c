/* lokt jobs: shows whether the jobs are healthy. This file parses the command line, selects the rows to show, and decides
 * the exit code. */
#include "base/commands.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/args.h"
#include "base/json.h"
#include "base/moment.h"
#include "base/output.h"
#include "base/prose.h"
#include "base/user.h"
#include "change.h"
#include "client/boot.h"
#include "client/freeze.h"
#include "client/name.h"
#include "client/records.h"
#include "commands/since.h"
#include "core/base/spec.h"
#include "explain/frozen.h"
#include "explain/near.h"
#include "page/page.h"
#include "print.h"

struct question {
	const char *where, *user;
	struct job_change change;
	bool all, json, html, forget, trouble;
	const char *since; /* the flag's first word, or NULL */
	int64_t since_ms;  /* its value, since 1970 */
	char **patterns;   /* names, and prefixes that end with '*' */
	int count;
};

/* Returns CODE_OK, or CODE_USAGE after a message. */
static int pattern_accept(const struct args *args, const char *pattern)
{
	if (!strchr(pattern, '*'))
		return name_accept(pattern) ? CODE_OK : CODE_USAGE;
	if (pattern_check(pattern, strlen(pattern)) != 0)
		return args_refuse(args,
			"'%s' is no pattern: only the beginning of a name may have a * after it",
			pattern);
	return CODE_OK;
}

/* Checks --html, and parses --since. Returns CODE_OK, or CODE_USAGE after a message. */
static int html_check(struct question *question, struct args *args)
{
	if (question->html && (question->json || question->trouble))
		return args_refuse(args, "--html prints the whole board as a page; leave out --%s",
			question->json ? "json" : "trouble");
	if (!question->since)
		return CODE_OK;
	if (!question->html)
		return args_refuse(
			args, "--since sets where the page's timeline begins; add --html");
	if (!since_take(args, question->where, &question->since_ms))
		return CODE_USAGE;
	if (question->since_ms > moment_now_ms())
		return args_refuse(args, "--since is in the future; give a past time, such as 7d");
	return CODE_OK;
}

/* Checks --ack and --forget, and parses --user. Returns CODE_OK, or CODE_USAGE after a message. */
static int change_check(struct question *question, const struct args *args)
{
	const bool ack = question->change.ack;
	const char *flag = ack ? "--ack" : "--forget";

	if (!ack && !question->forget)
		return question->user ? args_refuse(args, "--user is for --ack and --forget")
				      : CODE_OK;
	if (question->all || question->json || question->html || question->trouble ||
		(ack && question->forget))
		return args_refuse(args, "%s takes only names, and no other flag but --user", flag);
	if (question->count == 0)
		return args_refuse(args, "missing NAME after %s", flag);
	for (int i = 0; i < question->count; i++)
		if (strchr(question->patterns[i], '*'))
			return args_refuse(args, "%s takes whole names, not '%s'", flag,
				question->patterns[i]);
	if (question->user && !user_take(args, question->user, &question->change.uid))
		return CODE_USAGE;
	return CODE_OK;
}

static int question_check(struct question *question, struct args *args)
{
	if (html_check(question, args) != CODE_OK)
		return CODE_USAGE;
	question->patterns = args->operands;
	question->count = args->noperands;
	if (change_check(question, args) != CODE_OK)
		return CODE_USAGE;
	if (question->all && question->trouble)
		return args_refuse(args, "--trouble checks all watches anyway; leave out --all");
	for (int i = 0; i < question->count; i++)
		if (pattern_accept(args, question->patterns[i]) != CODE_OK)
			return CODE_USAGE;
	return CODE_OK;
}

static bool question_parse(struct question *question, int argc, char **argv, int *code)
{
	const struct flag flags[] = {
		{FLAG("all", FLAG_ON, &question->all, NULL,
			"also show the jobs that have not run for a day")},
		{FLAG("trouble", FLAG_ON, &question->trouble, NULL,
			"show only trouble; exit with 2 for any, 3 if unknown")},
		{FLAG("ack", FLAG_ON, &question->change.ack, NULL,
			 "clear the alert for each NAME until it fails again"),
			.release = 6},
		{FLAG("forget", FLAG_ON, &question->forget, NULL,
			"remove the watch on each NAME, and forget its runs")},
		{FLAG("user", FLAG_TEXT, &question->user, "USER",
			 "limit --ack or --forget to this user's job"),
			.release = 6},
		{FLAG("json", FLAG_ON, &question->json, NULL, "print the rows as JSON")},
		{FLAG("html", FLAG_ON, &question->html, NULL,
			 "print a web page with the board and a timeline"),
			.release = 5},
		FLAG_SINCE(&question->since),
		FLAG_MOUNT(&question->where),
	};
	struct args args = {.command = "jobs",
		.synopsis = "[NAME | 'PREFIX*']… [--all | --trouble] [--json | --html]",
		EXAMPLE("show only the jobs that have failed or are overdue.",
			"lokt jobs --trouble"),
		.about =
			"Shows what is watched, declared, in use or frozen, or ran in the last day.\n"
			"guard --overdue-after DUR watches a job. It is in trouble if it has failed\n"
			"since its last success, or has not succeeded for DUR. RUNS shows the newest run\n"
			"last: a dot is a success, a cross a failure, and ? a run with no exit code.\n",
		FLAGS(flags)};

	return args_parse(&args, argc, argv, code) &&
		(*code = question_check(question, &args)) == CODE_OK;
}

/* Returns true if a row has a name that matches. With `watched` only a watch counts. */
static bool rows_match(const struct job_rows *rows, const char *pattern, bool watched)
{
	for (const struct job_row *row = rows->all; row < rows->all + rows->count; row++)
		if ((row->watch || !watched) && pattern_matches(pattern, row->name))
			return true;
	return false;
}

static void unmatched_say(const struct job_rows *rows, const char *pattern)
{
	struct known known = {0};

	for (size_t i = 0; !pattern_is_prefix(pattern) && i < rows->count; i++)
		known_add(&known, rows->all[i].name);
	const char *nearest = known_nearest(&known, pattern);

	if (nearest)
		say("no job matches %s; the nearest is %s", pattern, nearest);
	else
		say("no job matches %s; %s jobs --all lists them", pattern, advice_lokt());
	known_finish(&known);
}

/* Returns true if the question finds something for each operand, or else says which finds nothing. */
static bool patterns_confirm(const struct question *question, const struct job_rows *rows)
{
	bool found = true;

	if (question->trouble && question->count == 0 && !rows_match(rows, "*", true)) {
		say("no job is watched; add --overdue-after DUR to a job's lokt guard");
		return false;
	}
	for (int i = 0; i < question->count; i++) {
		const char *pattern = question->patterns[i];

		if (rows_match(rows, pattern, question->trouble))
			continue;
		found = false;
		if (rows_match(rows, pattern, false))
			say("%s is not watched; add --overdue-after DUR to its lokt guard",
				pattern);
		else
			unmatched_say(rows, pattern);
	}
	return found;
}

static bool row_is_asked(const struct job_row *row, const void *context)
{
	const struct question *question = context;
	bool asked = question->count == 0;

	for (int i = 0; !asked && i < question->count; i++)
		asked = pattern_matches(question->patterns[i], row->name);
	return asked && (row->trouble || !question->trouble);
}

/* A prefix is no job, so its freeze has no row. It is no trouble either. */
static void freezes_select(const struct question *question, struct job_rows *rows)
{
	rows->freezes = cJSON_CreateArray();
	freezes_each(freeze, question->trouble ? NULL : rows->policy.status) {
		bool asked = question->count == 0;

		for (int i = 0; !asked && i < question->count; i++)
			asked = policy_touches(&rows->policy, freeze, question->patterns[i]);
		if (asked && freeze_of(freeze).wide)
			cJSON_AddItemToArray(rows->freezes, cJSON_Duplicate(freeze, true));
	}
}

/* Keeps the rows and freezes that are to be shown. Returns how many more rows --all would show. */
static size_t rows_select(const struct question *question, struct job_rows *rows)
{
	const bool all = question->all || question->count > 0;
	size_t kept = 0, more = 0;

	job_rows_select(rows, row_is_asked, question);
	for (const struct job_row *row = rows->all; row < rows->all + rows->count; row++) {
		if (all || job_row_is_current(row) ||
			(question->since && job_row_ran_since(row, question->since_ms)))
			rows->all[kept++] = *row;
		else
			more++;
	}
	rows->count = kept;
	freezes_select(question, rows);
	return more;
}

static bool board_print(const struct question *question, const struct job_rows *rows, size_t more)
{
	const bool terminal = output_width() > 0;

	if (!job_rows_print(rows))
		return false;
	if (rows->count == 0 && question->count == 0 && !question->trouble)
		puts("no job is watched or in use, or ran in the last day");
	if (terminal) {
		json_each_in(freeze, rows->freezes)
			prose("%s\n", freeze_sentence(freeze));
	}
	if (more > 0)
		printf("%zu more: %s jobs --all\n", more, advice_lokt());
	if (rows->count > 0 && rows->all->trouble && terminal)
		printf("To see the cause: %s why %s\n", advice_lokt(), rows->all->name);
	return true;
}

static void reboot_warn(const struct sample *sample)
{
	if (hints_are_wanted() && records_count_watches(sample->records) > 0)
		boot_hint(sample->point, sample->status);
}

/* Prints the rows. Returns the exit code, which is CODE_ERROR if the board is not known to be right. */
static int rows_answer(
	const struct question *question, const struct sample *sample, struct job_rows *rows)
{
	const bool found = patterns_confirm(question, rows);
	const size_t more = rows_select(question, rows);

	if (question->json ? !job_rows_print_json(rows, sample, more)
			   : !board_print(question, rows, more)) {
		say("cannot show the jobs: %s", strerror(ENOMEM));
		return CODE_ERROR;
	}
	if (!question->trouble && !question->json)
		reboot_warn(sample);
	if (!sample->current)
		return CODE_ERROR;
	if (question->trouble && rows->count > 0)
		return CODE_HELD;
	if (question->trouble && sample->refuses)
		return CODE_ERROR;
	return found ? CODE_OK : CODE_NOT_FOUND;
}

/* A host that is cut off shows its last board, but gives no verdict: another host may have run the jobs since. */
static int question_answer(const struct question *question)
{
	struct job_rows rows = {0};
	struct sample sample;
	int code = CODE_ERROR;

	if (sample_take(&sample, question->where) && (sample.current || !question->trouble)) {
		if (job_rows_make(&rows, sample.records, sample.status))
			code = rows_answer(question, &sample, &rows);
		else
			say("cannot show the jobs: %s", strerror(ENOMEM));
	}
	job_rows_finish(&rows);
	sample_finish(&sample);
	code = output_end(code);
	return code == CODE_ERROR && question->trouble ? CODE_NOT_FOUND : code;
}

/* Prints a page even if the mount is down, so that a published page says so. */
static int page_answer(const struct question *question)
{
	struct job_rows rows = {0};
	struct sample sample;
	struct page page = {.where = question->where,
		.sample = &sample,
		.rows = &rows,
		.since_ms = question->since ? &question->since_ms : NULL};
	const bool taken = sample_take(&sample, question->where);
	int code = CODE_ERROR;

	if (!taken || job_rows_make(&rows, sample.records, sample.status)) {
		const bool found = taken && patterns_confirm(question, &rows);

		page.more = taken ? rows_select(question, &rows) : 0;
		code = page_print(&page) && found ? CODE_OK : CODE_NOT_FOUND;
	} else {
		say("cannot show the jobs: %s", strerror(ENOMEM));
	}
	job_rows_finish(&rows);
	sample_finish(&sample);
	return output_end(code);
}

int jobs_main(int argc, char **argv)
{
	struct question question = {.change.uid = RECORDS_ANY_USER};
	int code;

	if (!question_parse(&question, argc, argv, &code))
		return code;
	if (question.change.ack || question.forget)
		return jobs_change(
			&question.change, question.where, question.patterns, question.count);
	return question.html ? page_answer(&question) : question_answer(&question);
}
