/* lokt stats: reports what ran, who waited and what failed. This file parses the command line, and prints the report with
 * the notes around it. */
#include "base/commands.h"

#include <errno.h>
#include <inttypes.h>
#include <locale.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/args.h"
#include "base/moment.h"
#include "base/output.h"
#include "base/prose.h"
#include "client/cluster.h"
#include "client/mount/name.h"
#include "commands/audit/since.h"
#include "explain/refusal.h"
#include "report.h"

#define WIDTH_DEFAULT 80

static bool stats_parse(
	struct stats_query *query, bool *json, bool *by_user, int argc, char **argv, int *code)
{
	const char *where = NULL, *since = NULL;
	const struct flag flags[] = {
		FLAG_SINCE(&since),
		{FLAG("by-user", FLAG_ON, by_user, NULL, "show how much each user has held NAME")},
		{FLAG("json", FLAG_ON, json, NULL, "print the figures as JSON")},
		FLAG_MOUNT(&where),
	};
	struct args args = {.command = "stats",
		.synopsis = "[NAME|PATH] [--since WHEN] [--by-user] [--json]",
		EXAMPLE("show a week of one job's runs.", "lokt stats backup --since 7d"),
		.about =
			"Summarizes the log, starting with the locks that cost the most waiting. For each\n"
			"lock it shows how often it was granted or refused, how many jobs failed, and the\n"
			"last run. For the time spent waiting for it and holding it, it shows the median\n"
			"(P50), the 95th percentile (P95) and the maximum. With a NAME it also draws a\n"
			"timeline of recent runs.\n" TARGET_HELP,
		FLAGS(flags)};

	if (!args_parse(&args, argc, argv, code))
		return false;
	if (since && !since_take(&args, where, &query->since_ms))
		*code = CODE_USAGE;
	else if (*by_user && args.noperands == 0)
		*code = args_refuse(&args, "--by-user needs the NAME of a lock");
	else if (args.noperands > 0)
		*code = target_settle(&query->target, &args, name_accept, where);
	else
		*code = mount_find(&query->target.mount, where) < 0 ? CODE_ERROR : CODE_OK;
	return *code == CODE_OK;
}

static int width_find(void)
{
	const char *columns = getenv("COLUMNS");
	const long wanted = columns ? strtol(columns, NULL, 10) : 0;

	if (output_width() > 0)
		return (int)output_width();
	return wanted > 0 && wanted <= UINT16_MAX ? (int)wanted : WIDTH_DEFAULT;
}

/* Prints since when the log is complete. Figures for earlier times may lack some runs. */
static void coverage_print(const struct coverage *coverage, int64_t since_ms)
{
	const bool covered = since_ms > coverage->complete_ms;
	char first[MOMENT_TEXT], complete[MOMENT_TEXT];

	moment_spell(first, coverage->first_ms);
	moment_spell(complete, covered ? since_ms : coverage->complete_ms);
	if (coverage->first_seq == 0)
		prose("This host has no line of the log yet.\n");
	else if (covered)
		prose("Counted since %s; that history is complete.\n", complete);
	else if (coverage->gaps > 0)
		prose("The log begins at %s and has %" PRIu64 " gap%s.\n"
		      "The history is complete since %s.\n",
			first, coverage->gaps, coverage->gaps == 1 ? "" : "s", complete);
	else
		prose("The history is complete since %s%s.\n", complete,
			coverage->first_seq == 1 ? ", when the log began"
						 : "; the rest is not kept");
}

static void words_print(const struct stats_query *query)
{
	const int width = width_find();
	const char *name = query->target.name;

	setlocale(LC_CTYPE, "C.UTF-8"); /* names are UTF-8 in any locale */
	if (query->tally.count > 0)
		figures_print(query, width);
	else
		prose("No runs or refusals%s%s.\n", *name ? " of " : "", name);
	putchar('\n');
	if (query->recent.count > 0)
		timeline_print(query, width);
	coverage_print(&query->coverage, query->since_ms);
}

static int stats_run(struct stats_query *query, bool json)
{
	int err;

	cluster_warn_mount(&query->target.mount);
	err = stats_query_run(query);
	if (err == 0 && *query->target.name && query->tally.count == 0 && query->recent.count == 0)
		since_say_none(query->target.name, query->since_ms != 0);
	if (err == 0 && !json)
		words_print(query);
	else if (err == 0 && !object_print(query))
		err = ENOMEM;
	tally_finish(&query->tally);
	return err ? refusal_say(&query->target.mount, DEED_READ, "audit", err, 0)
		   : output_end(CODE_OK);
}

static int usage_run(struct stats_query *query, bool json)
{
	cluster_warn_mount(&query->target.mount);
	const int err = usage_print(query, json);

	if (err)
		return refusal_say(&query->target.mount, DEED_READ, "audit", err, 0);
	if (!json)
		coverage_print(&query->coverage, query->since_ms);
	return output_end(CODE_OK);
}

int stats_main(int argc, char **argv)
{
	static struct stats_query query; /* too large for a small stack */
	bool json = false, by_user = false;
	int code;

	if (!stats_parse(&query, &json, &by_user, argc, argv, &code))
		return code;
	return by_user ? usage_run(&query, json) : stats_run(&query, json);
}
