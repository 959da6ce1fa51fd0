/* See why_output.h. */
#include "why_output.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/moment.h"
#include "base/output.h"
#include "base/prose.h"
#include "base/str.h"
#include "client/cluster.h"
#include "client/saved_stderr.h"
#include "client/mount/mount.h"
#include "client/setup/remount.h"
#include "client/setup/setup.h"
#include "client/mount/timed_call.h"
#include "client/view/view.h"
#include "core/base/word.h"
#include "explain/why/reasons.h"

#define LABEL "  output  "
#define INDENT "          "
#define OWN_LOG "; see the job's own log"
/* What saved_stderr_fetch() returns if the caller has no home folder of its own. */
#define HOMELESS "-"
/* How far the times that guard saved for a run may differ from the daemon's times. */
#define SLACK_MS 5000

struct output_query {
	const struct mount *mount;
	const struct reasons *reasons;
	const struct records *records;
	bool homeless;
};

static int64_t start_of(const struct last_run *last)
{
	return last->ended_ms - last->held_ms;
}

/* Returns when the saved run failed, which is when its output was saved. The result is never before the run's start,
 * although a file server with a slow clock may date the file earlier. */
static int64_t failure_ms(const struct saved_stderr *saved)
{
	return MAX(saved->start_ms, saved->written_ms);
}

/* Returns true if the saved output belongs to the run `last` of jobs.json. The tokens must match and the times must
 * overlap, because a mount with a new log repeats tokens. The two start times cannot simply be compared, since
 * `held_ms` leaves out the time for which the machine was suspended. */
static bool is_of_run(const struct saved_stderr *saved, const struct last_run *last)
{
	return last->token == (int64_t)saved->token &&
		failure_ms(saved) >= start_of(last) - SLACK_MS &&
		saved->start_ms <= last->ended_ms + SLACK_MS;
}

/* Returns true if `record` is the caller's job, and the job has run again since the saved failure but has not
 * succeeded, so that it is still in trouble. */
static bool is_unresolved(const struct saved_stderr *saved, const struct output_query *query,
	const struct record *record)
{
	return record == query->reasons->job && record->trouble && record->failures > 0 &&
		record->last.token != (int64_t)saved->token &&
		record->success_ms <= failure_ms(saved);
}

/* Returns true if the job has failed since its last success, but its last run has no outcome, as with a lease that was
 * taken by hand. */
static bool failed_earlier(const struct record *record)
{
	return record->failures > 0 && record->last.result == LAST_UNTOLD;
}

/* Returns true if the saved output can be deleted, because it belongs neither to the last run of a watched job nor to
 * an unresolved failure. The output of a run that still holds the lock is kept, since that run's outcome may not be
 * recorded yet. */
static bool is_stale(const struct saved_stderr *saved, const struct output_query *query)
{
	view_each(holder, query->reasons->status, holders)
		if (holder->token == (int64_t)saved->token)
			return false;
	view_each(record, query->records, jobs)
		if (strcmp(record->name, query->reasons->name) == 0 && record->watched &&
			(is_of_run(saved, &record->last) || is_unresolved(saved, query, record)))
			return false;
	return true;
}

/* Returns the caller's saved output for the lock, and deletes the cache file if it is stale. Without such a file it
 * returns "", or HOMELESS if the caller has no home folder. It runs under timed_call(), because a home folder may
 * hang. */
static char *saved_stderr_fetch(const void *data)
{
	const struct output_query *query = data;
	char *text = saved_stderr_read(query->mount, query->reasons->name);
	struct saved_stderr saved;

	if (text && saved_stderr_parse(&saved, text) && is_stale(&saved, query))
		saved_stderr_remove(query->mount, query->reasons->name);
	if (text)
		return text;
	return strdup(saved_stderr_has_home() ? "" : HOMELESS);
}

/* Returns the number of bytes in the first `room` UTF-8 characters of `line`. */
static int part_len(const char *line, size_t room)
{
	int len = 0;

	while (line[len] && ((line[len] & 0xc0) == 0x80 || room-- > 0))
		len++;
	return len;
}

/* Prints a job's output, wrapped to the terminal's width, with `label` before the first line. Every printed line gets a
 * "|", so that the job's text cannot be mistaken for Lokt's own. */
static void lines_print(char *lines, const char *label)
{
	const size_t width = output_width(), margin = strlen(INDENT "| ");
	const size_t room = width > margin ? width - margin : SIZE_MAX;

	for (char *line; (line = strsep(&lines, "\n")) && *line;) {
		text_clean(line);
		for (; *line; label = INDENT) {
			const int len = part_len(line, room);

			printf("%s| %.*s\n", label, len, line);
			line += len;
		}
	}
}

static const char *sink_text(const struct saved_stderr *saved)
{
	static const char advice[] = "; >>FILE 2>&1 keeps its last lines";
	const char *file = *saved->file ? saved->file : "a deleted file";

	switch (saved->sink) {
	case SINK_FILE: return file;
	case SINK_STILL: return str("%s, which did not grow during the run" OWN_LOG, file);
	case SINK_CUT: return str("%s, which was cut during the run", file);
	case SINK_CLOSED: return str("%s, which the job's user cannot read", file);
	case SINK_PIPE: return str("a pipe%s", advice);
	case SINK_TERMINAL: return str("a terminal%s", advice);
	case SINK_NULL: return str("/dev/null%s", advice);
	default: return NULL;
	}
}

/* Prints where a run's standard error went, and its saved lines. Returns false without printing if it went to the
 * journal or to an unknown place. `run` is a phrase that identifies the run, or "" for the job's last run. */
static bool saved_stderr_print(struct saved_stderr *saved, const char *run)
{
	const bool only_lines = *saved->lines && !*saved->file;

	text_clean(saved->file);
	const char *text = sink_text(saved);

	if (!text)
		return false;
	if (saved->sink == SINK_STILL && !*saved->file) /* as under Debian's cron */
		prose_item(LABEL, "%s\n", str_join(" ", run, "did not reach guard" OWN_LOG));
	else if (!only_lines)
		prose_item(LABEL, "%s\n", str_join(" ", run, str("went to %s", text)));
	else if (*run)
		prose_item(LABEL, "%s\n", run);
	lines_print(saved->lines, only_lines && !*run ? LABEL : INDENT);
	return true;
}

/* Prints where the output is, and a command that shows it. The command is never wrapped, so that it can be copied. */
static void command_print(const char *where, const char *command)
{
	prose_item(LABEL, "%s; see:\n", where);
	printf(INDENT "%s\n", command);
}

/* Returns a journalctl command that prints a run's output, newest lines first. It selects by time, since the last line
 * of a user's unit may lack the unit's name and its invocation id. It also selects by uid, except for root, whose jobs
 * may run steps as other users. */
static const char *journal_command(int64_t from_ms, int64_t until_ms, int64_t uid)
{
	return str("journalctl -r -S @%" PRId64 " -U @%" PRId64 "%s _TRANSPORT=stdout",
		from_ms / 1000, until_ms / 1000 + 2, str_if(uid != 0, " _UID=%" PRId64, uid));
}

/* Returns the uid of the run that has put a job in trouble, or -1. The record of a declared watch has only the uid of
 * the declaration's owner, so the run is then looked up in the users' own records. */
static int64_t runner_find(const struct records *records, const struct record *record)
{
	const int64_t token = record->last.token;

	if (!record->declared)
		return record->uid;
	view_each(other, records, jobs) {
		const struct last_run *last = &other->last;
		const bool failed = other->failures > 0 && last->ended_ms >= record->success_ms;

		if (strcmp(other->name, record->name) != 0 || other->declared)
			continue;
		if (failed_earlier(record) ? failed : last->token == token)
			return other->uid;
	}
	return -1;
}

static bool ran_elsewhere(const struct mount *mount, const struct last_run *last)
{
	struct cluster_view *cluster = cluster_read(mount);
	const bool elsewhere = cluster && *last->host && !cluster_is_own_name(cluster, last->host);

	view_free(cluster);
	return elsewhere;
}

/* Prints a sudo command that runs `lokt why` as `user`, who can see the output. The command may need --mount, because
 * sudo drops LOKT_MOUNT. sudo also needs a # before a numeric uid. */
static void user_point(const struct output_query *query, const char *user)
{
	char who[WORD_QUOTED], root[WORD_QUOTED], lokt[WORD_QUOTED];
	const bool named = mount_named(NULL) || strcmp(advice_lokt(), "lokt") != 0;

	word_quote(who, str("%s%s", str_if(isdigit((unsigned char)*user), "#"), user));
	word_quote(root, query->mount->root);
	remount_sudo_word(lokt, "lokt");
	command_print(str("is shown only to %s", user),
		str("sudo -u %s %s%s why %s", who, lokt, str_if(named, " --mount %s", root),
			query->reasons->name));
}

/* Prints an ssh command that runs `lokt why` on `host`, where the job ran. `user` is the job's user, or "" if that is
 * the caller or is unknown. */
static void host_point(const char *name, const char *host, const char *user)
{
	char word[WORD_QUOTED];

	word_quote(word, str_join("@", user, host));
	command_print(str("is shown only on %s", host), str("ssh %s lokt why %s", word, name));
}

/* Prints hints for a run of the caller on this host whose output was not saved: that the home folder is unusable, or
 * that the journal may have the output. */
static void absence_print(const struct output_query *query, const struct record *record)
{
	const struct last_run *last = &record->last;
	int64_t from_ms = start_of(last);

	if (failed_earlier(record))
		from_ms = record->success_ms;
	if (query->homeless)
		prose_item(LABEL,
			"was not kept: your home folder is missing or is another user's; "
			"set HOME to a folder of your own, for the job and here\n");
	if (systemd_runs())
		command_print("may be in the journal",
			journal_command(from_ms, last->ended_ms, query->reasons->caller.uid));
}

/* Says where to look for the output of a run whose lines the caller does not have. */
static void place_print(const struct output_query *query, const struct record *record)
{
	const struct last_run *last = &record->last;
	const int64_t uid = runner_find(query->records, record), own = query->reasons->caller.uid;
	char user[USER_TEXT] = "";

	if (uid >= 0 && uid != own)
		user_spell(user, uid);
	if (ran_elsewhere(query->mount, last))
		host_point(query->reasons->name, last->host, user);
	else if (*user)
		user_point(query, user);
	else if (uid == own)
		absence_print(query, record);
}

/* Shows the saved run, which is the job's last run or an `earlier` one. */
static void run_print(const struct output_query *query, const struct record *record,
	struct saved_stderr *saved, bool earlier)
{
	const struct last_run *last = &record->last;
	const int64_t until_ms = earlier ? MAX(start_of(last), failure_ms(saved)) : last->ended_ms;
	char began[MOMENT_TEXT];

	moment_spell(began, saved->start_ms);
	const char *run = str_if(earlier, "of a failed run that began at %s", began);

	if (saved->sink == SINK_JOURNAL)
		command_print(str_join(" ", run, "went to the journal"),
			journal_command(saved->start_ms, until_ms, query->reasons->caller.uid));
	else if (!saved_stderr_print(saved, run))
		place_print(query, record);
}

static void record_print(
	const struct output_query *query, const struct record *record, struct saved_stderr *saved)
{
	const struct last_run *last = &record->last;

	if (last->result == LAST_NONE || last->result == LAST_OK)
		return;
	if (saved && is_of_run(saved, last))
		run_print(query, record, saved, false);
	else if (saved && failed_earlier(record) && is_unresolved(saved, query, record))
		run_print(query, record, saved, true);
	else if (record->trouble)
		place_print(query, record);
}

void why_output_print(
	const struct mount *mount, const struct reasons *reasons, const struct records *records)
{
	struct output_query query = {.mount = mount, .reasons = reasons, .records = records};
	struct saved_stderr saved;

	if (!records || records->loading)
		return;
	char *text = timed_call(saved_stderr_fetch, &query);
	const bool found = text && saved_stderr_parse(&saved, text);

	query.homeless = text && strcmp(text, HOMELESS) == 0;
	free(text);
	view_each(record, records, jobs)
		if (strcmp(record->name, reasons->name) == 0 && record->watched)
			record_print(&query, record, found ? &saved : NULL);
}
