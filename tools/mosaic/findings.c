/* See findings.h. */
#include "mosaic/findings.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/json.h"
#include "base/lines.h"
#include "base/moment.h"
#include "mosaic/mosaic.h"
#include "mosaic/plan.h"
#include "mosaic/run.h"
#include "mosaic/verdict.h"
#include "base/output.h"

/* Prints a line; returns what it got. */
static bool finding(bool seen, const char *format, ...) __attribute__((format(printf, 2, 3)));

static bool finding(bool seen, const char *format, ...)
{
	bool colour = output_colour(stdout);
	va_list args;

	printf("  %s%-8s%s  ",
		!colour        ? ""
			: seen ? "\033[32m"
			       : "\033[1;31m",
		seen ? "seen" : "NOT SEEN", colour ? "\033[0m" : "");
	va_start(args, format);
	vprintf(format, args);
	va_end(args);
	putchar('\n');
	return seen;
}

/* Tiles of the ledger, by when they were painted and by whom. */
struct tally {
	uint64_t frozen, thawed; /* while the lock was frozen, and after */
	uint64_t recovered;      /* after the victim's hold was ended */
	uint64_t repaired;       /* after the damage of the log was found */
	uint64_t patient;        /* by workers that wait their time */
};

/* The impatient workers come first in the crew. */
static bool pid_is_impatient(const struct run *run, uint64_t pid)
{
	for (uint64_t i = 0; i < run->mosaic->impatient; i++)
		if ((uint64_t)run->crew.all[i].pid == pid)
			return true;
	return false;
}

static void line_tally(struct tally *tally, const struct run *run, const char *line)
{
	const struct evidence *evidence = &run->watch.evidence;
	const char *ts = strstr(line, "\"ts\":\"");
	uint64_t pid = 0;

	if (!ts)
		return;
	ts += strlen("\"ts\":\"");

	size_t len = strcspn(ts, "\"");
	bool after = *evidence->thawed && strncmp(ts, evidence->thawed, len) >= 0;

	tally->thawed += after;
	tally->frozen += *evidence->frozen && !after && strncmp(ts, evidence->frozen, len) > 0;
	tally->recovered += *evidence->recovered && strncmp(ts, evidence->recovered, len) >= 0;
	tally->repaired += *evidence->corrupt && strncmp(ts, evidence->corrupt, len) > 0;
	tally->patient += json_u64(line, "pid", &pid) && !pid_is_impatient(run, pid);
}

static struct tally tally_take(const struct run *run)
{
	int fd = mosaic_open(run->mosaic->dir, MOSAIC_LEDGER, O_RDONLY);
	struct tally tally = {0};
	struct lines lines;
	char *line;
	size_t len;

	lines_init(&lines, fd);
	while (fd >= 0 && lines_next(&lines, &line, &len) > 0)
		line_tally(&tally, run, line);
	lines_finish(&lines);
	if (fd >= 0)
		close(fd);
	return tally;
}

static const char *plural(uint64_t count)
{
	return count == 1 ? "" : "s";
}

/* A freeze does not end the hold that there is: its tile may still come. */
static bool freeze_print(const struct run *run, const struct tally *tally)
{
	const struct evidence *evidence = &run->watch.evidence;
	char time[DURATION_TEXT];
	int64_t thawed_ms;
	bool all;

	if (!*evidence->thawed)
		return finding(false, "the lock is frozen, and thaws");
	thawed_ms = moment_age_ms(evidence->thawed); /* first, because time passes */
	duration_spell(time, moment_age_ms(evidence->frozen) - thawed_ms);
	all = finding(true, "the lock was frozen at %u %%, %s after %s", run->hooks.frozen_at,
		evidence->lifted ? "and somebody lifted that" : "and thawed by itself", time);
	all &= finding(evidence->denied > 0,
		"the audit has the denials while it was frozen: %" PRIu64, evidence->denied);
	all &= finding(tally->frozen <= 1,
		"the painting stopped: %" PRIu64 " tile%s came meanwhile%s", tally->frozen,
		plural(tally->frozen), tally->frozen == 1 ? ", by the holder of that moment" : "");
	all &= finding(tally->thawed > 0, "and went on after the thaw: %" PRIu64 " tile%s",
		tally->thawed, plural(tally->thawed));
	return all;
}

static bool kill_print(const struct run *run, const struct tally *tally, bool whole)
{
	const struct evidence *evidence = &run->watch.evidence;
	bool all;

	if (run->hooks.killed <= 0)
		return finding(false, "the holder is killed");
	all = finding(true, "the holder was killed at %u %%: pid %d", run->hooks.killed_at,
		(int)run->hooks.killed);
	if (!*evidence->recovered)
		return finding(false, "the audit has the recovery of its hold");
	all &= finding(true, "the audit has the recovery of its hold: auto-prune, at %.12s",
		evidence->recovered + strlen("2026-01-01T"));
	all &= finding(tally->recovered > 0, "and the others went on: %" PRIu64 " tile%s",
		tally->recovered, plural(tally->recovered));
	all &= finding(whole, "no tile was lost, none painted twice");
	return all;
}

static bool corrupt_print(const struct run *run, const struct tally *tally, bool whole)
{
	const struct hooks *hooks = &run->hooks;
	const char *corrupt = run->watch.evidence.corrupt;
	bool all;

	if (!hooks->corrupted)
		return finding(false, "the lock service is killed and its log damaged");
	all = finding(true, "the lock service was killed at %u %%, its log damaged: %s",
		hooks->corrupted_at, hooks->damage);
	if (!*corrupt)
		return finding(false, "the audit has that: corrupt-break");
	all &= finding(true,
		"the audit has that: corrupt-break, at %.12s; the damaged lines are quarantined",
		corrupt + strlen("2026-01-01T"));
	all &= finding(tally->repaired > 0, "and it went on: %" PRIu64 " tile%s", tally->repaired,
		plural(tally->repaired));
	all &= finding(whole, "no tile was lost, and the tokens went on growing");
	return all;
}

static bool nolock_print(const struct verdict *verdict)
{
	const struct fault *faults = verdict->faults;

	if (!faults[INVARIANT_ONCE].count && !faults[INVARIANT_CHAIN].count)
		return finding(false, "without the lock they get in each other's way");
	return finding(true,
		"without the lock it failed: %" PRIu64 " tiles painted twice, %" PRIu64
		" lines out of the chain",
		faults[INVARIANT_ONCE].count, faults[INVARIANT_CHAIN].count);
}

static bool impatient_print(const struct run *run, const struct tally *tally)
{
	uint64_t timeouts = run->reports.counts[REPORT_IMPATIENT];
	uint64_t workers = run->mosaic->impatient;
	bool all;

	if (timeouts == 0)
		return finding(false,
			"somebody gives up: no wait took %d ms; more workers, or a longer "
			"--chunk-delay",
			MOSAIC_IMPATIENT_MS);
	all = finding(true, "%" PRIu64 " worker%s gave up after %d ms, %" PRIu64 " time%s", workers,
		plural(workers), MOSAIC_IMPATIENT_MS, timeouts, plural(timeouts));
	all &= finding(tally->patient > 0, "while the others moved: %" PRIu64 " tile%s",
		tally->patient, plural(tally->patient));
	return all;
}

bool findings_print(const struct run *run, const struct verdict *verdict)
{
	const bool whole = verdict_broken(verdict) == 0;
	const struct plan *plan = run->plan;
	struct tally tally = tally_take(run);
	bool all = true;

	if (plan->scenario != SCENARIO_NONE)
		printf("Scenario %s, what was to be seen:\n", scenario_word(plan->scenario));
	else if (plan_is_set(plan))
		puts("What was to be seen:");
	if (plan->freeze_at != PLAN_NEVER)
		all &= freeze_print(run, &tally);
	if (plan->kill_at != PLAN_NEVER)
		all &= kill_print(run, &tally, whole);
	if (plan->corrupt_at != PLAN_NEVER)
		all &= corrupt_print(run, &tally, whole);
	if (run->mosaic->impatient)
		all &= impatient_print(run, &tally);
	if (plan->scenario == SCENARIO_HAPPY)
		all &= finding(run->watch.evidence.renewals > 0,
			"the audit has the renewals of the holders: %" PRIu64,
			run->watch.evidence.renewals);
	if (plan->scenario == SCENARIO_NOLOCK)
		all &= nolock_print(verdict);
	else if (plan->scenario != SCENARIO_NONE)
		all &= finding(whole, "every tile is there, once");
	return all;
}
