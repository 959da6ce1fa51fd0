/* See service.h. */
#include "service.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/json.h"
#include "base/output.h"
#include "base/spelling.h"
#include "base/system.h"
#include "client/setup/mounts.h"
#include "client/setup/remount.h"
#include "client/setup/setup.h"
#include "core/base/mount_advice.h"
#include "core/base/password.h"
#include "ctrl_c.h"
#include "fs/os/placeholders.h"
#include "launch.h"
#include "shown_options.h"
#include "unit_file.h"
#include "unit_progress.h"

/* ---- dropped options ---- */

/* Tells an admin which options the system unit loses when `lokt mount` rewrites its drop-in file. */

/* The start of the drop-in's line with the options. */
#define DROP_IN_OPTIONS "Environment=\"OPTIONS=-o "

/* Decodes and returns the next character of a text that unit_file_quote() has escaped, and advances `*at`. Returns '\0'
 * at the end. */
static char unquoted_next(const char **at)
{
	unsigned byte;
	int len = 0;

	if (!**at || **at == '"')
		return '\0';
	if (sscanf(*at, "\\x%2x%n", &byte, &len) == 1) {
		*at += len;
		return (char)byte;
	}
	if (strncmp(*at, "%%", 2) == 0)
		++*at;
	return *(*at)++;
}

/* Extracts the mount options from the text of a drop-in file. It undoes two layers of escaping: that of the unit file,
 * and the backslashes that keep systemd from splitting $OPTIONS into words. */
static void options_read(char options[LAUNCH_OPTIONS], const char *drop_in)
{
	const char *at = strstr(drop_in, "\n" DROP_IN_OPTIONS);
	size_t len = 0;

	at = at ? at + strlen("\n" DROP_IN_OPTIONS) : "";
	for (char next; len + 1 < LAUNCH_OPTIONS && (next = unquoted_next(&at));)
		options[len++] = next == '\\' ? unquoted_next(&at) : next;
	options[len] = '\0';
}

static bool keeps_all(const struct launch *launch, const char *options)
{
	for (const char *at = options; *at; at += strcspn(at, ","), at += *at == ',')
		if (!options_have(launch->options, at, strcspn(at, ",")))
			return false;
	return true;
}

/* `drop_in` is the earlier text of that file. If it has an option that launch::options lacks, prints the commands that
 * bring back all of the earlier options. */
static void dropped_options_say(const struct launch *launch, const char *drop_in)
{
	char options[LAUNCH_OPTIONS], point[WORD_QUOTED];

	options_read(options, drop_in);
	if (keeps_all(launch, options))
		return;
	const char *lokt = remount_words("lokt", true);

	word_quote(point, launch->point);
	say("the systemd unit had options from an earlier mount, and this mount does not use them; "
	    "to mount with them again:\t%s unmount %s && %s mount --boot %s -o %s",
		lokt, point, lokt, point, options_quote(options));
}

/* ---- the unit ---- */

/* This name sorts before the override.conf of `systemctl edit`, so an admin's edits take precedence. */
#define DROP_IN "lokt-mount.conf"
#define STOCK_END "state=%S/lokt/%i $OPTIONS %f"
#define SPLITTERS " \t\n\"'\\" /* need a backslash where systemd splits a text into words */
#define JOURNAL_TEXT 16384
/* Time limits that keep a stalled journald from holding up the command. The limit for `journalctl --sync` is short,
 * since journald makes new lines readable before it syncs them. Reading gets more time, since a large journal on a cold
 * disk is slow. */
#define JOURNAL_SYNC_MS 2000
#define JOURNAL_READ_MS 15000

/* One attempt of this command to start or enable the unit of a mount point. */
struct unit_attempt {
	const char *point;
	char unit[UNIT_ROOM];
	bool chosen; /* the command has set the unit's options */
	bool was_starting; /* systemd was already trying to start the unit, so a failure must not stop it */
};

/* Returns true if `point` contains ${NAME} or $$. systemd expands these even in the path that it inserts for %f, so the
 * unit would mount somewhere else. */
static bool has_variable(const char *point)
{
	return fnmatch("*${*}*", point, 0) == 0 || strstr(point, "$$");
}

bool service_is_possible(const char *point)
{
	char unit[UNIT_ROOM], text[PATH_MAX];

	return geteuid() == 0 && systemd_runs() && !has_variable(point) &&
		unit_name(unit, SETUP_UNIT, point) &&
		program_call(ARGV("systemctl", "show", "--property=LoadState", unit), text,
			sizeof(text), true) == 0 &&
		strcmp(text, "LoadState=loaded") == 0;
}

bool service_suits(const struct launch *launch)
{
	return options_have(launch->options, "allow_other", strlen("allow_other"));
}

bool service_do(const char *verb, const char *point)
{
	char unit[UNIT_ROOM];

	unit_name(unit, SETUP_UNIT, point);
	return program_call(ARGV("systemctl", "-q", verb, unit), NULL, 0, false) == 0;
}

static bool units_reload(void)
{
	return program_call(ARGV("systemctl", "daemon-reload"), NULL, 0, false) == 0;
}

/* Returns true if this line of a unit file may set mount options. The ExecStart= line that Lokt installs does not
 * count, nor does that of an earlier release, which lacked bg. */
static bool line_gives_options(const char *line)
{
	if (strstr(line, "/loktfs -o allow_other,bg," STOCK_END) ||
		strstr(line, "/loktfs -o allow_other," STOCK_END))
		return false;
	return *line != '#' && *line != ';' &&
		(strstr(line, "OPTIONS=") || strstr(line, "EnvironmentFile") ||
			fnmatch("ExecStart[ =]*", line, 0) == 0);
}

/* systemctl cat prints the files that systemd has loaded, each below a comment with its path. */
bool service_is_edited(const char *point)
{
	static char text[1 << 16];
	char unit[UNIT_ROOM], *rest = text;
	const char *const cat[] = {"env", "SYSTEMD_COLORS=0", "systemctl", "cat", unit, NULL};
	bool ours = false;

	unit_name(unit, SETUP_UNIT, point);
	if (!units_reload() || program_call(cat, text, sizeof(text), false) != 0)
		return true;
	for (const char *line; (line = strsep(&rest, "\n"));) {
		if (strncmp(line, "# /", strlen("# /")) == 0)
			ours = strcmp(strrchr(line, '/') + 1, DROP_IN) == 0;
		if (!ours && line_gives_options(line + strspn(line, " \t")))
			return true;
	}
	return false;
}

static void drop_in_path(char path[PATH_MAX], const char *point)
{
	char unit[UNIT_ROOM];

	unit_name(unit, SETUP_UNIT, point);
	snprintf(path, PATH_MAX, "/etc/systemd/system/%s.d/" DROP_IN, unit);
}

bool service_has_chosen_log(const char *point)
{
	char path[PATH_MAX];

	drop_in_path(path, point);
	char *text = json_slurp(path);
	const bool has =
		text && strstr(text, DROP_IN_OPTIONS "state=") && !strstr(text, ",cluster=");

	free(text);
	return has;
}

/* Writes to `extras` the mount options that the installed unit does not pass by itself. Whitespace, quotes and
 * backslashes are escaped, because systemd splits $OPTIONS into words. A state= of -o stays even if it is the unit's own,
 * because that tells the daemon that a cluster's host may start alone there. */
static void extras_find(const struct launch *launch, char extras[2 * LAUNCH_OPTIONS])
{
	char given[PATH_MAX] = "allow_other,bg,state=" SETUP_STATES, *to = extras;

	if (!launch->wanted || !strstr(launch->wanted, "state="))
		instance_escape(given + strlen(given), launch->point);
	for (const char *at = launch->options; *at; at += *at == ',') {
		const char *end = at + strcspn(at, ",");

		if (options_have(given, at, (size_t)(end - at)))
			at = end;
		else if (to > extras)
			*to++ = ',';
		for (; at < end; *to++ = *at++)
			if (strchr(SPLITTERS, *at))
				*to++ = '\\';
	}
	*to = '\0';
}

/* Makes the unit wait for the disk of the state directory in `options`, which begin with "state=". That setting follows no symbolic
 * links, and knows no C escapes. */
static void disk_require(FILE *file, const char *options)
{
	char real[PATH_MAX];

	path_resolve(real, options_state(options));
	fputs("[Unit]\nRequiresMountsFor=", file);
	for (const char *at = real; *at; fputc(*at++, file))
		if (strchr(SPLITTERS "%", *at))
			fputc(*at == '%' ? '%' : '\\', file);
	fputc('\n', file);
}

static bool drop_in_write(char *path, const struct launch *launch, const char *extras)
{
	FILE *file = unit_file_create(path);

	if (file)
		fputs("# Written by lokt mount.\n", file);
	if (file && strncmp(extras, "state=", strlen("state=")) == 0)
		disk_require(file, launch->options);
	if (file && *extras) {
		fputs("[Service]\n" DROP_IN_OPTIONS, file);
		unit_file_quote(file, extras, false);
		fputs("\"\n", file);
	}
	return unit_file_finish(file, path);
}

/* Gives the drop-in file its final text, or removes it and its empty folder if `text` is NULL. */
static void drop_in_settle(char *path, const char *text)
{
	unit_file_restore(path, text);
	*strrchr(path, '/') = '\0';
	rmdir(path);
}

#define PASSWORD_ADVICE "into a file with mode 0600, and mount with user=NAME,password_file=FILE"

/* Checks that the unit's `options` do not show etcd's password to all users. Pass NULL if the unit keeps its options. Returns false
 * after a message if they have a new password. A password that the drop-in has already only gets a warning, since a refusal
 * would not hide it. */
static bool password_check(const char *point, const char *options)
{
	char path[PATH_MAX], earlier[LAUNCH_OPTIONS];
	size_t len = 0, earlier_len = 0;

	drop_in_path(path, point);
	char *text = json_slurp(path);

	options_read(earlier, text ? text : "");
	free(text);
	const char *shown = password_find(earlier, &earlier_len);
	const char *password = password_find(options ? options : earlier, &len);

	if (!password)
		return true;
	if (shown && len == earlier_len && memcmp(password, shown, len) == 0) {
		say("every user can read etcd's password in %s; change it, put the new one " PASSWORD_ADVICE,
			path);
		return true;
	}
	say("cannot give etcd's password to the systemd unit of %s, where every user could read it; "
	    "put it " PASSWORD_ADVICE,
		point);
	return false;
}

/* Gives the unit the options of `launch`, and calls `act`. If either fails, it restores the unit's earlier options. */
static bool options_try(const struct launch *launch, const struct unit_attempt *attempt,
	bool (*act)(const struct unit_attempt *))
{
	static char extras[2 * LAUNCH_OPTIONS];
	char path[PATH_MAX];

	if (!password_check(launch->point, launch->options))
		return false;
	extras_find(launch, extras);
	drop_in_path(path, launch->point);
	char *earlier = json_slurp(path);
	const bool changes = earlier || *extras;
	const pid_t rescuer = changes && attempt->was_starting
		? unit_rescuer_fork(false, attempt->unit, path, earlier)
		: -1;

	ctrl_c_defer();
	const bool loaded = !changes ||
		(drop_in_write(path, launch, extras) &&
			ctrl_c_systemctl(false, "daemon-reload", NULL, false));
	const bool done = loaded && ctrl_c_level() == INTERRUPT_NONE && act(attempt);

	/* After a failure, restore the earlier drop-in. A drop-in that sets no options is removed, but only after
	 * success, since a removed file could not be restored on a full disk. */
	if (changes && (!done || !*extras)) {
		drop_in_settle(path, done ? NULL : earlier);
		if (!done && attempt->was_starting)
			unit_start_over(false, attempt->unit);
		else
			ctrl_c_systemctl(false, "daemon-reload", NULL, false);
	}
	unit_rescuer_dismiss(rescuer);
	if (done && earlier && launch->unnoted)
		dropped_options_say(launch, earlier);
	ctrl_c_resume(!done);
	free(earlier);
	return done;
}

/* Removes the unit's state directory if it is empty. systemd creates it before the daemon runs, and a leftover
 * directory would make commands report a system mount that is down. */
static void empty_state_remove(const char *point)
{
	char path[PATH_MAX] = SETUP_STATES;

	instance_escape(path + strlen(path), point);
	rmdir(path);
}

/* Returns the part of the error message that says whether the unit keeps retrying after a failed attempt. */
static const char *sequel_of(const struct unit_attempt *attempt)
{
	if (!attempt->chosen)
		return ", and keeps retrying";
	return attempt->was_starting ? ", and keeps retrying with its earlier options" : "";
}

/* Reads the unit's journal. If the unit has not `started`, prints why; otherwise repeats the daemon's warnings about
 * earlier locks. If this command has set the options, it leaves out the warning about a changed state directory,
 * because the user either asked for that change or has been warned already. */
static void journal_repeat(const struct unit_attempt *attempt, struct timespec since, bool started)
{
	char from[48], match[UNIT_ROOM + 16], said[JOURNAL_TEXT] = "", *rest = said;
	const char *cause = service_has_chosen_log(attempt->point)
		? "see the system log, and check that the disk of its state directory can be mounted"
		: "see the system log";

	snprintf(from, sizeof(from), "--since=@%lld.%06ld", (long long)since.tv_sec,
		(long)since.tv_nsec / 1000);
	snprintf(match, sizeof(match), "_SYSTEMD_UNIT=%s", attempt->unit);
	program_call_within(ARGV("journalctl", "--sync"), said, sizeof(said), JOURNAL_SYNC_MS);
	program_call_within(ARGV("journalctl", "-q", "-ocat", "-n20", from, match), said,
		sizeof(said), JOURNAL_READ_MS);
	output_flush();
	/* The journal has no marks, so wrapping its lines could break a command. */
	for (char *line; (line = strsep(&rest, "\n"));) {
		const bool is_warning = strstr(line, WAS_SERVED) && !strstr(line, CANNOT_MOUNT);

		text_clean(line);
		if (is_warning && started && !(attempt->chosen && strstr(line, NOW_USES)))
			fprintf(stderr, "%s\n", line);
		else if (!is_warning && *line)
			cause = line;
	}
	if (!started)
		fprintf(stderr, "lokt: %s does not start%s: %s\n", attempt->unit,
			sequel_of(attempt), cause);
}

/* Leaves the links in the mount point. The unit's daemon may write only where root could without its privileges, so it cannot do
 * that in a folder of a user, or with mode 0555. Returns true if the folder had no links before. */
static bool point_protect(const char *point)
{
	const int dir = mounts_find(point, &(struct mount_line){0})
		? -1
		: open(point, O_PATH | O_DIRECTORY | O_CLOEXEC);

	if (dir < 0)
		return false;
	const bool bare = faccessat(dir, "locks", F_OK, AT_SYMLINK_NOFOLLOW) != 0;

	placeholders_make(dir, point);
	close(dir);
	return bare;
}

/* Restarts the unit. If the restart is cancelled, or fails with options that this command has set, the unit is stopped. A unit that
 * systemd was already trying to start is left to keep trying. */
static bool unit_restart(const struct unit_attempt *attempt)
{
	struct timespec since;

	clock_gettime(CLOCK_REALTIME, &since);
	const bool was_bare = point_protect(attempt->point);
	const bool started = ctrl_c_systemctl(false, "restart", attempt->unit, true);

	if (!started && !attempt->was_starting &&
		(attempt->chosen || ctrl_c_level() == INTERRUPT_FINAL)) {
		ctrl_c_systemctl(false, "stop", attempt->unit, false);
		empty_state_remove(attempt->point);
		if (was_bare)
			placeholders_remove(attempt->point);
	}
	if (ctrl_c_level() != INTERRUPT_FINAL)
		journal_repeat(attempt, since, started);
	return started;
}

static bool unit_enable_await(const struct unit_attempt *attempt)
{
	return ctrl_c_systemctl(false, "enable", attempt->unit, false);
}

bool service_start(const char *point)
{
	struct unit_attempt attempt = {.point = point};

	attempt.was_starting = unit_is_starting(false, unit_name(attempt.unit, SETUP_UNIT, point));
	password_check(point, nullptr);
	ctrl_c_defer();
	const bool started = unit_restart(&attempt);

	ctrl_c_resume(!started);
	return started;
}

bool service_launch(const struct launch *launch)
{
	struct unit_attempt attempt = {.point = launch->point, .chosen = true};

	attempt.was_starting =
		unit_is_starting(false, unit_name(attempt.unit, SETUP_UNIT, launch->point));
	return options_try(launch, &attempt, unit_restart);
}

bool service_enable(const struct launch *launch)
{
	struct unit_attempt attempt = {.point = launch->point, .chosen = true};

	unit_name(attempt.unit, SETUP_UNIT, launch->point);
	return options_try(launch, &attempt, unit_enable_await);
}
