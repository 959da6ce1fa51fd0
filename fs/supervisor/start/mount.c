/* See mount.h. */
#include "mount.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "core/base/mount_advice.h"
#include "fs/store/state_file.h"
#include "fs/system/fuse/fuse.h"
#include "fs/system/fuse/libfuse.h"
#include "fs/system/message.h"

#define FLAGS "-osubtype=loktfs,fsname=lokt,nosuid,nodev"
#define HELPER FUSERMOUNT
#define ADVICE_PACKAGE "mount as root, or install " HELPER " (package fuse3)"
#define SAID_TEXT 1024

static bool is_immutable(const char *path)
{
	struct statx st;

	return statx(AT_FDCWD, path, AT_STATX_DONT_SYNC, 0, &st) == 0 &&
		(st.stx_attributes & STATX_ATTR_IMMUTABLE);
}

/* Returns what to do if fusermount3 may not mount. A copy that a user has installed must not be made setuid. */
static const char *helper_advise(void)
{
	const struct fusermount helper = fusermount_find();

	if (helper.power == FUSERMOUNT_RUNS && !helper.packaged)
		return ADVICE_PACKAGE;
	return "check that the system's " HELPER " is setuid root; " ADVICE_CONTAINER;
}

/* Returns what to do after a mount has failed for that reason, or NULL if /dev/fuse cannot be opened.
 * mount(2) gives EACCES where AppArmor denies it. */
static const char *failure_advise(const char *mountpoint, const char *reason)
{
	const int device = open("/dev/fuse", O_RDWR | O_CLOEXEC);

	if (device >= 0)
		close(device);
	/* The bounding set limits a setuid program too. */
	if (prctl(PR_CAPBSET_READ, CAP_SYS_ADMIN, 0, 0, 0) == 0)
		return "loktfs lacks CAP_SYS_ADMIN; " ADVICE_CONTAINER;
	if (device < 0)
		return NULL;
	if (geteuid() != 0 && prctl(PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0) == 1)
		return "no_new_privs is set, so " HELPER " has no rights; " ADVICE_PRIVILEGES;
	if (geteuid() != 0 && is_immutable(mountpoint))
		return "the directory is immutable; mount as root, or run sudo chattr -i on it";
	if (strstr(reason, HELPER ": mount failed: Permission denied"))
		return "on NFS with root_squash, chmod o+x that folder and its parent; "
		       "if AppArmor confines " HELPER ", " ADVICE_PROFILE;
	if (strstr(reason, HELPER ": mount failed") && geteuid() != 0)
		return helper_advise();
	if (strstr(reason, HELPER) && strstr(reason, HELPER ": ") != reason && geteuid() != 0)
		return ADVICE_PACKAGE;
	if (strstr(reason, "mount failed") || geteuid() == 0)
		return "check that no AppArmor, SELinux or seccomp profile forbids "
		       "mount(2); " ADVICE_CONTAINER;
	if (strstr(reason, "user_allow_other"))
		return "mount as root, or ask root to add user_allow_other to /etc/fuse.conf";
	return "mount as root, or for a private mount use a local directory that you own";
}

static void failure_say(const char *mountpoint, const char *reason)
{
	const char *advice = failure_advise(mountpoint, reason);

	if (advice)
		message(LOG_ERR, "cannot mount at %s: %s; %s", mountpoint, reason, advice);
	else
		message(LOG_ERR, "cannot mount at %s: %s; " ADVICE_DEVICE, mountpoint, reason);
}

/* Mounts, and collects in `said` what fusermount3 writes to standard error. libfuse does not report its reason. */
static struct fuse_session *session_mount(
	const struct libfuse_setup *setup, const char *mountpoint, char said[SAID_TEXT])
{
	int ends[2], before = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0);
	struct fuse_session *session;
	ssize_t len;

	if (before < 0 || pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0) {
		file_close(&before);
		return libfuse_mount(setup, mountpoint);
	}
	dup2(ends[1], STDERR_FILENO);
	close(ends[1]);
	session = libfuse_mount(setup, mountpoint);
	dup2(before, STDERR_FILENO);
	close(before);
	len = read(ends[0], said, SAID_TEXT - 1);
	said[len > 0 ? len - (said[len - 1] == '\n') : 0] = '\0';
	close(ends[0]);
	return session;
}

int mount_open(const struct options *options, char identity[MOUNT_TEXT])
{
	static const struct fuse_lowlevel_ops none; /* this session only mounts */
	const struct libfuse_setup setup = {.ops = &none,
		.flag = options->allow_other ? FLAGS ",allow_other" : FLAGS,
		.options = options->fuse};
	/* As long as the mount: libfuse frees it in no other way than by unmounting. */
	static struct fuse_session *session;
	char said[SAID_TEXT] = "";
	int fuse;

	if (!libfuse_try(NULL))
		return -1;
	session = session_mount(&setup, options->mountpoint, said);
	/* Without memory libfuse may say that it is mounted, at descriptor 0. */
	if (!session || (fuse = fuse_session_fd(session)) <= 2) {
		const char *last = strrchr(said, '\n'), *reason = last ? last + 1 : said;

		if (!*reason)
			reason = libfuse_error();
		failure_say(options->mountpoint, reason);
		return -1;
	}
	if (*said)
		fprintf(stderr, "%s\n", said);
	/* Without it nobody could tell later which holds are of this mount. */
	if (mountpoint_identity(options->mountpoint, identity) &&
		fcntl(fuse, F_SETFL, O_NONBLOCK) == 0)
		return fuse;
	message(LOG_ERR,
		"cannot find the mount at %s in /proc/self/mountinfo; check that /proc is mounted",
		options->mountpoint);
	fuse_session_unmount(session);
	return -1;
}

void mount_close(int fuse, const char *mountpoint, const char *identity)
{
	struct pollfd fd = {fuse, POLLIN, 0};
	char there[MOUNT_TEXT];

	/* The kernel says POLLERR once it is unmounted; what is mounted there then is not ours. */
	if (poll(&fd, 1, 0) == 1 && (fd.revents & POLLERR))
		return;
	/* It may be moved, or the way to it lead elsewhere by now: then it ends with our descriptor. */
	if (mountpoint_identity(mountpoint, there) && strcmp(there, identity) == 0)
		mountpoint_unmount(mountpoint);
}
