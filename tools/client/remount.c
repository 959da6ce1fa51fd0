/* See remount.h. */
#include "remount.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <mntent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "mounts.h"
#include "base/output.h"

#define UNIT "loktfs@"
#define SUFFIX ".service"
#define STATES "/var/lib/lokt/"

/* Instances that are enabled or running; see systemd.unit(5). */
#define UNITS_IN_USE                                                                               \
	"{/{etc,run,usr/local/lib,usr/lib}/systemd/system/*.{wants,requires}/,"                    \
	"/run/systemd/units/invocation:}" UNIT "?*" SUFFIX

/* Drop-ins and state directories, which also stay when an instance is no longer used. */
#define UNITS_KNOWN "{/{etc,run}/systemd/system/" UNIT "?*" SUFFIX "{,.d}," STATES "*/}"

/* A search for the way in which a mount is set up. */
struct setup {
	char path[PATH_MAX];  /* what it must serve; "": anything */
	char point[PATH_MAX]; /* the mount point that was found */
	const char *command;  /* starts it, with `word` as its operand */
	char word[PATH_MAX];
	bool needs_root;
};

/* Makes a path absolute, without symbolic links as far as it exists. A path in a dead mount cannot be resolved whole. */
static void path_resolve(char out[PATH_MAX], const char *path)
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

/* Notes a mount point. Returns true if it serves what is looked for. */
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
		/* Such a mount is its user's, and so is its default state directory. */
		setup->needs_root = !hasmntopt(line, "user") && !hasmntopt(line, "users");
	}
	if (table)
		endmntent(table);
	setup->command = "mount";
	return found;
}

/* Returns true if the instance that `file` belongs to serves what is looked for. It changes `file`. */
static bool unit_take(struct setup *setup, char *file)
{
	char *instance = strstr(file, UNIT), point[NAME_MAX + 2];
	struct statx st;

	if (strncmp(file, STATES, strlen(STATES)) != 0) {
		instance += strlen(UNIT);
		if (strcmp(strrchr(instance, '.'), ".d") == 0)
			*strrchr(instance, '.') = '\0';
		*strrchr(instance, '.') = '\0';
		instance_unescape(point, instance);
	} else { /* root's default state directory has other folders too */
		*strrchr(file, '/') = '\0';
		instance_unescape(point, instance = strrchr(file, '/') + 1);
		if (!*setup->path && statx(AT_FDCWD, point, AT_STATX_DONT_SYNC, 0, &st) != 0)
			return false;
	}
	snprintf(setup->word, sizeof(setup->word), UNIT "%s", instance);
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
	setup->command = "systemctl restart";
	setup->needs_root = true;
	return found;
}

static bool program_is_on_path(void)
{
	char path[PATH_MAX];

	for (const char *dir = getenv("PATH"); dir && *dir; dir += strspn(dir, ":")) {
		const int len = (int)strcspn(dir, ":");

		snprintf(path, sizeof(path), "%.*s/loktfs", len, dir);
		if (access(path, X_OK) == 0)
			return true;
		dir += len;
	}
	return false;
}

const char *remount_program(const char *point)
{
	struct mount_line mounted;

	if (geteuid() != 0 && point && mounts_find(point, &mounted) && mounted.owner != geteuid())
		return "sudo loktfs";
	if (program_is_on_path())
		return "loktfs";
	if (access("/usr/local/sbin/loktfs", X_OK) == 0)
		return "/usr/local/sbin/loktfs";
	return access("/usr/sbin/loktfs", X_OK) == 0 ? "/usr/sbin/loktfs" : "loktfs";
}

/* Returns true if this user may write the absolute `path`, or create it. fusermount3 mounts nowhere else. */
static bool is_writable(const char *path)
{
	char dir[PATH_MAX], *slash;

	snprintf(dir, sizeof(dir), "%s", path);
	while (access(dir, F_OK) != 0 && errno == ENOENT && (slash = strrchr(dir, '/')))
		slash[slash == dir] = '\0';
	return access(dir, W_OK) == 0 || errno != EACCES;
}

/* Advises on a mount that neither a unit nor /etc/fstab has. `point` may be NULL. */
static void bare_advise(char out[REMOUNT_TEXT], const char *point, bool dead)
{
	char word[WORD_QUOTED] = "DIR";

	if (point)
		word_quote(word, point);
	snprintf(out, REMOUNT_TEXT, "%s: ",
		dead ? "restart it with the state= and other options that it had"
		     : "if one ran before, use its state= and other options; start one with");
	if (point && !dead && !is_writable(point))
		text_append(out, REMOUNT_TEXT,
			"sudo mkdir -p %s && sudo loktfs -o allow_other,OPTIONS %s", word, word);
	else
		text_append(out, REMOUNT_TEXT, "%s -o OPTIONS %s", remount_program(point), word);
}

void remount_advise(char out[REMOUNT_TEXT], const char *path, bool dead)
{
	struct setup setup = {0};
	char word[WORD_QUOTED];

	if (path)
		path_resolve(setup.path, path);
	if (unit_find(&setup, UNITS_IN_USE) || fstab_find(&setup) ||
		unit_find(&setup, UNITS_KNOWN)) {
		word_quote(word, setup.word);
		snprintf(out, REMOUNT_TEXT, "%s %s%s with: %s%s %s", dead ? "restart" : "start",
			path ? "it" : "the one at ", path ? "" : setup.point,
			setup.needs_root && geteuid() != 0 ? "sudo " : "", setup.command, word);
		return;
	}
	bare_advise(out, path ? setup.path : NULL, dead);
}
