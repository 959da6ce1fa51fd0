/* See mount.h. */
#include "mount.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <poll.h>
#include <string.h>
#include <sys/syscall.h>
#include <syslog.h>
#include <unistd.h>

#include "fs/system/fuse.h"
#include "fs/system/libfuse.h"
#include "fs/system/message.h"

#define FLAGS "-osubtype=loktfs,fsname=lokt,nosuid,nodev"

static bool may_mount(void)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = {0};

	return syscall(SYS_capget, &header, sets) != 0 ||
		(sets[CAP_TO_INDEX(CAP_SYS_ADMIN)].effective & CAP_TO_MASK(CAP_SYS_ADMIN));
}

/* Returns what to do after a mount has failed. Root lacks the device or the capability only in a container. */
static const char *failure_advise(void)
{
	const int device = open("/dev/fuse", O_RDWR | O_CLOEXEC);
	const bool powerless = geteuid() == 0 && !may_mount();

	if (device >= 0)
		close(device);
	if (device < 0 && powerless)
		return "loktfs lacks /dev/fuse and CAP_SYS_ADMIN; give its container --device "
		       "/dev/fuse --cap-add SYS_ADMIN, or privileged: true in Kubernetes";
	if (powerless)
		return "loktfs lacks CAP_SYS_ADMIN; give its container --cap-add SYS_ADMIN, or "
		       "privileged: true in Kubernetes";
	if (device < 0)
		return "allow access to /dev/fuse: modprobe fuse creates it, and a container needs "
		       "--device /dev/fuse";
	return geteuid() == 0
		? "check that no AppArmor, SELinux or seccomp profile forbids mount(2)"
		: "mount as root, or install fusermount3 (package fuse3)";
}

int mount_open(const struct options *options, char identity[MOUNT_TEXT])
{
	static const struct fuse_lowlevel_ops none; /* this session only mounts */
	const struct libfuse_setup setup = {.ops = &none,
		.flag = options->allow_other ? FLAGS ",allow_other" : FLAGS,
		.options = options->fuse};
	/* As long as the mount: libfuse frees it in no other way than by unmounting. */
	static struct fuse_session *session;
	int fuse;

	if (!libfuse_try(NULL))
		return -1;
	session = libfuse_mount(&setup, options->mountpoint);
	/* Without memory libfuse may say that it is mounted, at descriptor 0. */
	if (!session || (fuse = fuse_session_fd(session)) <= 2) {
		message(LOG_ERR, "cannot mount at %s: %s; %s", options->mountpoint, libfuse_error(),
			failure_advise());
		return -1;
	}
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
