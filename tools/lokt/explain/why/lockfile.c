/* See lockfile.h. */
#include "lockfile.h"

#include <errno.h>
#include <inttypes.h>
#include <regex.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "client/cluster.h"
#include "base/duration.h"
#include "base/prose.h"
#include "client/proc/keeper.h"
#include "base/moment.h"
#include "base/str.h"
#include "client/proc/process.h"
#include "client/mount/target.h"
#include "base/user.h"
#include "client/view/view.h"

#define MINUTE_MS 60000
#define OPENERS_SHOWN 5

/* Sets the verdict and its reason. Returns true. */
static bool decide(struct lockfile *lockfile, enum use use, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

static bool decide(struct lockfile *lockfile, enum use use, const char *format, ...)
{
	va_list args;

	lockfile->use = use;
	va_start(args, format);
	vsnprintf(lockfile->because, sizeof(lockfile->because), format, args);
	va_end(args);
	return true;
}

/* Returns true if the last component of `path` has a word like "lock" or "pid". For example, x.lock matches, but
 * blocklist does not. */
static bool is_named_as_lock(const char *path)
{
	regex_t words;
	bool found;

	if (regcomp(&words, "([^a-zA-Z](lock|lck|pid|LOCK|LCK|PID)|Lock)(file|dir)?([^a-zA-Z]|$)",
		    REG_EXTENDED | REG_NOSUB) != 0)
		return false;
	found = regexec(&words, strrchr(path, '/'), 0, NULL, 0) == 0;
	regfree(&words);
	return found;
}

/* Returns true if the file looks like a lock file, or cannot be read. Data must never be reported as stale, so being
 * empty or containing just any pid is enough only in run/. In files/, a number may be a counter, and an empty file a
 * marker. */
static bool is_lock_file(
	const struct clues *clues, const struct target *target, const struct file_view *file)
{
	if (clues->error || is_named_as_lock(target->path))
		return true;
	if (clues->pid && (clues->pid == file->by.pid || clues->pid == file->for_pid))
		return true;
	return strncmp(target->name, "run", 3) == 0 && (clues->empty || clues->pid);
}

/* Sets the verdict and returns true if a process that is connected with the file still runs: one that has it open, the
 * one whose pid it contains, its creator, or the one for which it was made. The verdict is USE_LIVE, or USE_UNKNOWN if
 * nobody has the file open and the pid in it has ended. */
static bool live_judge(struct lockfile *lockfile, const struct file_view *file)
{
	const struct clues *clues = &lockfile->clues;
	const bool creator = strcmp(file->pid_status, "alive") == 0;
	const int64_t pid = creator ? file->by.pid : file->for_pid;
	const char *role = creator ? "which made it" : "for which it was made";

	if (clues->life == LIFE_ALIVE && !clues->guessed)
		return decide(lockfile, USE_LIVE, "it names pid %" PRId64 ", which is running",
			clues->pid);
	if (file->opens > 0)
		return decide(lockfile, USE_LIVE, "a process has it open");
	if (!creator && strcmp(file->for_status, "alive") != 0)
		return false;
	if (clues->life == LIFE_DEAD)
		return decide(lockfile, USE_UNKNOWN,
			"pid %" PRId64 " in it has ended, but pid %" PRId64 ", %s, is running",
			clues->pid, pid, role);
	return decide(lockfile, USE_LIVE, "pid %" PRId64 ", %s, is running", pid, role);
}

/* If the lock file's process may still run but cannot be checked from here, sets the verdict to USE_UNKNOWN, with the
 * reason, and returns true. */
static bool doubt_judge(
	struct lockfile *lockfile, const struct mount *mount, const struct file_view *file)
{
	const struct clues *clues = &lockfile->clues;

	if (clues->error)
		return decide(
			lockfile, USE_UNKNOWN, "it cannot be read: %s", strerror(clues->error));
	if (*file->written_on)
		return decide(lockfile, USE_UNKNOWN,
			"it was made on %s and changed on %s; check its process there",
			file->by.host, file->written_on);
	if (file->by.remote)
		return decide(lockfile, USE_UNKNOWN,
			"it was made on %s, whose processes cannot be checked from here; %s",
			file->by.host,
			host_has_left(mount, &file->by)
				? "that host is gone, so remove the file if its program has ended"
				: "run lokt why there");
	if (clues->guessed)
		return decide(lockfile, USE_UNKNOWN,
			"the number %" PRId64 " in it is the pid of a running process", clues->pid);
	if (clues->life == LIFE_REUSED)
		return decide(lockfile, USE_UNKNOWN,
			"pid %" PRId64 " in it is running, but seems younger than the file",
			clues->pid);
	if (clues->pid && clues->life == LIFE_UNKNOWN)
		return decide(lockfile, USE_UNKNOWN, "pid %" PRId64 " in it may be of another %s",
			clues->pid, *file->by.host ? "host" : "pid namespace");
	if (strcmp(file->pid_status, "dead") != 0 || strcmp(file->for_status, "unknown") == 0)
		return decide(
			lockfile, USE_UNKNOWN, "the daemon cannot see the process that made it");
	if (clues->crowded)
		return decide(lockfile, USE_UNKNOWN, "the files in it may be in use");
	return false;
}

/* If the file changed too recently to be called stale, sets the verdict to USE_UNKNOWN and returns true. Some programs
 * have another process touch their lock file now and then to show that it is in use. */
static bool recent_judge(struct lockfile *lockfile, const struct file_view *file)
{
	const int64_t age = moment_now_ms() - lockfile->clues.touched_ms;
	const bool touched = moment_age_ms(file->created_ts) - age > MINUTE_MS / 6;
	const int64_t quiet = MINUTE_MS * (touched ? 5 : lockfile->clues.pid ? 0 : 1);
	char left[DURATION_TEXT];

	if (quiet == 0 || age >= quiet)
		return false;
	duration_spell(left, quiet - age);
	return decide(lockfile, USE_UNKNOWN,
		"its creator has ended, but it was touched recently; ask again in %s", left);
}

static bool file_judge(struct lockfile *lockfile, const struct target *target,
	const struct lock_view *status, enum past past)
{
	const struct file_view *file = &status->file;
	const struct clues *clues = &lockfile->clues;

	if (status->holders)
		return decide(lockfile, USE_LOCKED, "a process holds its lock");
	if (status->lost)
		return decide(
			lockfile, USE_LIVE, "a job on this host still runs under a lost lock");
	if ((clues->error == ENOENT || clues->error == ENOTDIR) && !file->exists)
		return decide(lockfile, USE_FREE, "there is no such file");
	if (past == PAST_LOCKED || status->nwaiters > 0)
		return decide(lockfile, USE_FREE,
			"programs lock it with flock or fcntl, so the file can stay");
	if (!is_lock_file(clues, target, file))
		return decide(
			lockfile, USE_FREE, "it is not locked, and does not look like a lock file");
	if (live_judge(lockfile, file) || doubt_judge(lockfile, &target->mount, file) ||
		recent_judge(lockfile, file))
		return true;
	if (clues->pid)
		return decide(lockfile, USE_STALE, "it names pid %" PRId64 ", which has ended",
			clues->pid);
	if (past == PAST_UNKNOWN && strcmp(file->type, "file") == 0)
		return decide(lockfile, USE_FREE,
			"it is not locked; it is stale only if a program takes its existence for the lock");
	return decide(
		lockfile, USE_STALE, "the process that made it has ended, and none has it open");
}

void lockfile_judge(struct lockfile *lockfile, const struct target *target,
	struct lock_view *status, enum past past)
{
	clues_find(&lockfile->clues, target, status);
	file_judge(lockfile, target, status, past);
	if (status->file.opens > 0)
		openers_find(target->mount.root, target->path, status);
}

const char *life_word(enum life life)
{
	static const char *const words[] = {"unknown", "alive", "reused", "dead"};

	return words[life];
}

bool lockfile_blocks(const struct lockfile *lockfile)
{
	return lockfile->use != USE_FREE && lockfile->use != USE_LOCKED;
}

/* Prints a process as "pid 4123 (running: backup.sh)". If `start_ns` is positive, the command is shown only if the process
 * began at that time, because its pid may have been reused. */
static void process_print(int64_t pid, int64_t start_ns, const char *status)
{
	char command[PROCESS_COMMAND] = "";

	if (strcmp(status, "unknown") != 0 && (start_ns <= 0 || start_ns == process_start_ns(pid)))
		process_command(pid, command);
	if (pid <= 0)
		prose("a process that the daemon cannot see");
	else if (strcmp(status, "alive") == 0 || strcmp(status, "reused") == 0)
		prose("pid %" PRId64 " (running%s%s)", pid, *command ? ": " : "", command);
	else
		prose("pid %" PRId64 " (%s)", pid,
			strcmp(status, "dead") == 0 ? "ended" : "not visible");
}

static void creator_print(const struct file_view *file)
{
	const int64_t made = moment_age_ms(file->created_ts);
	const int64_t changed = moment_age_ms(file->modified_ts);
	char age[DURATION_TEXT], user[USER_TEXT], host[80] = "";

	duration_spell(age, made > 0 ? made : 0);
	user_spell(user, file->by.uid);
	prose_item(
		str("  %-7s ", file->type), "of %s, made %s ago (%s)", user, age, file->created_ts);
	duration_spell(age, changed);
	if (changed >= 0 && made - changed > 1000)
		prose(", changed %s ago", age);
	prose("\n");
	prose_item("  made    ", "by ");
	process_print(file->by.pid, file->start_ns, file->pid_status);
	if (file->for_pid > 0) {
		prose(" for ");
		process_print(file->for_pid, file->for_start_ns, file->for_status);
	}
	host_append(host, sizeof(host), &file->by);
	prose("%s\n", host);
}

void lockfile_print(const struct lockfile *lockfile, const struct lock_view *status)
{
	const struct file_view *file = &status->file;
	const int64_t pid = lockfile->clues.pid, outer = lockfile->clues.outer;
	int shown = 0;

	if (!file->exists)
		return;
	creator_print(file);
	if (pid && !lockfile->clues.guessed && lockfile->use != USE_FREE) {
		prose_item("  names   ", "%s", "");
		process_print(outer > 0 ? outer : pid, 0, life_word(lockfile->clues.life));
		if (outer > 0 && outer != pid)
			prose(", which is pid %" PRId64 " in its container", pid);
		prose("\n");
	}
	view_each(opener, file, openers) {
		if (shown++ == OPENERS_SHOWN) {
			prose("          and %d more\n", view_count(file->openers) - OPENERS_SHOWN);
			break;
		}
		prose_item("  open    ", "in ");
		process_print(opener->value, 0, "alive");
		prose("\n");
	}
}
