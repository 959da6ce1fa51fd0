/* See boot.h. */
#include "boot.h"

#include <fnmatch.h>
#include <glob.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/json.h"
#include "base/output.h"
#include "base/system.h"
#include "mounts.h"
#include "own_point.h"
#include "client/proc/process.h"
#include "setup.h"

#define ANSWER 128 /* room for the output of systemctl */
#define SHOW "show", "--property=Job,ActiveEnterTimestampMonotonic"

/* Finds this user's unit for the mount at `path`. */
static bool own_find(char unit[NAME_MAX + 1], const char *path, bool enabled)
{
	char text[PATH_MAX], point[PATH_MAX], wanted[PATH_MAX];
	const char *home = setup_home();
	glob_t files = {0};
	bool found = false;

	path_resolve(wanted, path ? path : "/");
	snprintf(text, sizeof(text), OWN_UNITS "/%s" OWN_PREFIX "?*.service", home ? home : "",
		enabled ? "*.wants/" : "");
	glob(text, GLOB_NOESCAPE, NULL, &files);
	for (size_t i = 0; !found && i < files.gl_pathc; i++) {
		char *name = strrchr(files.gl_pathv[i], '/') + 1;

		snprintf(unit, NAME_MAX + 1, "%s", name);
		*strrchr(name, '.') = '\0';
		instance_unescape(text, name + strlen(OWN_PREFIX));
		path_resolve(point, text);
		found = !path || mounts_is_within(wanted, point);
	}
	globfree(&files);
	return found;
}

bool boot_is_configured(void)
{
	char unit[NAME_MAX + 1];
	struct setup setup;

	return (setup_find(&setup, NULL) && setup.kind <= SETUP_NOTED) ||
		own_find(unit, NULL, false);
}

/* Runs a program for its output. The job must still inherit the caller's handling of SIGCHLD. */
static bool program_ask(char answer[ANSWER], const char *const argv[])
{
	struct sigaction chld;

	*answer = '\0';
	sigaction(SIGCHLD, NULL, &chld);
	const int code = program_call(argv, answer, ANSWER, true);

	sigaction(SIGCHLD, &chld, NULL);
	return code == 0;
}

/* A unit that was stopped or is restarting has been active. A unit that failed or is masked has no job. */
static bool is_first_start(const char *shown)
{
	return fnmatch("*Job=[1-9]*", shown, 0) == 0 && strstr(shown, "Monotonic=0");
}

/* cron may run before the user's systemd, and sets no XDG_RUNTIME_DIR. The boot starts the systemd of a lingering user, and
 * ends only after that. So the system is asked first. */
static bool own_is_pending(const char *unit)
{
	char state[ANSWER], shown[ANSWER], runtime[64];

	snprintf(runtime, sizeof(runtime), "XDG_RUNTIME_DIR=" OWN_RUNTIME, geteuid());
	program_ask(state, ARGV("systemctl", "is-system-running"));
	if (program_ask(shown, ARGV("env", runtime, "systemctl", "--user", SHOW, unit)))
		return is_first_start(shown);
	return own_systemd_lingers() &&
		(strcmp(state, "initializing") == 0 || strcmp(state, "starting") == 0);
}

/* systemctl takes the mount point of a line in /etc/fstab for the name of its unit. */
bool boot_is_pending(const char *path)
{
	char unit[NAME_MAX + 1], shown[ANSWER];
	struct setup setup;

	if (setup_find(&setup, path) == SETUP_ENABLED || setup.kind == SETUP_FSTAB)
		return program_ask(shown, ARGV("systemctl", SHOW, setup.word)) &&
			is_first_start(shown);
	return own_find(unit, path, true) && own_is_pending(unit);
}

/* A user's mount at SETUP_POINT counts also if loktfs has started it, as it does for lokt mount. One for all users may be
 * a container's, which its runtime starts. */
static bool is_of_lokt_mount(const struct mount_line *mounted, const cJSON *status)
{
	const bool by_hand = strcmp(mounted->point, SETUP_POINT) == 0 && !mounted->allow_other;

	if (mounted->owner == 0)
		return setup_is_noted(mounted->point);
	return mounted->owner == geteuid() && (by_hand || mounts_is_private(mounted->point)) &&
		process_is_named(json_int(json_object(status, "daemon"), "pid", 0), "loktfs");
}

/* Returns true if the caller's crontab has such a line as boot_cron_advise() writes. */
static bool crontab_mounts(void)
{
	char answer[ANSWER];

	return program_ask(answer,
		ARGV("sh", "-c", "crontab -l | grep -qE '^\\s*@reboot\\s.*lokt(fs|.?\\s+mount)'"));
}

/* Without systemd, another user cannot tell whether root's crontab has the line. */
static bool is_started_at_boot(const struct mount_line *mounted)
{
	char unit[NAME_MAX + 1];

	if (setup_is_at_boot(mounted->point))
		return true;
	if (mounted->owner != geteuid())
		return !systemd_runs();
	return (own_find(unit, mounted->point, true) && own_systemd_lingers()) || crontab_mounts();
}

void boot_cron_advise(char advice[REMOUNT_TEXT], const char *point)
{
	char self[PATH_MAX], known[PATH_MAX], words[2][WORD_QUOTED];

	snprintf(advice, REMOUNT_TEXT, "add this line with crontab -e: @reboot %s mount %s",
		word_quote(words[0], realpath("/proc/self/exe", self) ? self : "lokt"),
		word_quote(words[1], own_point_spell(known, point)));
}

bool boot_is_forgotten(char advice[REMOUNT_TEXT], const char *point, const cJSON *status)
{
	char known[PATH_MAX], word[WORD_QUOTED];
	struct mount_line mounted;

	if (!mounts_find(point, &mounted) || !is_of_lokt_mount(&mounted, status) ||
		is_started_at_boot(&mounted))
		return false;
	if (systemd_runs())
		snprintf(advice, REMOUNT_TEXT, "keep it with: %s mount --boot %s",
			remount_words("lokt", mounted.owner == 0),
			word_quote(word, own_point_spell(known, mounted.point)));
	else
		boot_cron_advise(advice, mounted.point);
	return true;
}

void boot_hint(const char *point, const cJSON *status)
{
	char advice[REMOUNT_TEXT];

	if (boot_is_forgotten(advice, point, status))
		say(BOOT_FORGOTTEN "; %s", advice);
}

void boot_warn(const char *point, const cJSON *status)
{
	struct mount_line mounted;

	if (!mounts_find(point, &mounted))
		return;
	if (is_of_lokt_mount(&mounted, status))
		boot_hint(point, status);
	else if (!is_started_at_boot(&mounted))
		say("the mount at %s may not come back after a reboot, and its jobs would then stop; "
		    "unless a service of yours starts it, add its loktfs command to the crontab with @reboot",
			point);
}
