/* See service.h. systemd.syntax(7) and systemd.service(5) have the rules of quoting. */
#include "service.h"

#include <errno.h>
#include <glob.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/output.h"
#include "base/system.h"
#include "client/remount.h"
#include "client/setup.h"
#include "core/base/linux.h"

#define UNIT_ROOM (INSTANCE_MAX + 32)
#define DROP_IN                                                                                    \
	"lokt-mount.conf" /* sorts before the override.conf of systemctl edit, which so wins */
#define OWN_UNITS "%s/.config/systemd/user"
#define OWN_WANTS OWN_UNITS "/default.target.wants"
#define OWN_PREFIX "lokt-mount-"

static bool systemd_runs(void)
{
	return access("/run/systemd/system", F_OK) == 0; /* as sd_booted(3) */
}

/* Writes the name of a unit for `point`. Returns NULL if that would be too long. */
static const char *unit_name(char unit[UNIT_ROOM], const char *prefix, const char *point)
{
	const bool fits = instance_escape(stpcpy(unit, prefix), point);

	text_append(unit, UNIT_ROOM, ".service");
	return fits ? unit : NULL;
}

bool service_is_possible(const char *point)
{
	char unit[UNIT_ROOM], text[PATH_MAX];

	return geteuid() == 0 && systemd_runs() && unit_name(unit, SETUP_UNIT, point) &&
		program_call(
			(const char *[]){"systemctl", "show", "--property=LoadState", unit, NULL},
			text, sizeof(text), true) == 0 &&
		strcmp(text, "LoadState=loaded") == 0;
}

bool service_do(const char *verb, const char *point)
{
	char unit[UNIT_ROOM];

	unit_name(unit, SETUP_UNIT, point);
	return program_call(
		       (const char *[]){"systemctl", "-q", verb, unit, NULL}, NULL, 0, false) == 0;
}

static bool file_names_options(const char *path)
{
	FILE *file = fopen(path, "re");
	char *line = NULL;
	size_t room = 0;
	bool found = false;

	while (!found && file && getline(&line, &room, file) > 0)
		found = *line != '#' && *line != ';' &&
			(strstr(line, "OPTIONS=") || strstr(line, "EnvironmentFile=") ||
				strstr(line, "ExecStart="));
	if (file)
		fclose(file);
	free(line);
	return found;
}

bool service_is_edited(const char *point)
{
	char unit[UNIT_ROOM], pattern[PATH_MAX];
	glob_t files = {0};
	bool found = false;

	snprintf(pattern, sizeof(pattern),
		"/{etc,run}/systemd/system/{" SETUP_UNIT ".service,%s}.d/*.conf",
		unit_name(unit, SETUP_UNIT, point) ? unit : "");
	if (glob(pattern, GLOB_BRACE | GLOB_NOESCAPE, NULL, &files) == 0)
		for (size_t i = 0; !found && i < files.gl_pathc; i++)
			found = strcmp(strrchr(files.gl_pathv[i], '/') + 1, DROP_IN) != 0 &&
				file_names_options(files.gl_pathv[i]);
	globfree(&files);
	return found;
}

/* Writes text for the inside of double quotes. In a `command`, variables are expanded too. */
static void quoted_write(FILE *file, const char *text, bool command)
{
	for (; *text; text++)
		if (*text == '%' || (command && *text == '$'))
			fprintf(file, "%c%c", *text, *text);
		else if ((unsigned char)*text < ' ' || *text == '"' || *text == '\\')
			fprintf(file, "\\x%02x", (unsigned char)*text);
		else
			fputc(*text, file);
}

/* Opens a file for writing, and creates its folder. Returns NULL with errno set. */
static FILE *file_create(char *path)
{
	char *slash = strrchr(path, '/');

	*slash = '\0';
	folder_make(path, 0755);
	*slash = '/';
	return fopen(path, "we");
}

static bool file_finish(FILE *file, const char *path)
{
	if (file && fflush(file) == 0 && fsync(fileno(file)) == 0 && fclose(file) == 0)
		return true;
	say("cannot write %s: %s", path, strerror(errno));
	return false;
}

static void drop_in_path(char path[PATH_MAX], const char *point)
{
	char unit[UNIT_ROOM];

	unit_name(unit, SETUP_UNIT, point);
	snprintf(path, PATH_MAX, "/etc/systemd/system/%s.d/" DROP_IN, unit);
}

static bool units_reload(void)
{
	return program_call((const char *[]){"systemctl", "daemon-reload", NULL}, NULL, 0, false) ==
		0;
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
	if ((file = file_create(path))) {
		fputs("# Written by lokt mount.\n[Service]\nEnvironment=\"OPTIONS=-o ", file);
		quoted_write(file, extras, false);
		fputs("\"\n", file);
	}
	return file_finish(file, path) && units_reload();
}

bool service_start(const char *point, bool undo)
{
	char unit[UNIT_ROOM], since[32], match[UNIT_ROOM + 16], said[4096];

	unit_name(unit, SETUP_UNIT, point);
	snprintf(since, sizeof(since), "--since=@%lld", (long long)time(NULL));
	snprintf(match, sizeof(match), "_SYSTEMD_UNIT=%s", unit);
	if (program_call((const char *[]){"systemctl", "restart", unit, NULL}, NULL, 0, true) == 0)
		return true;
	if (undo) {
		service_do("stop", point);
		drop_in_remove(point);
	}
	program_call((const char *[]){"journalctl", "--sync", NULL}, NULL, 0, true);
	program_call((const char *[]){"journalctl", "-q", "-n1", "-ocat", since, match, NULL}, said,
		sizeof(said), true);
	say("%s does not start%s: %s", unit, undo ? "" : ", and keeps retrying",
		*said ? said : "see the system log");
	return false;
}

/* Without lingering, a user's systemd starts only at a login, and would end the mount at the logout. */
static bool user_lingers(void)
{
	const struct passwd *user = getpwuid(geteuid());
	char name[WORD_QUOTED], path[PATH_MAX];

	snprintf(path, sizeof(path), "/var/lib/systemd/linger/%s", user ? user->pw_name : "?");
	if (access(path, F_OK) == 0 ||
		program_call(
			(const char *[]){"loginctl", "--no-ask-password", "enable-linger", NULL},
			NULL, 0, true) == 0)
		return true;
	say("cannot mount at boot: your services may not run without a login; repeat this after an "
	    "admin has run: sudo loginctl enable-linger %s",
		word_quote(name, strrchr(path, '/') + 1));
	return false;
}

static bool own_unit_write(char *path, const char *self, const char *point)
{
	FILE *file = file_create(path);

	if (file) {
		fputs("# Written by lokt mount --boot. lokt unmount removes it.\n"
		      "[Unit]\nDescription=Lokt lock service\nDocumentation=man:lokt(1)\n"
		      "StartLimitIntervalSec=0\n\n"
		      "[Install]\nWantedBy=default.target\n\n"
		      "[Service]\nType=oneshot\nRemainAfterExit=yes\nRestart=on-"
		      "failure\nRestartSec=5\nRestartPreventExitStatus=64 127\n"
		      "OOMPolicy=continue\nExecStart=/usr/bin/env \"",
			file);
		quoted_write(file, self, true);
		fputs("\" mount \"", file);
		quoted_write(file, point, true);
		fputs("\"\n", file);
	}
	return file_finish(file, path);
}

/* Writes the paths of the user unit and of the link that enables it. Returns false if it can have none. */
static bool own_paths(const char *point, char path[PATH_MAX], char link[PATH_MAX])
{
	const char *home = setup_home();
	char unit[UNIT_ROOM];

	return home && unit_name(unit, OWN_PREFIX, point) &&
		snprintf(path, PATH_MAX, OWN_UNITS "/%s", home, unit) < PATH_MAX &&
		snprintf(link, PATH_MAX, OWN_WANTS "/%s", home, unit) < PATH_MAX;
}

bool service_add_own(const char *point)
{
	char path[PATH_MAX], link[PATH_MAX], self[PATH_MAX] = "", words[2][WORD_QUOTED];

	if (!realpath("/proc/self/exe", self) || geteuid() == 0 || !systemd_runs() ||
		!own_paths(point, path, link)) {
		say("cannot mount at boot: systemd does not run, or has no unit for this; add this "
		    "line "
		    "with crontab -e: @reboot %s mount %s",
			word_quote(words[0], self), word_quote(words[1], point));
		return false;
	}
	if (!user_lingers() || !own_unit_write(path, self, point))
		return false;
	*strrchr(link, '/') = '\0';
	folder_make(link, 0755);
	link[strlen(link)] = '/';
	if (symlink(path, link) == 0 || errno == EEXIST)
		return true;
	say("cannot create %s: %s", link, strerror(errno));
	return false;
}

bool service_remove_own(const char *point)
{
	char path[PATH_MAX], link[PATH_MAX];

	if (!own_paths(point, path, link))
		return false;
	unlink(link);
	return unlink(path) == 0;
}

bool service_find_own(char point[PATH_MAX])
{
	const char *home = setup_home();
	char pattern[PATH_MAX];
	glob_t files = {0};

	snprintf(pattern, sizeof(pattern), OWN_WANTS "/" OWN_PREFIX "?*.service", home ? home : "");
	const bool found = glob(pattern, GLOB_NOESCAPE, NULL, &files) == 0;

	if (found) {
		*strrchr(files.gl_pathv[0], '.') = '\0';
		instance_unescape(point, strrchr(files.gl_pathv[0], '/') + strlen("/" OWN_PREFIX));
	}
	globfree(&files);
	return found;
}
