/* See stats_query.h. */
#include "stats_query.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/json.h"
#include "base/lines.h"
#include "base/moment.h"
#include "base/output.h"
#include "client/freeze.h"
#include "holds.h"
#include "line.h"

#define PROGRESS_AFTER_MS 500
#define PROGRESS_EVERY_MS 100
#define PROGRESS_LINES 1024 /* log lines between two checks of the clock */
#define PROGRESS_TEXT "lokt: reading the log: "

/* The state of one pass over the audit log. */
struct pass {
	struct stats_query *query;
	uint64_t last_seq;  /* the number of the log's last line, according to status.json */
	const char *last_h; /* that line's hash, since a restored cluster repeats line numbers */
	uint64_t lines, bytes, size;
	int64_t progress_ms; /* when to show the progress next, on CLOCK_MONOTONIC */
	bool progress_shown;
	struct holds holds;
};

static void progress_show(struct pass *pass)
{
	if (monotonic_ms() < pass->progress_ms || pass->bytes >= pass->size)
		return;
	fprintf(stderr, "\r" PROGRESS_TEXT "%2d%%", (int)(pass->bytes * 100 / pass->size));
	pass->progress_ms = monotonic_ms() + PROGRESS_EVERY_MS;
	pass->progress_shown = true;
}

static void progress_erase(const struct pass *pass)
{
	if (pass->progress_shown)
		fprintf(stderr, "\r%*s\r", (int)strlen(PROGRESS_TEXT "99%"), "");
}

static void coverage_note(struct coverage *coverage, const struct line *line, enum line_kind kind)
{
	if (kind == LINE_BAD) {
		coverage->broken = true;
		return;
	}
	if (coverage->first_seq == 0) {
		coverage->first_seq = line->seq;
		coverage->first_ms = coverage->complete_ms = line->ts_ms;
	} else if (coverage->broken || kind == LINE_LOSS || line->seq != coverage->last_seq + 1) {
		coverage->gaps++;
		coverage->complete_ms = line->ts_ms;
	}
	if (kind == LINE_LOSS)
		coverage->loss_ms = line->ts_ms;
	coverage->broken = false;
	coverage->last_seq = line->seq;
}

/* Passes a run of the lock `name` to the query's callback, if there is one. Otherwise adds the run to the tally and the
 * timeline, as far as the query asks for that lock. `early` is true if the run's log line is older than --since. */
static void name_note(
	struct stats_query *query, const char *name, const struct run *run, bool early)
{
	const struct target *target = &query->target;

	if (query->see) {
		query->see(name, run, query->data);
		return;
	}
	if (*target->name) {
		if (strcmp(name, target->name) != 0 && strcmp(name, target->link) != 0 &&
			!(run_is_freeze(run) && freeze_covers(name, target->name)))
			return;
		name = target->name;
		recent_runs_add(&query->recent, run, early);
	}
	if (!early)
		tally_add(&query->tally, name, run);
}

static void present_see(const char *name, const struct run *run, void *data)
{
	struct pass *pass = data;
	struct run known = *run;

	holds_note(&pass->holds, &known);
	name_note(pass->query, name, &known, false);
}

/* Returns true if a log line is older than --since, and so is not counted. A line that undoes a grant (run::returned)
 * is counted only if that grant was counted. */
static bool line_is_early(const struct stats_query *query, const struct line *line)
{
	if (line->run.returned)
		return line->run.at_ms < MAX(query->since_ms, query->coverage.first_ms);
	return line->ts_ms < query->since_ms;
}

/* Processes one line of the log. Returns false if it is the last line according to status.json, so that reading must
 * stop. */
static bool line_take(struct pass *pass, const char *text, size_t len)
{
	struct line line;
	const enum line_kind kind = line_read(&line, text, len);
	char names[sizeof(line.run.names)], *rest = names;

	coverage_note(&pass->query->coverage, &line, kind);
	if (kind == LINE_RUN) {
		const bool early = line_is_early(pass->query, &line);

		pass->query->tally.failed |= !holds_note(&pass->holds, &line.run);
		strcpy(names, line.run.names);
		for (const char *name; (name = strsep(&rest, line.run.group ? "+" : ""));)
			if (*name)
				name_note(pass->query, name, &line.run, early);
	}
	pass->bytes += len + 1;
	if (++pass->lines % PROGRESS_LINES == 0)
		progress_show(pass);
	return kind == LINE_BAD || line.seq != pass->last_seq || !strstr(text, pass->last_h);
}

/* Reads audit.jsonl, and passes its lines to line_take(). Returns 0 or an errno. */
static int log_read(struct pass *pass)
{
	char path[PATH_MAX], *text;
	const int err = mount_path(&pass->query->target.mount, "", "audit.jsonl", path);
	const int fd = err ? -1 : open(path, O_RDONLY | O_CLOEXEC);
	struct lines lines;
	struct stat st;
	size_t len;
	int more;

	if (fd < 0)
		return err ? err : errno;
	pass->size = hints_are_wanted() && fstat(fd, &st) == 0 ? (uint64_t)st.st_size : 0;
	lines_init(&lines, fd);
	while ((more = lines_next(&lines, &text, &len)) > 0 && line_take(pass, text, len))
		continue;
	more = more < 0 ? errno : 0;
	progress_erase(pass);
	lines_finish(&lines);
	close(fd);
	return more;
}

/* Processes the runs in the log, and then the current holders, waiters and freezes in `status`. Returns 0 or an
 * errno. */
static int pass_run(struct stats_query *query, const cJSON *status)
{
	struct pass pass = {.query = query,
		.last_seq = (uint64_t)json_int(json_object(status, "log"), "seq", 0),
		.last_h = json_text(json_object(status, "log"), "h"),
		.progress_ms = monotonic_ms() + PROGRESS_AFTER_MS};
	int err;

	query->coverage = (struct coverage){0};
	err = log_read(&pass);
	query->coverage.broken |= query->coverage.last_seq < pass.last_seq;
	if (err == 0)
		present_each(status, query->now_ms, present_see, &pass);
	holds_finish(&pass.holds);
	return err == 0 && query->tally.failed ? ENOMEM : err;
}

int stats_query_run(struct stats_query *query)
{
	cJSON *status = mount_status_read(&query->target.mount, NULL);
	int err;

	tally_init(&query->tally);
	if (!status)
		return errno;
	if (!moment_parse(json_text(status, "now"), MOMENT_LAST, &query->now_ms))
		query->now_ms = moment_now_ms();
	err = pass_run(query, status);
	if (err == 0 && query->tally.overflowed) {
		tally_restart(&query->tally);
		err = pass_run(query, status);
	}
	cJSON_Delete(status);
	tally_sort(&query->tally);
	recent_runs_close(&query->recent, query->since_ms);
	return err;
}
