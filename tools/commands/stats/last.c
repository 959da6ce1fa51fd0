/* lokt last: reports whether a job's last run succeeded. This file parses the command line, and selects the users whose
 * runs are considered. */
#include "base/commands.h"

#include <errno.h>
#include <stdlib.h>

#include "base/args.h"
#include "base/moment.h"
#include "base/output.h"
#include "base/user.h"
#include "client/cluster.h"
#include "client/label.h"
#include "client/name.h"
#include "client/records.h"
#include "commands/since.h"
#include "core/base/outcome.h"
#include "explain/near.h"
#include "explain/refusal.h"
#include "report.h"
#include "standing.h"

struct question {
	const char *where, *owner, *user;
	int64_t uid; /* of `user` */
	int64_t within_ms;
	bool json, metrics;
	struct standing *names;
	size_t count, logged; /* of `names`, and of those that the log has had so far */
	struct known known;   /* names of the log, while one of `names` is not among them */
	struct stats_query query;
	enum currency currency;
	cJSON *records; /* jobs.json, once a name has needed it; owned */
};

static struct standing *name_find(const struct question *question, const char *name)
{
	for (size_t i = 0; i < question->count; i++)
		if (strcmp(question->names[i].name, name) == 0)
			return &question->names[i];
	return NULL;
}

/* Returns CODE_OK, or the exit code after a message. A name counts once, since Prometheus refuses a repeated sample. */
static int question_check(struct question *question, struct args *args)
{
	if (question->within_ms && !within_take(args, question->where, &question->within_ms))
		return CODE_USAGE;
	if (args->noperands == 0)
		return args_refuse(args, "missing NAME");
	if (question->json && question->metrics)
		return args_refuse(args, "it takes --json or --metrics, not both");
	if (question->owner && !label_choose(args, question->owner, (char[LABEL_ROOM]){0}))
		return CODE_USAGE;
	if (question->user && !user_take(args, question->user, &question->uid))
		return CODE_USAGE;
	if (!(question->names = calloc((size_t)args->noperands, sizeof(*question->names)))) {
		say("cannot read the log: %s", strerror(errno));
		return CODE_ERROR;
	}
	for (int i = 0; i < args->noperands; i++) {
		if (!name_accept(args->operands[i]))
			return CODE_USAGE;
		if (!name_find(question, args->operands[i]))
			question->names[question->count++].name = args->operands[i];
	}
	return CODE_OK;
}

static bool question_parse(struct question *question, int argc, char **argv, int *code)
{
	const struct flag flags[] = {
		{FLAG("within", FLAG_TIME, &question->within_ms, "DUR",
			 "check whether any run succeeded in the last DUR"),
			.least = 1, .limit = PERIOD_MAX_MS, .continued = true},
		{FLAG("owner", FLAG_TEXT, &question->owner, "LABEL",
			"count only this label's runs")},
		{FLAG("user", FLAG_TEXT, &question->user, "USER", "count only this user's runs")},
		{FLAG("json", FLAG_ON, &question->json, NULL, "print the answer as JSON")},
		{FLAG("metrics", FLAG_ON, &question->metrics, NULL,
			"print metrics for Prometheus, and exit with 0")},
		FLAG_MOUNT(&question->where),
	};
	struct args args = {.command = "last",
		.synopsis = "NAME… [--within DUR] [--json | --metrics]",
		EXAMPLE("test whether a backup has succeeded in the last 26 hours.",
			"lokt last backup --within 26h"),
		.about = "Shows the last finished run of each name. Exits with 0 if all\n"
			 "succeeded, with 2 if one did not, or else with 3 if one is unknown.\n",
		FLAGS(flags)};

	return args_parse(&args, argc, argv, code) &&
		(*code = question_check(question, &args)) == CODE_OK;
}

/* Notes a name of the log. `standing` is NULL unless it was asked for. */
static void name_note(struct question *question, struct standing *standing, const char *name)
{
	if (standing && !standing->logged) {
		standing->logged = true;
		question->logged++;
	} else if (!standing && question->logged < question->count) {
		known_add(&question->known, name);
	}
}

static void unknown_say(struct question *question)
{
	for (size_t i = 0; i < question->count; i++)
		if (!question->names[i].logged)
			known_near_say(&question->known, &question->query.target.mount,
				question->names[i].name);
}

/* Returns jobs.json. An older daemon has none, and the log's verdict then stays. */
static const cJSON *records_get(struct question *question)
{
	if (!question->records)
		question->records = records_read(&question->query.target.mount, NULL);
	return question->records;
}

/* If the log has lost a run's grant, its end does not show whether it was a job, nor how its command ended. */
static void run_add(struct question *question, struct standing *standing, const struct run *run)
{
	struct run known = *run;

	if (run->lingered && run->outcome == OUTCOME_NONE && !run->lost)
		recall_outcome(&known, records_get(question), standing->name);
	standing_add(standing, &known, &question->query.coverage);
}

static void run_see(const char *name, const struct run *run, void *data)
{
	struct question *question = data;
	struct standing *standing = name_find(question, name);
	const char *owner = question->owner;

	name_note(question, standing, name);
	if (standing && (!question->user || run->uid == question->uid) &&
		(!owner || label_match(owner, run->owner) != MATCH_NONE))
		run_add(question, standing, run);
}

/* Reads the runs. Returns false after a message if the newest may be missing. */
static bool runs_read(struct question *question)
{
	struct stats_query *query = &question->query;
	struct mount *mount = &query->target.mount;

	query->see = run_see;
	query->data = question;
	query->now_ms = moment_now_ms();
	if (mount_find(mount, question->where) < 0)
		return false;
	question->currency = cluster_confirm(mount, question->names->name);
	const int err = stats_query_run(query);

	cJSON_Delete(question->records); /* they may be older than the end of the log */
	question->records = NULL;
	tally_finish(&query->tally);
	if (err)
		refusal_say(mount, DEED_READ, "audit", err, 0);
	const bool current = question->currency != CURRENT_UNKNOWN && !err;

	if (current)
		unknown_say(question);
	known_finish(&question->known);
	return current;
}

static void records_ask(struct question *question, struct standing *standing)
{
	const int64_t uid = question->user ? question->uid : RECALL_ANYBODY;
	struct recall recall;

	recall_make(&recall, records_get(question), standing->name, uid,
		question->currency == CURRENT_CONFIRMED);
	standing_recall(standing, &recall, &question->query, question->within_ms);
}

static int question_answer(struct question *question)
{
	const bool current = runs_read(question);
	struct text text = {0};
	int code = CODE_OK;

	for (struct standing *one = question->names; one < question->names + question->count;
		one++) {
		if (one->success.lingered)
			standing_backdate(one, records_get(question));
		standing_judge(one, &question->query, question->within_ms, current);
		if (standing_is_open(one) &&
			!question->owner) /* a record mixes its user's labels */
			records_ask(question, one);
		if (one->verdict->code != CODE_OK && code != CODE_HELD && !question->metrics)
			code = one->verdict->code;
	}
	if (question->metrics)
		standings_measure(&text, question->names, question->count);
	else if (question->json)
		standings_write(&text, question->names, question->count, question->query.now_ms);
	else
		standings_spell(&text, question->names, question->count, question->query.now_ms);
	return report_print(&text)
		? output_end(code)
		: refusal_say(&question->query.target.mount, DEED_READ, "audit", ENOMEM, 0);
}

int last_main(int argc, char **argv)
{
	static struct question question; /* too large for a small stack */
	int code;

	if (question_parse(&question, argc, argv, &code))
		code = question_answer(&question);
	cJSON_Delete(question.records);
	free(question.names);
	return code;
}
