/* See service.h. */
#include "service.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/output.h"
#include "base/system.h"
#include "client/setup.h"
#include "unit_file.h"

#define DROP_IN                                                                                    \
	"lokt-mount.conf" /* sorts before the override.conf of systemctl edit, which so wins */
#define STOCK_END "state=%S/lokt/%i $OPTIONS %f"

/* systemd replaces ${NAME} and $$ also in the text of %f, so the unit would mount somewhere else. */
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

/* The ExecStart= of the installed unit gives none of the admin's options. An earlier release had it without bg. */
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

static bool drop_in_remove(const char *point)
{
	char path[PATH_MAX];

	drop_in_path(path, point);
	if (unlink(path) != 0)
		return true;
	*strrchr(path, '/') = '\0';
	rmdir(path);
	return units_reload();
}

/* Writes the options that the unit does not give itself, escaped for the splitting of $OPTIONS into words. */
static void extras_find(const struct launch *launch, char extras[2 * LAUNCH_OPTIONS])
{
	char given[PATH_MAX] = "allow_other,bg,state=" SETUP_STATES, *to = extras;

	instance_escape(given + strlen(given), launch->point);
	for (const char *at = launch->options; *at; at += *at == ',') {
		const char *end = at + strcspn(at, ",");

		if (options_have(given, at, (size_t)(end - at)))
			at = end;
		else if (to > extras)
			*to++ = ',';
		for (; at < end; *to++ = *at++)
			if (strchr(" \t\n\"'\\", *at))
				*to++ = '\\';
	}
	*to = '\0';
}

bool service_configure(const struct launch *launch)
{
	static char extras[2 * LAUNCH_OPTIONS];
	char path[PATH_MAX];
	FILE *file;

	extras_find(launch, extras);
	if (!*extras)
		return drop_in_remove(launch->point);
	drop_in_path(path, launch->point);
	if ((file = unit_file_create(path))) {
		fputs("# Written by lokt mount.\n[Service]\nEnvironment=\"OPTIONS=-o ", file);
		unit_file_quote(file, extras, false);
		fputs("\"\n", file);
	}
	return unit_file_finish(file, path) && units_reload();
}

/* systemd creates the state directory before the daemon runs. Left behind, it would count as a system mount that is down. */
static void empty_state_remove(const char *point)
{
	char path[PATH_MAX] = SETUP_STATES;

	instance_escape(path + strlen(path), point);
	rmdir(path);
}

bool service_start(const char *point, bool undo)
{
	char unit[UNIT_ROOM], since[32], match[UNIT_ROOM + 16], said[4096];

	unit_name(unit, SETUP_UNIT, point);
	snprintf(since, sizeof(since), "--since=@%lld", (long long)time(NULL));
	snprintf(match, sizeof(match), "_SYSTEMD_UNIT=%s", unit);
	if (program_call(ARGV("systemctl", "restart", unit), NULL, 0, true) == 0)
		return true;
	if (undo) {
		service_do("stop", point);
		drop_in_remove(point);
		empty_state_remove(point);
	}
	program_call(ARGV("journalctl", "--sync"), NULL, 0, true);
	program_call(
		ARGV("journalctl", "-q", "-n1", "-ocat", since, match), said, sizeof(said), true);
	say("%s does not start%s: %s", unit, undo ? "" : ", and keeps retrying",
		*said ? said : "see the system log");
	return false;
}
