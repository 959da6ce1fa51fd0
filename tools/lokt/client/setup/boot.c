/* See boot.h. */
#include "boot.h"

#include <fnmatch.h>
#include <glob.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/output.h"
#include "base/str.h"
#include "base/system.h"
#include "client/view/view.h"
#include "mounts.h"
#include "own_point.h"
#include "client/proc/process.h"
#include "setup.h"

#define ANSWER 128 /* room for the output of systemctl */
#define SHOW "show", "--property=Job,ActiveEnterTimestampMonotonic"

/* Writes the name of this user's systemd unit for the mount at `path`, or returns false if there is none. With `enabled`,
 * only enabled units count. */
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

/* Runs a program, stores its output in `answer`, and returns true if it exits with 0. Restores the action of SIGCHLD, which
 * program_call() changes, because the job must inherit the original. */
static bool program_ask(char answer[ANSWER], const char *const argv[])
{
	struct sigaction chld;

	*answer = '\0';
	sigaction(SIGCHLD, NULL, &chld);
	const int code = program_call(argv, answer, ANSWER, true);

	sigaction(SIGCHLD, &chld, NULL);
	return code == 0;
}

/* Returns true if the output of `systemctl show` says that the unit has a pending job and has never been active. That
 * excludes a unit that was stopped or is restarting, which has been active, and a failed or masked unit, which has no job. */
static bool is_first_start(const char *shown)
{
	return fnmatch("*Job=[1-9]*", shown, 0) == 0 && strstr(shown, "Monotonic=0");
}

/* Returns true if the first start of this user's `unit` is still to come. It sets XDG_RUNTIME_DIR, which a cron job lacks.
 *
 * A cron job may also run before the user's systemd answers. The unit then counts as pending if the machine is still booting
 * and the user has lingering enabled; see loginctl(1). The boot's state is read first, because the user's systemd may start,
 * and the boot may end, between the two questions. */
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

/* For a line of /etc/fstab, setup::word is the mount point, which systemctl accepts in place of the unit's name. */
bool boot_is_pending(const char *path)
{
	char unit[NAME_MAX + 1], shown[ANSWER];
	struct setup setup;

	if (setup_find(&setup, path) == SETUP_ENABLED || setup.kind == SETUP_FSTAB)
		return program_ask(shown, ARGV("systemctl", SHOW, setup.word)) &&
			is_first_start(shown);
	return own_find(unit, path, true) && own_is_pending(unit);
}

/* Returns true if `lokt mount` manages this mount. If the caller is not root, that includes their mount at SETUP_POINT
 * even if it was started directly with loktfs, unless it is for all users. A mount for all users may belong to a
 * container, whose runtime starts it. */
static bool is_of_lokt_mount(const struct mount_line *mounted, const struct mount_view *status)
{
	const bool by_hand = strcmp(mounted->point, SETUP_POINT) == 0 && !mounted->allow_other;

	if (mounted->owner == 0)
		return setup_is_noted(mounted->point);
	return mounted->owner == geteuid() && (by_hand || mounts_is_private(mounted->point)) &&
		status && process_is_named(status->daemon.pid, "loktfs");
}

/* Returns true if the caller's crontab has an @reboot line that runs loktfs or `lokt mount`. */
static bool crontab_mounts(void)
{
	char answer[ANSWER];

	return program_ask(answer,
		ARGV("sh", "-c", "crontab -l | grep -qE '^\\s*@reboot\\s.*lokt(fs|.?\\s+mount)'"));
}

/* Returns true if a systemd unit, /etc/fstab or the caller's crontab starts the mount at boot. Without systemd it assumes so
 * for another user's mount, because the caller cannot read that user's crontab. */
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

	snprintf(advice, REMOUNT_TEXT, "%s",
		offer("add this line with crontab -e:\t@reboot %s mount %s",
			word_quote(words[0], realpath("/proc/self/exe", self) ? self : "lokt"),
			word_quote(words[1], own_point_spell(known, point))));
}

bool boot_is_forgotten(
	char advice[REMOUNT_TEXT], const char *point, const struct mount_view *status)
{
	char known[PATH_MAX], word[WORD_QUOTED];
	struct mount_line mounted;

	if (!mounts_find(point, &mounted) || !is_of_lokt_mount(&mounted, status) ||
		is_started_at_boot(&mounted))
		return false;
	if (systemd_runs())
		snprintf(advice, REMOUNT_TEXT, "%s",
			offer("keep it with:\t%s mount --boot %s",
				remount_words("lokt", mounted.owner == 0),
				word_quote(word, own_point_spell(known, mounted.point))));
	else
		boot_cron_advise(advice, mounted.point);
	return true;
}

void boot_hint(const char *point, const struct mount_view *status)
{
	char advice[REMOUNT_TEXT];

	if (boot_is_forgotten(advice, point, status))
		say(BOOT_FORGOTTEN "; %s", advice);
}

void boot_warn(const char *point, const struct mount_view *status)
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
