/* See own_unit.h.
 *
 * lokt mount writes its options to a request file and starts the systemd unit. The unit reads the options, and appends
 * the messages of loktfs to that file. The unit obeys the file only while lokt mount has it locked. Otherwise, as at
 * boot, the unit uses the options of the previous mount at that mount point. */
#include "own_unit.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/json.h"
#include "base/output.h"
#include "base/spelling.h"
#include "base/system.h"
#include "client/setup/boot.h"
#include "client/setup/own_point.h"
#include "client/setup/setup.h"
#include "ctrl_c.h"
#include "own_systemd.h"
#include "unit_file.h"
#include "unit_progress.h"

/* The fixed part of the unit file. The unit has no main process, since each of the daemon's two processes replaces the
 * other if it dies. To let systemd notice that both were killed, ExecStopPost runs DEAD_TEST. That command fails if a
 * dead mount is left, and systemd then restarts the unit. */
#define UNIT_HEAD                                                                                  \
	"# Written by lokt mount, which replaces it. lokt unmount removes it.\n"                   \
	"[Unit]\nDescription=Lokt lock service\nDocumentation=man:lokt(1)\n"                       \
	"DefaultDependencies=no\nBefore=basic.target shutdown.target\n"                            \
	"Conflicts=shutdown.target\nStartLimitIntervalSec=0\n"                                     \
	"CollectMode=inactive-or-failed\n\n"                                                       \
	"[Install]\nWantedBy=default.target\n\n"                                                   \
	"[Service]\nType=forking\nGuessMainPID=no\nRestart=on-failure\nRestartSec=1\n"             \
	"OOMPolicy=continue\n"
#define DEAD_TEST "sh -c '! LC_ALL=C stat -fc x \"$$0\" 2>&1 | grep -q \"not connected$$\"'"
#define CGROUP "/proc/self/cgroup"

struct own_unit {
	/* The mount point as own_point_spell() writes it, so that moving the mount out of the home does not change the
	 * unit's name. */
	char point[PATH_MAX];
	char name[UNIT_ROOM];
	char path[PATH_MAX];
	char link[PATH_MAX]; /* the symbolic link that enables the unit */
	char request[PATH_MAX];
	char self[PATH_MAX]; /* this program */
	bool was_starting;   /* systemd was already starting it, so a failure must not stop it */
};

/* Fills in the name and the paths of the user unit for `point`. Returns false if there can be no such unit, as when the
 * user has no home or the name is too long. */
static bool unit_locate(struct own_unit *unit, const char *point)
{
	const char *home = setup_home();

	memset(unit, 0, sizeof(*unit));
	own_point_spell(unit->point, point);
	return realpath("/proc/self/exe", unit->self) && home &&
		unit_name(unit->name, OWN_PREFIX, unit->point) &&
		snprintf(unit->path, PATH_MAX, OWN_UNITS "/%s", home, unit->name) < PATH_MAX &&
		snprintf(unit->link, PATH_MAX, OWN_WANTS "/%s", home, unit->name) < PATH_MAX &&
		snprintf(unit->request, PATH_MAX, OWN_RUNTIME "/%s.request", geteuid(),
			unit->name) > 0;
}

static void word_write(FILE *file, const char *before, const char *word)
{
	fprintf(file, "%s \"", before);
	unit_file_quote(file, word, true);
	fputc('"', file);
}

static bool unit_write(struct own_unit *unit)
{
	FILE *file = unit_file_create(unit->path);

	if (file) {
		word_write(file, UNIT_HEAD "ExecCondition=test -x", unit->self);
		word_write(file, "\nExecStart=/usr/bin/env", unit->self);
		word_write(file, " mount", unit->point);
		word_write(file, "\nExecStopPost=" DEAD_TEST, unit->point);
		fputc('\n', file);
	}
	return unit_file_finish(file, unit->path);
}

static bool file_has(const char *path, const char *part)
{
	char *text = json_slurp(path);
	const bool found = text && strstr(text, part);

	free(text);
	return found;
}

bool own_unit_is_caller(void)
{
	return file_has(CGROUP, "/" OWN_PREFIX);
}

/* Writes the options to the request file, restarts the unit, and prints the messages of loktfs. Returns an exit code,
 * or -1 if the attempt has failed without any such message. */
static int unit_request(const struct own_unit *unit, const struct launch *launch)
{
	const int fd = open(unit->request, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	const ssize_t len = (ssize_t)strlen(launch->options) + 1;
	const bool started = write(fd, launch->options, (size_t)len) == len &&
		flock(fd, LOCK_EX) == 0 && own_systemd_do("restart", unit->name);
	char said[8192];
	const bool cancelled = !started && ctrl_c_level() != INTERRUPT_NONE;

	if (!unit->was_starting && (cancelled || (!started && access(unit->link, F_OK) != 0)))
		own_systemd_do("stop", unit->name); /* ends the retries */
	const ssize_t count = read(fd, said, sizeof(said));

	if (count > 0)
		fwrite(said, 1, (size_t)count, stderr);
	unlink(unit->request);
	close(fd);
	if (!cancelled && point_mounted(launch->point))
		return CODE_OK;
	return count > 0 ? CODE_ERROR : -1;
}

/* Writes the unit file if `replace` is true, and reloads the user's systemd. Returns true if the unit can now be used.
 * Without `replace`, a unit that runs another installation of lokt is not used, since that program may not read the
 * request file. */
static bool unit_provide(struct own_unit *unit, bool replace)
{
	return (replace ? unit_write(unit) : file_has(unit->path, unit->self)) &&
		own_systemd_do("daemon-reload", NULL);
}

/* Starts the mount through its unit, and restores the unit's file if that fails. Returns an exit code, or -1 if the
 * caller should run loktfs directly. */
static int unit_try(struct own_unit *unit, const struct launch *launch, bool boot)
{
	const bool enabled = access(unit->link, F_OK) == 0;

	if (!(enabled || boot || own_point_is_linked(unit->point)) || !own_systemd_lingers() ||
		!own_systemd_await())
		return -1;
	char *earlier = json_slurp(unit->path);

	unit->was_starting = own_systemd_is_starting(unit->name);
	const pid_t rescuer =
		unit->was_starting ? unit_rescuer_fork(true, unit->name, unit->path, earlier) : -1;

	ctrl_c_defer();
	const bool provided =
		unit_provide(unit, !enabled || boot) && ctrl_c_level() == INTERRUPT_NONE;
	const int code = provided ? unit_request(unit, launch) : -1;

	if (code != CODE_OK && (!enabled || boot))
		unit_file_restore(unit->path, earlier);
	if (code != CODE_OK && provided && unit->was_starting)
		unit_start_over(true, unit->name);
	unit_rescuer_dismiss(rescuer);
	ctrl_c_resume(code != CODE_OK);
	free(earlier);
	return code;
}

int own_unit_launch(struct launch *launch, bool boot)
{
	struct own_unit unit;
	int code = -1;

	if (!own_systemd_is_usable())
		return launch_run(launch);
	if (own_unit_is_caller()) { /* the user's services must not wait for etcd */
		if (strstr(launch->options, ",cluster=") &&
			!options_have(launch->options, "bg", strlen("bg")))
			text_append(launch->options, sizeof(launch->options), ",bg");
		return launch_run(launch);
	}
	if (unit_locate(&unit, launch->point))
		code = unit_try(&unit, launch, boot);
	return code < 0 ? launch_run(launch) : code;
}

bool own_unit_ends_at_logout(const char *point)
{
	return own_systemd_is_usable() && !own_systemd_lingers() &&
		(file_has(CGROUP, "/user@") || own_point_is_linked(point));
}

bool own_unit_answer(struct launch *launch, const char *point, int *code)
{
	struct own_unit unit;
	const int fd = own_unit_is_caller() && unit_locate(&unit, point)
		? open(unit.request, O_RDWR | O_APPEND | O_CLOEXEC)
		: -1;
	const bool waits = fd >= 0 && flock(fd, LOCK_SH | LOCK_NB) != 0 &&
		read(fd, launch->options, sizeof(launch->options) - 1) > 0;

	if (waits) {
		dup2(fd, STDERR_FILENO);
		launch_look(launch, point);
		*code = launch_run(launch);
	}
	if (fd >= 0)
		close(fd);
	return waits;
}

/* Writes the unit and enables it. Returns false after a message, with the unit's file as before. */
static bool unit_enable(struct own_unit *unit)
{
	char wants[PATH_MAX], *earlier = json_slurp(unit->path);
	bool enabled = unit_write(unit);

	snprintf(wants, sizeof(wants), OWN_WANTS, setup_home());
	folder_make(wants, 0755);
	if (enabled && symlink(unit->path, unit->link) != 0 && errno != EEXIST) {
		say("cannot create %s: %s", unit->link, strerror(errno));
		enabled = false;
	}
	if (!enabled)
		unit_file_restore(unit->path, earlier);
	free(earlier);
	return enabled;
}

bool own_unit_add(const char *point)
{
	char advice[REMOUNT_TEXT];
	struct own_unit unit;

	if (!unit_locate(&unit, point) || geteuid() == 0 || !systemd_runs() ||
		!(own_systemd_is_usable() || own_systemd_lingers())) {
		boot_cron_advise(advice, point);
		say("cannot mount at boot: systemd is not running here, or has no unit for this mount; %s",
			advice);
		return false;
	}
	if (!own_systemd_linger()) {
		own_linger_advise(advice, sizeof(advice), point);
		say("cannot mount at boot yet: " OWN_NO_LINGERING "; to allow that:\t%s", advice);
		return false;
	}
	if (!unit_enable(&unit))
		return false;
	if (own_systemd_is_usable())
		own_systemd_do("daemon-reload", NULL);
	return true;
}

bool own_unit_remove(const char *point)
{
	char word[WORD_QUOTED];
	struct own_unit unit;

	if (!unit_locate(&unit, point))
		return false;
	const bool enabled = unlink(unit.link) == 0;

	if (enabled && hints_are_wanted() && own_home_is_remote())
		say("other machines that share your home no longer mount at boot either; "
		    "to undo that, run on one of them:\t%s mount --boot %s",
			remount_words("lokt", false), word_quote(word, unit.point));
	if (unlink(unit.path) == 0 && own_systemd_is_usable() && own_systemd_do("stop", unit.name))
		own_systemd_do("daemon-reload", NULL);
	return enabled;
}

bool own_unit_find(char point[PATH_MAX])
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
