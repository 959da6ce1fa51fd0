/* See own_systemd.h. */
#include "own_systemd.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/output.h"
#include "base/spelling.h"
#include "base/system.h"
#include "client/setup/mounts.h"
#include "client/setup/own_point.h"
#include "client/setup/setup.h"
#include "ctrl_c.h"
#include "unit_progress.h"

#define START_MS 30000 /* how long to wait for the user's systemd to start */

/* The user is named explicitly, because loginctl would otherwise take the user of the login session, which su does not
 * change. */
bool own_systemd_linger(void)
{
	if (own_systemd_lingers())
		return true;
	const bool on = program_call(ARGV("loginctl", "--no-ask-password", "enable-linger",
					     own_user_name()),
				NULL, 0, true) == 0;

	if (on)
		say("turned on lingering, so that your systemd runs the mount without a login");
	return on;
}

/* Sets XDG_RUNTIME_DIR, so that systemctl finds the private socket of the user's systemd and needs no D-Bus. */
static void runtime_export(void)
{
	char runtime[PATH_MAX];

	snprintf(runtime, sizeof(runtime), OWN_RUNTIME, geteuid());
	setenv("XDG_RUNTIME_DIR", runtime, 1);
}

bool own_systemd_do(const char *verb, const char *unit)
{
	runtime_export();
	return ctrl_c_systemctl(true, verb, unit, true);
}

bool own_systemd_is_starting(const char *unit)
{
	runtime_export();
	return unit_is_starting(true, unit);
}

/* This waits for the private socket of the user's systemd. It must not wait for user@.service to become active, since
 * that may itself be waiting for the mount. */
bool own_systemd_await(void)
{
	const int64_t end_ms = monotonic_ms() + START_MS;
	char socket[PATH_MAX], unit[32];

	snprintf(socket, sizeof(socket), OWN_RUNTIME "/systemd/private", geteuid());
	snprintf(unit, sizeof(unit), "user@%u.service", geteuid());
	while (access(socket, F_OK) != 0) {
		if (!own_systemd_lingers() || monotonic_ms() > end_ms ||
			program_call(ARGV("systemctl", "-q", "is-failed", unit), NULL, 0, true) ==
				0)
			return false;
		sleep_ms(50);
	}
	return true;
}

/* Creates the folder `target` in the runtime directory, and the mount point inside it. `target` is left read-only,
 * since a reboot would lose any file that the user put there. */
static bool target_fill(const char *target, const char *point)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s", target);
	text_append(path, sizeof(path), "%s", strrchr(point, '/'));
	if (mkdir(target, 0755) != 0 && chmod(target, 0755) != 0)
		return false;
	mkdir(path, 0700);
	return chmod(target, 0555) == 0;
}

bool own_point_provide(char point[PATH_MAX])
{
	char link[PATH_MAX], target[PATH_MAX], known[PATH_MAX], name[WORD_QUOTED];
	struct stat st;
	const bool is_new =
		own_point_link(link) && own_point_is_in_home(point) && lstat(link, &st) != 0;

	if (!is_new && !own_point_is_linked(point))
		return true;
	snprintf(target, sizeof(target), OWN_TARGET, geteuid());
	const bool usable = own_systemd_is_usable();
	const bool lasts = usable && own_systemd_linger() && own_systemd_await();
	const bool filled = (is_new ? lasts : usable) && target_fill(target, point);

	if (is_new && (!filled || symlink(target, link) != 0))
		return true;
	path_resolve(point, own_point_spell(known, point));
	if (filled && mounts_is_within(point, target))
		return true;
	if (usable && !own_systemd_lingers())
		say("cannot keep a mount outside your home: " OWN_NO_LINGERING
		    "; an admin can allow that with:\tsudo loginctl enable-linger %s",
			word_quote(name, own_user_name()));
	say("cannot mount at %s: the link %s leads to no runtime directory of yours; "
	    "remove the link, and repeat this; "
	    "if another machine shares this home, keep the link, and name another folder:\t"
	    "lokt mount ~/.local/lokt",
		known, link);
	return false;
}
