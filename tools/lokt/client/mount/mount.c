/* See mount.h. */
#include "mount.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/json.h"
#include "base/str.h"
#include "base/system.h"
#include "core/base/idle.h"
#include "core/base/ioctls.h"
#include "client/proc/keeper.h"
#include "caller.h"
#include "client/setup/mounts.h"
#include "core/base/mount_advice.h"
#include "base/output.h"
#include "client/setup/own_point.h"
#include "client/setup/remount.h"
#include "base/spelling.h"
#include "base/user.h"

#define ROOT_INODE 1

/* Returns 0 if a mount serves there, or an errno. A daemon that sets the mark lets the kernel cache no lookup of this file, so
 * the mark is fresh. */
static int mount_check(struct mount *mount)
{
	char path[PATH_MAX];
	struct statx st;
	const int err = mount_path(mount, "", "status.json", path);

	mount->idle_flags = err == 0 &&
		statx(AT_FDCWD, path, AT_STATX_DONT_SYNC, STATX_ATIME, &st) == 0 &&
		st.stx_atime.tv_nsec % 1000000 == IDLE_MARK_NS;
	return err == 0 && !mount->idle_flags && access(path, F_OK) < 0 ? errno : err;
}

static bool is_usable(const char *point)
{
	struct mount mount = {0};

	snprintf(mount.root, sizeof(mount.root), "%s", point);
	return mount_check(&mount) == 0;
}

/* Says that the system's mount is used in place of the user's own. */
static void passed_warn(const struct mounts *mounts)
{
	char own[PATH_MAX], word[WORD_QUOTED];

	say("using the system's mount at %s, whose locks are separate from those of your own mount at %s; choose one with LOKT_MOUNT, or unmount yours: lokt unmount %s",
		mounts->first.point, mounts->passed,
		mounts_passed(0, own) ? word_quote(word, own) : "DIR");
}

/* Finds the one mount that answers us, or else one that does not. Returns 0, ENOENT if there is none,
 * or -1 having said that there are several. */
static int mount_search(struct mount *mount)
{
	static int warnings; /* a command that waits for the mount searches many times */
	struct mounts mounts;

	mounts_search(&mounts, is_usable);
	if (mounts.count > 1) {
		say("there are several lokt mounts: %s; choose one with --mount DIR or LOKT_MOUNT",
			mounts.points);
		return -1;
	}
	if (mounts.count == 0)
		mounts_search(&mounts, NULL);
	if (mounts.count > 0 && *mounts.passed && warnings++ == 0)
		passed_warn(&mounts);
	strcpy(mount->root, mounts.first.point);
	mount->listed = mounts.count > 0;
	mount->preferred = *mounts.passed;
	return mount->listed ? 0 : ENOENT;
}

/* Returns true if a path is the root of a whole mount. This asks no daemon, and is much faster than the list of
 * mounts. A bind mount of a part of Lokt has another inode. */
static bool is_root(const char *path)
{
	struct statx st;

	return statx(AT_FDCWD, path, AT_STATX_DONT_SYNC, STATX_INO, &st) == 0 &&
		(st.stx_attributes & STATX_ATTR_MOUNT_ROOT) && st.stx_ino == ROOT_INODE;
}

/* Takes the mount at `path`, or the one that `path` is a directory of. */
static void mount_name(struct mount *mount, const char *path)
{
	struct mount_line mounted;

	if (!realpath(path, mount->root))
		snprintf(mount->root, sizeof(mount->root), "%s", path);
	else if (is_root(mount->root))
		return;
	if (mounts_find(mount->root, &mounted))
		strcpy(mount->root, mounted.point);
}

void mount_blindness_say(const struct mount *mount)
{
	if (mounts_miss_next(mount->root))
		say("if the daemon runs outside this container, its next mount will not show at "
		    "%s; " MOUNTS_PROPAGATE,
			mount->root);
}

/* Tells the owner of a private mount that their primary group is not `mounted`, with which they have mounted it. */
static const char *group_advice(int64_t mounted)
{
	char theirs[USER_TEXT], ours[USER_TEXT];

	group_spell(theirs, mounted);
	group_spell(ours, gid_outside(getegid()));
	return str(
		"it was mounted with the primary group %s, but yours is now %s, as after newgrp or sg; "
		"open the mount to all users with -o allow_other, or return to that group: newgrp %s",
		theirs, ours, theirs);
}

/* Without allow_other, FUSE admits only a process that has both the user and the primary group of whoever mounted. */
const char *mount_denial_cause(const struct mount *mount)
{
	struct mount_line mounted;
	char parent[PATH_MAX];

	snprintf(parent, sizeof(parent), "%s", mount->root);
	if (!mounts_find(mount->root, &mounted) || access(dirname(parent), X_OK) != 0)
		return "";
	if (mounted.allow_other)
		return ADVICE_SECURITY_MODULE;
	if (mounted.owner != uid_outside(geteuid()))
		return "";
	if (mounted.group != gid_outside(getegid()))
		return group_advice(mounted.group);
	return ADVICE_SECURITY_MODULE;
}

void mount_failure_say(const struct mount *mount, int err)
{
	const char *cause = err == EACCES ? mount_denial_cause(mount) : "";
	char text[REMOUNT_TEXT];

	if (err == ENOTCONN || err == ECONNABORTED) {
		mount_blindness_say(mount);
		remount_advise(text, mount->root, true);
		say("the daemon of the mount at %s is gone; %s", mount->root, text);
	} else if (err == EIO) {
		word_quote(text, mount->root);
		say("the mount at %s fails: its server keeps crashing (see the system log); "
		    "restart it with: %s --upgrade %s; or unmount it with: %s -uz %s",
			mount->root, remount_program(mount->root), text, fusermount_find().command,
			text);
	} else if (*cause) {
		say("permission denied: %s; %s", mount->root, cause);
	} else if (err == EACCES && mounts_in_container()) {
		say("permission denied: %s was mounted without -o allow_other, so only its owner can use it, or you may not enter a parent directory; run this container as the mount's owner "
		    "(rootless Podman: --userns=keep-id, and no -u)",
			mount->root);
	} else if (err == EACCES) {
		say("permission denied: %s was mounted without -o allow_other, so only its owner can use it, or you may not enter a parent directory; to start a lock service of your own: %s mount",
			mount->root, remount_words("lokt", false));
	} else if (err == EROFS && mounts_in_service()) {
		say("the mount is read-only here; in a systemd unit, add ReadWritePaths=%s",
			mount->root);
	} else if (err == EROFS) {
		say("the mount is read-only here; make %s writable in the settings of this sandbox "
		    "or container",
			mount->root);
	} else {
		remount_advise(text, mount->root, false);
		say("%s is not a lokt mount; %s", mount->root, text);
	}
}

const char *mount_named(const char *flag)
{
	const char *from = flag ? flag : getenv("LOKT_MOUNT");

	return from && *from ? from : NULL;
}

int mount_look(struct mount *mount, const char *flag)
{
	int err = 0;

	*mount = (struct mount){0};
	if (mount_named(flag))
		mount_name(mount, mount_named(flag));
	else
		err = mount_search(mount);
	return err ? err : mount_check(mount);
}

int mount_find_any(struct mount *mount, const char *flag)
{
	const int err = mount_look(mount, flag);

	if (err <= 0 || !*mount->root)
		return err;
	mount_failure_say(mount, err);
	return -1;
}

bool mount_accept(const struct mount *mount)
{
	char path[PATH_MAX];

	if (mount->listed || mount_path(mount, "", "locks", path) != 0 || !mounts_is_foreign(path))
		return true;
	if (point_is_copy(mount->root)) {
		point_copy_advise(path, sizeof(path), mount->root);
		say("cannot take locks: %s " POINT_COPY "; %s", mount->root, path);
		return false;
	}
	say("cannot take locks at %s: it is a copy or a re-export of a lokt mount (as by gVisor, "
	    "9p, NFS or virtiofs), where two jobs could hold one lock; use the mount itself or a "
	    "bind mount of it",
		mount->root);
	return false;
}

static void absence_say(void)
{
	char advice[REMOUNT_TEXT];
	struct mounts mounts;

	mounts_search(&mounts, NULL);
	if (*mounts.demos)
		say("to use a demo's mount, name it with --mount DIR or LOKT_MOUNT: %s",
			mounts.demos);
	if (*mounts.passed)
		say("the system's mount is down; to use a private one instead, name it with "
		    "--mount "
		    "DIR or LOKT_MOUNT: %s",
			mounts.passed);
	remount_advise(advice, NULL, false);
	say("there is no lokt mount; %s", advice);
}

int mount_find(struct mount *mount, const char *flag)
{
	int err = mount_find_any(mount, flag);

	if (err == ENOENT)
		absence_say();
	return err ? -1 : 0;
}

int mount_file_open(const struct mount *mount, const char *path, int flags)
{
	const int fd = open(path, O_RDWR | O_CLOEXEC | flags);

	if (fd >= 0)
		return fd;
	errno = mount_write_error(mount, errno);
	return errno == EROFS ? open(path, O_RDONLY | O_CLOEXEC | flags) : -1;
}

int mount_path(const struct mount *mount, const char *folder, const char *file, char path[PATH_MAX])
{
	int len = snprintf(
		path, PATH_MAX, "%s/%s%s%s", mount->root, folder, *folder ? "/" : "", file);

	if (len >= 0 && len < PATH_MAX)
		return 0;
	errno = ENAMETOOLONG;
	return ENAMETOOLONG;
}

/* Returns 0 if the file opens with these flags, or else the errno. */
static int open_error(const char *path, int flags)
{
	const int fd = open(path, flags | O_CLOEXEC);

	if (fd < 0)
		return errno;
	close(fd);
	return 0;
}

/* The daemon lets every user open the file renew for writing. If that open gets EACCES too, a sandbox has denied it. */
int mount_write_error(const struct mount *mount, int err)
{
	char path[PATH_MAX];

	if (err != EACCES || mount_path(mount, "", "renew", path) != 0)
		return err;
	return open_error(path, O_WRONLY) == EACCES && open_error(path, O_RDONLY) == 0 ? EROFS
										       : err;
}

int mount_entry(const struct mount *mount, const char *folder, const char *name, const char *suffix,
	char path[PATH_MAX])
{
	char file[NAME_MAX + 1];

	spelling_entry(file, name);
	text_append(file, sizeof(file), "%s", suffix);
	return mount_path(mount, folder, file, path);
}

int mount_status_path(const struct mount *mount, const char *name, char path[PATH_MAX])
{
	return name ? mount_entry(mount, "status", name, ".json", path)
		    : mount_path(mount, "", "status.json", path);
}

char *mount_slurp(const struct mount *mount, const char *file)
{
	char path[PATH_MAX];

	return mount_path(mount, "", file, path) == 0 ? json_slurp(path) : NULL;
}

cJSON *mount_status_read(const struct mount *mount, const char *name)
{
	char path[PATH_MAX];

	return mount_status_path(mount, name, path) == 0 ? json_read(path) : NULL;
}

/* Drops the empty lists of keepers on a host that is cut off from etcd. Elsewhere such a list means that a hidden process
 * has inherited the hold, but this host also keeps showing a hold whose release it cannot commit. */
void mount_keepers_add(const struct mount *mount, cJSON *status)
{
	cJSON *summary = keepers_find(mount->root, status) ? mount_summary_read(mount) : NULL;
	const cJSON *cluster = json_object(summary, "cluster");

	if (cluster && !json_is(cluster, "state", "serving"))
		keepers_drop_unseen(status);
	cJSON_Delete(summary);
}

cJSON *mount_status(const struct mount *mount, const char *name)
{
	cJSON *status = mount_status_read(mount, name);

	if (cJSON_IsNull(cJSON_GetObjectItemCaseSensitive(status, "locks"))) {
		cJSON_Delete(status);
		errno = EIO;
		return NULL;
	}
	if (status)
		mount_keepers_add(mount, status);
	return status;
}

/* An earlier release is asked only once, since each refusal would hide the job's own in `why`. */
char *mount_summary(const struct mount *mount)
{
	static _Atomic bool lacking;
	char path[PATH_MAX], *text = NULL;

	if (!lacking && mount_path(mount, "status", "@mount.json", path) == 0 &&
		!(text = json_slurp(path)) && errno == EINVAL)
		lacking = true;
	return text ? text : mount_slurp(mount, "status.json");
}

cJSON *mount_summary_read(const struct mount *mount)
{
	char *text = mount_summary(mount);

	if (!text)
		return NULL;
	cJSON *summary = json_parse(text);

	free(text);
	if (!summary)
		errno = EBADMSG;
	return summary;
}

int mount_status_copy(const struct mount *mount, const char *name)
{
	char path[PATH_MAX];
	int err = mount_status_path(mount, name, path);

	return err ? err : json_copy(path);
}

bool ioctl_is_unavailable(int fd, int err)
{
	/* EPERM may come from the daemon or from seccomp. The daemon never answers SINGLE_IOCTL with EPERM, so
	 * that call tells them apart. */
	if (err == EPERM)
		return ioctl(fd, SINGLE_IOCTL) < 0 && errno == EPERM;
	return err == ENOTTY || err == ENOSYS || err == EACCES;
}

int64_t mount_started_ms(const struct mount *mount)
{
	char path[PATH_MAX];
	struct stat st;
	int fd;

	if (mount_path(mount, "", "renew", path) != 0 ||
		(fd = open(path, O_RDONLY | O_CLOEXEC)) < 0)
		return 0;
	const bool known = ioctl(fd, AWAITS_IOCTL) == 0 && fstat(fd, &st) == 0;

	close(fd);
	return known ? (int64_t)st.st_mtim.tv_sec * 1000 + st.st_mtim.tv_nsec / 1000000 : 0;
}

bool mount_is_old(const struct mount *mount)
{
	char path[PATH_MAX];

	/* A daemon that has the folder jobs/ is not old. This test comes first, because the look-up in leases/ below can
	 * block behind other requests. */
	if (mount_path(mount, "", "jobs", path) == 0 && access(path, F_OK) == 0)
		return false;
	return mount_path(mount, "leases", "x@timeout=1s", path) == 0 && access(path, F_OK) < 0 &&
		errno == EINVAL;
}

char *mount_why(const struct mount *mount)
{
	char *text = mount_slurp(mount, "why");

	if (text) {
		text[strcspn(text, "\n")] = '\0';
		text_clean(text);
	}
	return text;
}

/* The line has the form "FOLDER/NAME: reason". A line about an earlier request has other words before FOLDER, and so does not
 * match. */
const char *mount_reason(const struct mount *mount, const char *file)
{
	char *line = mount_why(mount);
	const char *colon = line ? strstr(line, ": ") : NULL, *reason = "";

	if (colon) {
		const char *slash = line + strcspn(line, "/ ");
		const size_t len = strlen(file);

		if (strncmp(line, file, len) == 0 ||
			(*slash == '/' && strncmp(slash + 1, file, len) == 0))
			reason = str("%s", colon + strlen(": "));
	}
	free(line);
	return reason;
}

/* Requests are answered in the order in which they come, and this open comes after the releases. */
void mount_settle(const struct mount *mount)
{
	char path[PATH_MAX];
	int fd = mount_path(mount, "", "renew", path) == 0 ? open(path, O_RDONLY | O_CLOEXEC) : -1;

	if (fd >= 0)
		close(fd);
}
