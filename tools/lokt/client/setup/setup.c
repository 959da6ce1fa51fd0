/* See setup.h. */
#include "setup.h"

#include <fcntl.h>
#include <glob.h>
#include <mntent.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "base/json.h"
#include "base/output.h"
#include "base/system.h"
#include "core/base/linux.h"
#include "mounts.h"

#define NOTE "lokt-mount-point"
#define IN_USE '+'
#define ENDED '-'
#define INSTANCES SETUP_UNIT "?*.service"

/* Glob patterns for the files that show an instance of loktfs@; see systemd.unit(5). The files that EDITED matches remain
 * when an instance is no longer used, and so does its state directory. */
#define WANTS "/{etc,run,usr/local/lib,usr/lib}/systemd/system/*.{wants,requires}/"
#define ENABLED "{" WANTS ",/run/systemd/units/invocation:}" INSTANCES
#define EDITED "/{etc,run}/systemd/system/" INSTANCES "{,.d}"

void path_resolve(char out[PATH_MAX], const char *path)
{
	char steps[PATH_MAX], real[PATH_MAX], *rest = NULL;

	snprintf(steps, sizeof(steps), "%s", path);
	if (*path == '/' || !getcwd(out, PATH_MAX))
		strcpy(out, "/");
	for (const char *step = strtok_r(steps, "/", &rest); step;
		step = strtok_r(NULL, "/", &rest)) {
		text_append(out, PATH_MAX, "%s%s", out[1] ? "/" : "", step);
		if (realpath(out, real))
			strcpy(out, real);
	}
}

/* Stores the resolved `point` in setup::point. Returns true if that mount contains setup::path, or if any mount will do. */
static bool point_take(struct setup *setup, const char *point)
{
	path_resolve(setup->point, point);
	return !*setup->path || mounts_is_within(setup->path, setup->point);
}

static bool fstab_find(struct setup *setup)
{
	FILE *table = setmntent("/etc/fstab", "re");
	const struct mntent *line;
	bool found = false;

	while (!found && table && (line = getmntent(table))) {
		found = (strcmp(line->mnt_type, MOUNT_TYPE) == 0 ||
				strncmp(line->mnt_fsname, "loktfs#", strlen("loktfs#")) == 0) &&
			point_take(setup, line->mnt_dir);
		snprintf(setup->word, sizeof(setup->word), "%s", line->mnt_dir);
		setup->at_boot = !hasmntopt(line, "noauto");
		/* With the option user or users, the user should mount it without sudo. The mount and its default state
		 * directory belong to whoever mounts it. */
		setup->needs_root = !hasmntopt(line, "user") && !hasmntopt(line, "users");
	}
	if (table)
		endmntent(table);
	return found;
}

/* Sets setup::word and setup::point for the instance of loktfs@ that `file` belongs to. `file` is one of systemd's files or a
 * state directory, and is modified. Returns true if that instance's mount is the one searched for. */
static bool unit_take(struct setup *setup, char *file)
{
	char *instance = strstr(file, SETUP_UNIT), point[NAME_MAX + 2];
	struct statx st;

	if (strncmp(file, SETUP_STATES, strlen(SETUP_STATES)) != 0) {
		instance += strlen(SETUP_UNIT);
		if (strcmp(strrchr(instance, '.'), ".d") == 0)
			*strrchr(instance, '.') = '\0';
		*strrchr(instance, '.') = '\0';
		instance_unescape(point, instance);
	} else { /* SETUP_STATES also has folders that belong to no instance */
		*strrchr(file, '/') = '\0';
		instance_unescape(point, instance = strrchr(file, '/') + 1);
		if (!*setup->path && statx(AT_FDCWD, point, AT_STATX_DONT_SYNC, 0, &st) != 0)
			return false;
	}
	snprintf(setup->word, sizeof(setup->word), SETUP_UNIT "%s", instance);
	return point_take(setup, point);
}

static bool unit_find(struct setup *setup, const char *pattern)
{
	glob_t files = {0};
	bool found = false;

	if (glob(pattern, GLOB_BRACE, NULL, &files) == 0)
		for (size_t i = 0; !found && i < files.gl_pathc; i++)
			found = unit_take(setup, files.gl_pathv[i]);
	globfree(&files);
	setup->needs_root = true;
	return found;
}

/* Writes and returns the path of a note, the file that saves the mount point of a user's last `lokt mount`. It is root's note
 * if `roots` is true, or else this user's. Returns NULL if the user has no home. Root's note is outside SETUP_STATES, which
 * other users may be unable to enter. */
static const char *note_path(char path[PATH_MAX], bool roots)
{
	const char *home = roots ? "" : setup_home();

	snprintf(path, PATH_MAX, "%s%s" NOTE, home ? home : "",
		roots ? "/var/lib/" : "/.local/state/");
	return home ? path : NULL;
}

/* Writes the path of this user's note for this host, which ends with the host name. Such a note is used only if the shared
 * note, at note_path(), is on a network file system. Returns false otherwise, and for root's note. Every host also writes
 * the shared note, which is the fallback for a new or renamed host. */
static bool note_path_own(char path[PATH_MAX], bool roots)
{
	char host[HOST_NAME_MAX + 1] = "";
	struct statfs fs;

	if (roots || !note_path(path, false) || statfs(path, &fs) != 0 ||
		!magic_is_remote((uint32_t)fs.f_type) || gethostname(host, sizeof(host)) != 0)
		return false;
	text_append(path, PATH_MAX, ".%s", host);
	return true;
}

/* Writes this user's default mount point, ~/.local/mnt/lokt, to `own`. Returns true if `point` is that path, as written or
 * resolved. The path may lead through a link to a folder that each reboot removes. */
static bool own_point_is(const char *point, char own[PATH_MAX])
{
	const char *home = geteuid() != 0 ? setup_home() : NULL;
	char real[PATH_MAX];

	snprintf(own, PATH_MAX, "%s" SETUP_OWN_POINT, home ? home : "");
	path_resolve(real, own);
	return home && (strcmp(point, own) == 0 || strcmp(point, real) == 0);
}

/* Reads the mount point from a note into `point`, and returns the note's first byte, IN_USE or ENDED. Returns 0 if there is
 * no note, or if its mount point no longer exists and is not the user's default one. */
static char note_read(char point[PATH_MAX], bool roots)
{
	char path[PATH_MAX], *text = note_path_own(path, roots) ? json_slurp(path) : NULL, mark = 0;
	struct statx st;

	if (!text && note_path(path, roots))
		text = json_slurp(path);
	if (text && *text && text[1] == '/' &&
		(own_point_is(text + 1, path) ||
			statx(AT_FDCWD, text + 1, AT_STATX_DONT_SYNC, 0, &st) == 0)) {
		snprintf(point, PATH_MAX, "%s", text + 1);
		mark = *text;
	}
	free(text);
	return mark;
}

static void note_put(const char *path, const char *point, char mark)
{
	FILE *file = fopen(path, "we");

	if (file) {
		fprintf(file, "%c%s", mark, point);
		fclose(file);
	}
}

static void note_write(const char *point, char mark)
{
	const bool roots = geteuid() == 0;
	char path[PATH_MAX];

	if (!note_path(path, roots))
		return;
	*strrchr(path, '/') = '\0';
	folder_make(path, roots ? 0755 : 0700);
	note_put(note_path(path, roots), point, mark);
	if (note_path_own(path, roots))
		note_put(path, point, mark);
}

void setup_note(const char *point)
{
	char own[PATH_MAX];

	note_write(own_point_is(point, own) ? own : point, IN_USE);
}

/* A stopped unit leaves its drop-in and its state directory behind. Once root has run `lokt unmount --forget`, a search without
 * `path` ignores those leftovers, unless they belong to /mnt/lokt. */
enum setup_kind setup_find(struct setup *setup, const char *path)
{
	char noted[PATH_MAX];
	const char mark = note_read(noted, true);

	*setup = (struct setup){0};
	if (path)
		path_resolve(setup->path, path);
	if (unit_find(setup, ENABLED))
		return setup->kind = SETUP_ENABLED;
	if (fstab_find(setup))
		return setup->kind = SETUP_FSTAB;
	setup->needs_root = true;
	if (mark == IN_USE && point_take(setup, noted))
		return setup->kind = SETUP_NOTED;
	if (!path && mark == ENDED)
		strcpy(setup->path, SETUP_POINT);
	if (unit_find(setup, EDITED))
		setup->kind = SETUP_EDITED;
	else if (unit_find(setup, SETUP_STATES "mnt-lokt/") || unit_find(setup, SETUP_STATES "*/"))
		setup->kind = SETUP_STATE;
	return setup->kind;
}

bool setup_is_at_boot(const char *point)
{
	struct setup setup = {0};

	path_resolve(setup.path, point);
	return unit_find(&setup, WANTS INSTANCES) || (fstab_find(&setup) && setup.at_boot);
}

bool setup_is_in_fstab(const char *point)
{
	struct setup setup = {0};

	path_resolve(setup.path, point);
	return fstab_find(&setup);
}

bool setup_is_noted(const char *point)
{
	char noted[PATH_MAX];

	return note_read(noted, true) == IN_USE && strcmp(noted, point) == 0;
}

bool systemd_runs(void)
{
	return access("/run/systemd/system", F_OK) == 0; /* as sd_booted(3) */
}

const char *setup_home(void)
{
	const char *home = getenv("HOME");
	const struct passwd *user;

	if (home && *home == '/')
		return home;
	user = getpwuid(geteuid());
	return user && *user->pw_dir == '/' ? user->pw_dir : NULL;
}

enum setup_kind setup_find_default(struct setup *setup)
{
	char own[PATH_MAX];

	if (setup_find(setup, NULL) >= SETUP_EDITED && geteuid() != 0 && note_read(own, false))
		setup->kind = SETUP_NONE;
	return setup->kind;
}

bool setup_lock_stat(const char *options, struct stat *lock)
{
	const char *state = options + strlen("state=");
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%.*s/lock", (int)strcspn(state, ","), state);
	return stat(path, lock) == 0;
}

/* Returns true if loktfs has served `point` for this user, and writes the options that it had. */
static bool options_recall(const char *point, char options[PATH_MAX])
{
	return program_call(ARGV("loktfs", "--options", point), options, PATH_MAX, true) == 0;
}

/* Returns true if a daemon has started with these options since this user's note was written. */
static bool began_after_note(const char *options)
{
	char path[PATH_MAX];
	struct stat lock, note;
	const bool own = note_path_own(path, false) && stat(path, &note) == 0;

	if ((!own && stat(note_path(path, false), &note) != 0) || !setup_lock_stat(options, &lock))
		return false;
	if (lock.st_mtime != note.st_mtime)
		return lock.st_mtime > note.st_mtime;
	return lock.st_mtim.tv_nsec > note.st_mtim.tv_nsec;
}

/* Returns true if this user owns `point` and has run loktfs there, and writes the options of that mount. Returns false if
 * another mount takes precedence: one that the user's note marks as IN_USE, or an earlier one in the home. */
static bool was_mounted_by_hand(const char *home, const char *point, char options[PATH_MAX])
{
	char path[PATH_MAX];
	struct statx st;

	if (statx(AT_FDCWD, point, AT_STATX_DONT_SYNC, STATX_UID, &st) != 0 ||
		st.stx_uid != geteuid())
		return false;
	const char mark = note_read(path, false);

	snprintf(path, sizeof(path), "%s" SETUP_OWN_POINT, home);
	if (mark == IN_USE || access(path, F_OK) == 0 || (mark && options_recall(path, options)))
		return false;
	return options_recall(point, options);
}

/* Returns the folder for which was_mounted_by_hand() is true, or NULL. Unless `even_ended` is true, the user must have
 * mounted it since the last `lokt unmount --forget`. */
static const char *point_by_hand(bool even_ended)
{
	static const char *const points[] = {SETUP_POINT, "/lokt"};
	const char *home = geteuid() != 0 ? setup_home() : NULL;
	char options[PATH_MAX], noted[PATH_MAX];

	for (size_t i = 0; home && i < sizeof(points) / sizeof(*points); i++)
		if (was_mounted_by_hand(home, points[i], options) &&
			(even_ended || !note_read(noted, false) || began_after_note(options)))
			return points[i];
	return NULL;
}

const char *setup_ended_point(void)
{
	return point_by_hand(false) ? NULL : point_by_hand(true);
}

bool setup_default_point(char point[PATH_MAX])
{
	const char *home = geteuid() != 0 ? setup_home() : NULL, *by_hand;
	struct setup setup;

	if (setup_find_default(&setup))
		strcpy(point, setup.point);
	else if (!home)
		strcpy(point, SETUP_POINT);
	else if ((by_hand = point_by_hand(false)))
		strcpy(point, by_hand);
	else if (note_read(point, false) != IN_USE)
		snprintf(point, PATH_MAX, "%s" SETUP_OWN_POINT, home);
	return setup.kind || home || geteuid() == 0;
}

void setup_note_end(const char *point)
{
	const char *by_hand = point_by_hand(false);
	char noted[PATH_MAX], own[PATH_MAX];

	if (by_hand) {
		path_resolve(own, by_hand);
		if (strcmp(own, point) != 0) /* the user has unmounted some other mount */
			return;
	}
	if (note_read(noted, geteuid() == 0) != IN_USE || strcmp(noted, point) == 0 ||
		(own_point_is(noted, own) && own_point_is(point, own)))
		note_write("/", ENDED);
}
