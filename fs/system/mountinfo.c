/* See mountinfo.h. */
#include "mountinfo.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "core/base/mount_advice.h"
#include "core/base/word.h"
#include "message.h"
#include "proc.h"

#define FIRST_NAMESPACE 0xEFFFFFFC /* PROC_PID_INIT_INO: the number of the first pid namespace */

static enum fusermount_power fusermount_examine(const char *path)
{
	struct stat st;

	if (access(path, X_OK) != 0 || stat(path, &st) != 0)
		return FUSERMOUNT_ABSENT;
	return st.st_uid == 0 && (st.st_mode & S_ISUID) ? FUSERMOUNT_SETUID_ROOT : FUSERMOUNT_RUNS;
}

struct fusermount mountpoint_helper(void)
{
	return fusermount_choose(getenv("PATH"), fusermount_examine);
}

bool mountpoint_unmount(const char *path)
{
	int status;

	if (umount2(path, MNT_DETACH | UMOUNT_NOFOLLOW) == 0)
		return true;
	/* Not root: fusermount3 has the right. */
	const struct fusermount helper = mountpoint_helper();
	pid_t child = fork();

	if (child == 0) {
		execlp(helper.command, FUSERMOUNT, "-uqz", "--", path, (char *)NULL);
		_exit(127);
	}
	if (child > 0 && waitpid(child, &status, 0) == child && status == 0)
		return true;
	if (geteuid() != 0 && access(MTAB, F_OK) != 0)
		message(LOG_ERR, "%s stays mounted: " MTAB_MISSING "; " ADVICE_MTAB, path);
	return false;
}

/* Reads the next mount. False at the end. */
static bool mount_read(FILE *file, struct mount_line *mount)
{
	char *text = NULL;
	size_t room = 0;
	bool found = false;

	while (!found && getline(&text, &room, file) > 0)
		found = mount_line_parse(text, mount);
	free(text);
	return found;
}

/* The device is asked, and not the path looked for in mountinfo: there may be several ways to write that. */
bool mountpoint_find(const char *path, struct mount_line *mounted)
{
	char device[sizeof(mounted->device)];
	struct statx st;
	bool found = false;
	FILE *file;

	if (statx(AT_FDCWD, path, AT_STATX_DONT_SYNC | AT_NO_AUTOMOUNT, 0, &st) != 0 ||
		!(file = fopen("/proc/self/mountinfo", "re")))
		return false;
	snprintf(device, sizeof(device), "%u:%u", st.stx_dev_major, st.stx_dev_minor);
	while (!found && mount_read(file, mounted))
		found = strcmp(mounted->device, device) == 0 &&
			strcmp(mounted->type, MOUNT_TYPE) == 0;
	fclose(file);
	return found;
}

/* Returns true if this user's commands may use the mount without being told to. */
static bool is_candidate(const struct mount_line *mount)
{
	const bool for_all = mount->owner == 0 && mount->allow_other;

	return strcmp(mount->type, MOUNT_TYPE) == 0 && strcmp(mount->root, "/") == 0 &&
		!mount_line_is(mount, MOUNT_DEMO) && (mount->owner == geteuid() || for_all);
}

/* A private mount comes from `lokt mount`, which has a warning of its own. */
void mountpoint_warn_of_second(const char *path)
{
	struct mount_line own, other;
	bool found = false;
	FILE *file;

	if (!isatty(STDERR_FILENO) || !mountpoint_find(path, &own) || !is_candidate(&own) ||
		mount_line_is(&own, MOUNT_PRIVATE) || !(file = fopen("/proc/self/mountinfo", "re")))
		return;
	while (!found && mount_read(file, &other))
		found = is_candidate(&other) && strcmp(other.device, own.device) != 0;
	fclose(file);
	if (found)
		message(LOG_WARNING,
			"%s is a Lokt mount too, so lokt commands and cron jobs cannot choose; "
			"set LOKT_MOUNT for them, or unmount one",
			other.point);
}

/* How the directory answers: 0 or an errno. */
static int answer_of(const char *path)
{
	struct stat st;

	if (stat(path, &st) != 0)
		return errno;
	return S_ISDIR(st.st_mode) ? 0 : ENOTDIR;
}

/* Says why one cannot mount where a Lokt mount is. */
static void mounted_say(const char *path, int err)
{
	char word[WORD_QUOTED];

	word_quote(word, path);
	if (err == EIO)
		message(LOG_ERR,
			"cannot mount at %s: the server of the Lokt mount there keeps crashing; "
			"restart it with loktfs --upgrade %s, or unmount with %s -uz %s",
			path, word, mountpoint_helper().command, word);
	else
		message(LOG_ERR,
			"cannot mount at %s: a Lokt mount is already there; end it with %s -u %s",
			path, mountpoint_helper().command, word);
}

bool mountpoint_prepare(const char *path)
{
	struct mount_line mounted;
	int err = answer_of(path);

	/* ECONNABORTED: the daemon died while we asked. */
	if (err == ENOTCONN || err == ECONNABORTED) {
		message(LOG_WARNING, "unmounting %s, whose daemon has ended", path);
		if (!mountpoint_unmount(path)) {
			message(LOG_ERR, "cannot unmount %s; try %s -uz %s", path,
				mountpoint_helper().command,
				word_quote((char[WORD_QUOTED]){0}, path));
			return false;
		}
		err = answer_of(path);
	}
	if (mountpoint_find(path, &mounted)) {
		mounted_say(path, err);
		return false;
	}
	if (err != 0)
		message(LOG_ERR, "cannot mount at %s: %s%s", path, strerror(err),
			err == ENOENT ? "; create the directory first" : "");
	return err == 0;
}

uint32_t mountpoint_namespace(void)
{
	struct stat st;

	if (stat("/proc/self/ns/pid", &st) != 0 || st.st_ino == FIRST_NAMESPACE)
		return 0;
	return (uint32_t)st.st_ino;
}

uint64_t mountpoint_number(const char *device)
{
	char path[64];
	struct stat st;

	snprintf(path, sizeof(path), "/sys/class/bdi/%.31s", device);
	return stat(path, &st) == 0 ? st.st_ino : 0;
}

bool mountpoint_identity(const char *path, char text[MOUNT_TEXT])
{
	const uint32_t ns = mountpoint_namespace();
	struct mount_line mounted;
	int len;

	if (!mountpoint_find(path, &mounted))
		return false;
	len = snprintf(text, MOUNT_TEXT, "%s/%llu", mounted.device,
		(unsigned long long)mountpoint_number(mounted.device));
	if (ns != 0)
		snprintf(text + len, MOUNT_TEXT - (size_t)len, "@%x", ns);
	return true;
}

void mountpoint_root(int32_t pid, long long number, char root[PATH_MAX])
{
	int fd = proc_open(pid, "mountinfo");
	FILE *file = fd >= 0 ? fdopen(fd, "r") : NULL;
	struct mount_line mount;

	*root = '\0';
	while (file && !*root && mount_read(file, &mount))
		if (mount.number == number)
			strcpy(root, mount.root);
	if (file)
		fclose(file);
}

bool mountpoint_seen(int32_t pid, const char *device, char at[PATH_MAX])
{
	int fd = proc_open(pid, "mountinfo");
	FILE *file = fd >= 0 ? fdopen(fd, "r") : NULL;
	struct mount_line mount;
	bool found = false;

	while (file && !found && mount_read(file, &mount))
		found = strcmp(mount.device, device) == 0;
	if (found)
		strcpy(at, mount.point);
	if (file)
		fclose(file);
	return found;
}
