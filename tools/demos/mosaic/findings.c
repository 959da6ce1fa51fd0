/* See findings.h. */
#include "mosaic/findings.h"

#include <ctype.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/json.h"
#include "base/lines.h"
#include "base/moment.h"
#include "base/str.h"
#include "mosaic/amount.h"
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
	char text[256];
	va_list args;

	printf("  %s%s%s  ",
		!colour        ? ""
			: seen ? "\033[32m"
			       : "\033[1;31m",
		seen ? "passed" : "failed", colour ? "\033[0m" : "");
	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	message_print(stdout, strlen("  passed  "), text);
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

/* A freeze does not end the hold that there is: its tile may still come. */
static bool freeze_print(const struct run *run, const struct tally *tally)
{
	const struct evidence *evidence = &run->watch.evidence;
	char time[DURATION_TEXT];
	int64_t thawed_ms;
	bool all;

	if (!*evidence->thawed)
		return finding(false, "The lock was not frozen and unfrozen during the run");
	thawed_ms = moment_age_ms(evidence->thawed); /* first, because time passes */
	duration_spell(time, moment_age_ms(evidence->frozen) - thawed_ms);
	all = finding(true, "The lock was frozen at %u %%, and %s after %s", run->hooks.frozen_at,
		evidence->lifted ? "somebody unfroze it" : "the freeze expired", time);
	all &= finding(evidence->denied > 0, "The audit log shows %s during the freeze",
		amount_of(evidence->denied, "denial"));
	all &= finding(tally->frozen <= 1, "The freeze let %s through%s",
		amount_of(tally->frozen, "tile"),
		tally->frozen == 1 ? ", which the current holder finished" : "");
	all &= finding(tally->thawed > 0, "The workers painted %s after the freeze",
		amount_of(tally->thawed, "tile"));
	return all;
}

static bool kill_print(const struct run *run, const struct tally *tally, bool whole)
{
	const struct evidence *evidence = &run->watch.evidence;
	bool all;

	if (run->hooks.killed <= 0)
		return finding(false, "No holder was killed");
	all = finding(true, "The holder was killed at %u %% (pid %d)", run->hooks.killed_at,
		(int)run->hooks.killed);
	if (!*evidence->recovered)
		return finding(false, "The audit log does not show that its lock was released");
	all &= finding(true, "Its lock was released, as logged by auto-prune at %.12s",
		evidence->recovered + strlen("2026-01-01T"));
	all &= finding(tally->recovered > 0, "The other workers then painted %s",
		amount_of(tally->recovered, "tile"));
	all &= finding(
		whole, whole ? "No tile was lost or painted twice" : "Tiles were lost or damaged");
	return all;
}

static bool corrupt_print(const struct run *run, const struct tally *tally, bool whole)
{
	const struct hooks *hooks = &run->hooks;
	const char *corrupt = run->watch.evidence.corrupt;
	bool all;

	if (!hooks->corrupted)
		return finding(
			false, "The lock service was not killed, and its log was not damaged");
	all = finding(true, "The lock service was killed at %u %%, and %s were overwritten",
		hooks->corrupted_at, hooks->damage);
	if (!*corrupt)
		return finding(false, "The audit log does not show the damage (corrupt-break)");
	all &= finding(true, "The damaged entries were quarantined (corrupt-break at %.12s)",
		corrupt + strlen("2026-01-01T"));
	all &= finding(tally->repaired > 0, "The workers then painted %s",
		amount_of(tally->repaired, "tile"));
	all &= finding(whole,
		whole ? "No tile was lost, and the fencing tokens kept increasing"
		      : "Tiles were lost or damaged");
	return all;
}

/* Returns what the workers broke without a lock, or NULL if they did not collide. */
static const char *collisions_text(const struct verdict *verdict)
{
	const struct fault *faults = verdict->faults;

	if (!faults[INVARIANT_ONCE].count && !faults[INVARIANT_CHAIN].count)
		return NULL;
	return str("Without the lock, the mosaic broke: %s, %s",
		amount_of(faults[INVARIANT_ONCE].count, "duplicate"),
		amount_of(faults[INVARIANT_CHAIN].count, "broken link"));
}

static bool nolock_print(const char *collisions)
{
	if (!collisions)
		return finding(false, "Without the lock, no workers collided; try more --workers");
	return finding(true, "%s", collisions);
}

static bool impatient_print(const struct run *run, const struct tally *tally)
{
	uint64_t timeouts = run->reports.counts[REPORT_IMPATIENT];
	uint64_t workers = run->mosaic->impatient;
	bool all;

	if (timeouts == 0)
		return finding(false,
			"No wait reached %d ms; use more --workers or a longer --chunk-delay",
			MOSAIC_IMPATIENT_MS);
	all = finding(true, "%s with a %d ms limit timed out %s", amount_of(workers, "worker"),
		MOSAIC_IMPATIENT_MS, amount_of(timeouts, "time"));
	all &= finding(tally->patient > 0, "The other workers painted %s",
		amount_of(tally->patient, "tile"));
	return all;
}

bool findings_print(const struct run *run, const struct verdict *verdict)
{
	const bool whole = verdict_broken(verdict) == 0;
	const struct plan *plan = run->plan;
	const char *scenario = scenario_word(plan->scenario);
	const char *collisions = mosaic_locked(run->mosaic) ? NULL : collisions_text(verdict);
	struct tally tally = tally_take(run);
	bool all = true;

	/* To a person, "passed" below FAILED reads as a contradiction. */
	if (collisions && !plan_is_set(plan) && output_width()) {
		message_print(stdout, 0, str("This failure is expected. %s.", collisions));
		return true;
	}
	if (plan->scenario != SCENARIO_NONE)
		printf("%c%s scenario checks:\n", toupper(*scenario), scenario + 1);
	else if (plan_is_set(plan))
		puts("Checks:");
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
			"The audit log shows %s by the holders",
			amount_of(run->watch.evidence.renewals, "renewal"));
	if (plan->scenario == SCENARIO_NOLOCK)
		all &= nolock_print(collisions);
	else if (plan->scenario != SCENARIO_NONE)
		all &= finding(whole,
			whole ? "Every tile was painted exactly once" : "The mosaic is not intact");
	return all;
}
