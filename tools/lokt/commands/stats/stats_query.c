/* See stats_query.h. */
#include "stats_query.h"

#include <errno.h>
#include <fcntl.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/lines.h"
#include "base/output.h"
#include "client/freeze.h"
#include "client/log/history.h"
#include "client/records.h"
#include "client/view/run_line.h"
#include "client/view/view.h"
#include "core/base/outcome.h"
#include "core/base/run_label.h"

/* ---- the holders, waiters and freezes of the status ---- */

/* Converts each current holder, waiter and freeze in status.json to a struct run. */

/* Initializes `run` with what holders, waiters and freezes have in common. */
static void run_fill(
	struct run *run, enum run_state state, const struct origin *by, const char *names)
{
	*run = (struct run){.state = state,
		.waited_ms = RUN_UNKNOWN,
		.held_ms = RUN_UNKNOWN,
		.pid = (uint32_t)by->pid,
		.uid = (uint32_t)by->uid};
	snprintf(run->names, sizeof(run->names), "%s", names);
	snprintf(run->owner, sizeof(run->owner), "%s", by->owner);
	snprintf(run->host, sizeof(run->host), "%s", by->host);
}

static void party_fill(struct run *run, enum run_state state, const struct party *party)
{
	run_fill(run, state, &party->by, party->names);
	run->token = (uint64_t)party->token;
	run->take = party->take > 1 ? (uint32_t)party->take : 0;
	run->shared = party->shared;
	run->group = view_count(party->group) > 1;
	snprintf(run->no_run_of, sizeof(run->no_run_of), "%s", party->no_run_of);
}

static void lock_visit(const struct lock_view *lock, int64_t now_ms, present_visit *see, void *data)
{
	struct run run;

	view_each(item, lock, holders) {
		party_fill(&run, RUN_HELD, item);
		run.lost = item->state == PARTY_LOST_RUN;
		run.held_ms = MAX(item->age_ms, 0);
		run.at_ms = stamp_ms(item->acquired_ts);
		see(lock->name, &run, data);
	}
	view_each(item, lock, waiters) {
		party_fill(&run, RUN_WAITING, item);
		run.waited_ms = MAX(item->waited_ms, 0);
		run.at_ms = now_ms;
		see(lock->name, &run, data);
	}
}

/* Calls `see` for each freeze, holder and waiter in `status`. `now_ms` is the time of that
 * status, in ms since 1970. */
static void present_each(
	const struct mount_view *status, int64_t now_ms, present_visit *see, void *data)
{
	struct run run;

	view_each(item, status, freezes) {
		run_fill(&run, RUN_FROZEN, &item->by, item->name);
		run.spares = item->spares;
		run.at_ms = item->since_ms;
		run.held_ms = now_ms > run.at_ms ? now_ms - run.at_ms : 0;
		snprintf(run.detail, sizeof(run.detail), "%s", item->reason);
		snprintf(run.label, sizeof(run.label), "%s", item->label);
		see(run.names, &run, data);
	}
	view_each(item, status, locks)
		lock_visit(item, now_ms, see, data);
}

/* ---- the holds that have not ended ---- */

/* Remembers each hold from its grant to its end, while the audit log is read. The line that ends a hold does not repeat
 * what the earlier lines said about that hold. If a locked file is renamed, its grant has the old path, and its end the new. */

/* The set of holds whose end has not been read from the log yet. Initialize it with zeros. */
struct holds {
	void *tree; /* the root of a tsearch(3) tree of the holds, ordered by token */
};

struct known_hold {
	uint64_t token;
	uint32_t outcome; /* reported before the hold ended, or OUTCOME_NONE */
	bool job;         /* true unless the log shows that the hold is a lease */
	bool grant_unread;
	uint32_t take; /* only the grant's line has it */
};

static int token_compare(const void *left, const void *right)
{
	const struct known_hold *a = left, *b = right;

	return (a->token > b->token) - (a->token < b->token);
}

static struct known_hold *hold_find(const struct holds *holds, uint64_t token)
{
	struct known_hold **found =
		tfind(&(struct known_hold){.token = token}, &holds->tree, token_compare);

	return found ? *found : NULL;
}

/* Remembers a hold's grant, or an outcome that was reported before the hold ended. `hold` is the hold's entry, or NULL
 * if it has none yet. Returns false if there is no memory. */
static bool hold_keep(struct holds *holds, struct known_hold *hold, const struct run *run)
{
	const struct known_hold news = {
		run->token, run->outcome, !run->lease, run->grant_unread, run->take};

	if (hold) {
		*hold = news;
		return true;
	}
	if (!(hold = malloc(sizeof(*hold))))
		return false;
	*hold = news;
	if (tsearch(hold, &holds->tree, token_compare))
		return true;
	free(hold);
	return false;
}

/* Returns true if `end` shows that a job lost its lock: the hold expired or was broken, or its host went down. An
 * ordinary lease is not a job, so its expiry or break is no loss. The line that ends a hold does not say whether it was
 * such a lease, so this looks at the grant (`hold`) and at the owner label. */
static bool is_lost(const struct run *end, const struct known_hold *hold)
{
	if (end->state == RUN_EXPIRED || end->state == RUN_BROKEN)
		return (hold && hold->job) || label_has_run(end->owner);
	return strcmp(end->reason, "gone") == 0 || strcmp(end->reason, "reboot") == 0;
}

/* Completes `end`, the end of a hold, from the hold's earlier log lines. `hold` is NULL if there are none. A success
 * that was reported earlier remains the outcome, unless `end` has an outcome of its own or the lock was lost. */
static void end_complete(struct run *end, const struct known_hold *hold)
{
	const uint32_t early = hold ? hold->outcome : OUTCOME_NONE;

	end->lost = end->outcome == OUTCOME_NONE && is_lost(end, hold);
	end->lingered = !hold || early != OUTCOME_NONE;
	if (end->outcome == OUTCOME_NONE && !end->lost)
		end->outcome = early;
}

/* Remembers a hold when `run` is its grant or reports its exit code. When `run` is the end or the current status of a
 * hold, adds what was remembered, such as that exit code, to `run`. Returns false if there is no memory. */
static bool holds_note(struct holds *holds, struct run *run)
{
	if (run->state > RUN_HELD)
		return true;
	struct known_hold *hold = hold_find(holds, run->token);

	if (hold && !run->take)
		run->take = hold->take;
	run->grant_unread = run->state != RUN_GRANTED && (!hold || hold->grant_unread);
	if (run->state == RUN_GRANTED || run->state == RUN_OUTCOME)
		return hold_keep(holds, hold, run);
	run->counted = hold && hold->outcome > OUTCOME_EXIT;
	if (run->counted)
		run->outcome = hold->outcome;
	if (run->state == RUN_HELD)
		return true;
	end_complete(run, hold);
	if (hold)
		tdelete(hold, &holds->tree, token_compare);
	free(hold);
	return true;
}

static void holds_finish(struct holds *holds)
{
	tdestroy(holds->tree, free);
	holds->tree = NULL;
}

/* ---- a pass over the log ---- */

#define REACH_LEAST (256 * 1024) /* bytes of the first trial pass */
#define REACH_GROWTH 8

#define PROGRESS_AFTER_MS 500
#define PROGRESS_EVERY_MS 100
#define PROGRESS_LINES 1024 /* log lines between two checks of the clock */
#define PROGRESS_TEXT "lokt: reading the log: "

/* The state of one pass over the audit log. */
struct pass {
	struct stats_query *query;
	int fd;       /* audit.jsonl */
	off_t from;   /* the pass skips the lines that begin before this offset */
	bool trial;   /* it counts nothing, and only finds out whether `from` is early enough */
	bool lacking; /* the result of a trial: earlier lines are needed */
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

/* Returns true if the report on `run` needs lines that the pass has not read. A hold that has ended needs its grant. A current
 * hold needs it only in the timeline of its lock, so that a leader who has held a lock for months does not slow every
 * report. A freeze is drawn from its first line, and a later line does not show whether it renews one. */
static bool run_lacks_lines(const struct stats_query *query, const struct run *run)
{
	const bool named = *query->target.name;

	if (run->state == RUN_HELD)
		return named && run->grant_unread;
	if (run_is_freeze(run))
		return named || (query->see && run->state != RUN_FROZEN);
	return run->grant_unread;
}

static bool target_has(const struct target *target, const char *name, const struct run *run)
{
	return strcmp(name, target->name) == 0 || strcmp(name, target->link) == 0 ||
		(run_is_freeze(run) && freeze_covers(name, target->name));
}

/* Passes a run of the lock `name` to the query's callback, if there is one. Otherwise adds the run to the tally and the
 * timeline, as far as the query asks for that lock. `early` is true if the run's log line is older than --since. */
static void name_note(struct pass *pass, const char *name, const struct run *run, bool early)
{
	struct stats_query *query = pass->query;
	const struct target *target = &query->target;

	if (*target->name && !target_has(target, name, run))
		return;
	if (pass->trial && !query->suffices) {
		pass->lacking |= !early && run_lacks_lines(query, run);
		return;
	}
	if (query->see) {
		query->see(name, run, query->data);
		return;
	}
	if (*target->name) {
		name = target->name;
		recent_runs_add(&query->recent, run, early);
		if (!early && run->waited_ms > query->longest_wait.waited_ms)
			query->longest_wait = *run;
	}
	if (!early)
		tally_add(&query->tally, name, run);
}

static void present_see(const char *name, const struct run *run, void *data)
{
	struct pass *pass = data;
	struct run known = *run;

	holds_note(&pass->holds, &known);
	name_note(pass, name, &known, false);
}

/* Stands in for the skipped grant of a current holder, so that the callback knows who was in the way of later requests. */
static void old_grant_see(const char *name, const struct run *run, void *data)
{
	const struct stats_query *query = data;
	struct run grant = *run;

	grant.state = RUN_GRANTED;
	if (run->state == RUN_HELD && run->at_ms < query->since_ms)
		query->see(name, &grant, query->data);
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
				name_note(pass, name, &line.run, early);
	}
	pass->bytes += len + 1;
	if (++pass->lines % PROGRESS_LINES == 0)
		progress_show(pass);
	return kind == LINE_BAD || line.seq != pass->last_seq || !strstr(text, pass->last_h);
}

/* Reads the log, beginning at pass::from, and gives each line to line_take(). Returns 0 or an errno. */
static int log_read(struct pass *pass)
{
	struct lines lines;
	struct stat st;
	char *text;
	size_t len;

	if (lseek(pass->fd, MAX(pass->from - 1, 0), SEEK_SET) < 0)
		return errno;
	if (hints_are_wanted() && fstat(pass->fd, &st) == 0)
		pass->size = (uint64_t)MAX(st.st_size - pass->from, 0);
	lines_init(&lines, pass->fd);
	int more = pass->from > 0 ? lines_next(&lines, &text, &len) : 1; /* the cut line */

	while (more > 0 && (more = lines_next(&lines, &text, &len)) > 0 &&
		line_take(pass, text, len))
		continue;
	more = more < 0 ? errno : 0;
	progress_erase(pass);
	lines_finish(&lines);
	return more;
}

/* Processes the runs in the log, and then the current holders, waiters and freezes in `status`. The caller sets the members of
 * `pass` up to `trial`, and zeros the rest. Returns 0 or an errno. */
static int pass_run(struct pass *pass, const struct mount_view *status)
{
	struct stats_query *query = pass->query;
	struct coverage *coverage = &query->coverage;

	pass->last_seq = (uint64_t)status->log.seq;
	pass->last_h = status->log.h;
	pass->progress_ms = monotonic_ms() + PROGRESS_AFTER_MS;
	*coverage = (struct coverage){0};
	if (pass->from > 0 && query->see && !pass->trial)
		present_each(status, query->now_ms, old_grant_see, query);
	const int err = log_read(pass);

	coverage->broken |= coverage->last_seq < pass->last_seq;
	pass->lacking |= coverage->first_seq == 0 || coverage->first_seq > pass->last_seq;
	/* A report on a period with a gap says where the log begins, and counts all its gaps. */
	pass->lacking |= query->since_ms && coverage->complete_ms >= query->since_ms;
	if (err == 0)
		present_each(status, query->now_ms, present_see, pass);
	holds_finish(&pass->holds);
	return err == 0 && query->tally.failed ? ENOMEM : err;
}

static bool is_held(const struct mount_view *status, const char *name, int64_t token)
{
	view_each(lock, status, locks)
		if (strcmp(lock->name, name) == 0)
			view_each(holder, lock, holders)
				if (holder->token == token)
					return true;
	return false;
}

/* Returns the time from which lines are needed. That is before --since if a command had failed by then and its processes still
 * hold the lock, because status.json does not have that outcome. */
static int64_t needed_since_ms(const struct stats_query *query, const struct mount_view *status)
{
	struct records *records = records_read(&query->target.mount, nullptr);
	int64_t since_ms = query->since_ms;

	view_each(record, records, jobs) {
		const struct last_run *last = &record->last;

		if (strcmp(last->event, "outcome") == 0 &&
			is_held(status, record->name, last->token))
			since_ms = MIN(since_ms, last->ended_ms);
	}
	view_free(records);
	return since_ms;
}

/* Returns the offset in the log `fd` from which on it has all the lines that the query needs. A trial of more than a quarter of
 * the log would save too little. */
static off_t start_find(struct stats_query *query, const struct mount_view *status, int fd)
{
	const off_t old =
		query->since_ms ? history_offset_before(fd, needed_since_ms(query, status)) : 0;
	struct stat st;

	if ((old == 0 && !query->suffices) || fstat(fd, &st) < 0)
		return 0;
	for (off_t reach = MAX(old ? st.st_size - old : 0, REACH_LEAST); reach <= st.st_size / 4;
		reach *= REACH_GROWTH) {
		struct pass pass = {
			.query = query, .fd = fd, .from = st.st_size - reach, .trial = true};
		const int err = pass_run(&pass, status);

		if ((!query->suffices || query->suffices(query->data)) && !pass.lacking && !err)
			return pass.from;
	}
	return 0;
}

/* Counts the runs in audit.jsonl and in `status`. Returns 0 or an errno. */
static int runs_count(struct stats_query *query, const struct mount_view *status)
{
	char path[PATH_MAX];
	int err = mount_path(&query->target.mount, "", "audit.jsonl", path);
	const int fd = err ? -1 : open(path, O_RDONLY | O_CLOEXEC);

	if (fd < 0)
		return err ? err : errno;
	const struct pass fresh = {.query = query, .fd = fd, .from = start_find(query, status, fd)};
	struct pass pass = fresh;

	err = pass_run(&pass, status);
	if (err == 0 && query->tally.overflowed) {
		tally_restart(&query->tally);
		pass = fresh;
		err = pass_run(&pass, status);
	}
	close(fd);
	return err;
}

int stats_query_run(struct stats_query *query)
{
	struct mount_view *status = mount_status_read(&query->target.mount);

	tally_init(&query->tally);
	if (!status)
		return errno;
	query->now_ms = status->now_ms;
	const int err = runs_count(query, status);

	view_free(status);
	tally_sort(&query->tally);
	recent_runs_close(&query->recent, query->since_ms);
	return err;
}
