/* FUSE, the kernel and its settings. */
#include "doctor.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/capability.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "base/str.h"
#include "base/system.h"
#include "client/setup/mounts.h"
#include "core/base/mount_advice.h"

#define FUSE_SETTINGS "/proc/sys/fs/fuse/"
#define FUSE_PARAMETERS "/sys/module/fuse/parameters/"
#define BACKGROUND_LEAST 1024

/* What only the next mount needs is no failure while one is served. */
static enum level unless_mounted(const struct doctor *doctor)
{
	return doctor->status ? LEVEL_WARN : LEVEL_FAIL;
}

static void device_check(struct doctor *doctor)
{
	int fd = open("/dev/fuse", O_RDWR | O_CLOEXEC);

	if (fd >= 0) {
		close(fd);
		doctor_add(doctor, LEVEL_OK, "fuse", "", "/dev/fuse opens");
		return;
	}
	const int err = errno;
	const bool sandboxed = err == EACCES && access("/dev/fuse", R_OK | W_OK) == 0;

	doctor_add(doctor, unless_mounted(doctor), "fuse",
		sandboxed ? "mount outside this sandbox" : offer(ADVICE_DEVICE), "/dev/fuse: %s",
		strerror(err));
}

/* Reports what forbids mount(2) although the device opens. The rules of a profile are not read, so it gets a note. */
static void privilege_check(struct doctor *doctor)
{
	const bool root = geteuid() == 0;
	char profile[128];

	if (prctl(PR_CAPBSET_READ, CAP_SYS_ADMIN, 0, 0, 0) == 0)
		doctor_add(doctor, unless_mounted(doctor), "privilege", ADVICE_CONTAINER,
			"no process here can get CAP_SYS_ADMIN, which a mount needs");
	else if (!root && prctl(PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0) == 1)
		doctor_add(doctor, unless_mounted(doctor), "privilege", ADVICE_PRIVILEGES,
			"no_new_privs is set, so fusermount3 has no rights");
	if (doctor_line("/proc/self/attr/current", profile, sizeof(profile)) &&
		strstr(profile, " (enforce)"))
		doctor_add(doctor, LEVEL_NOTE, "apparmor", ADVICE_CONTAINER,
			"the AppArmor profile %s may forbid mounts", profile);
	else if (!root && access("/etc/apparmor.d/fusermount3", F_OK) == 0)
		doctor_add(doctor, LEVEL_NOTE, "apparmor", ADVICE_PROFILE,
			"AppArmor has a profile that limits the mount points of fusermount3");
}

/* Who is not root mounts through it. */
static void helper_check(struct doctor *doctor)
{
	bool root = geteuid() == 0;
	const struct fusermount helper = fusermount_find();
	const bool found = helper.power != FUSERMOUNT_ABSENT;

	if (!found && root && mounts_in_container())
		doctor_add(doctor, LEVEL_NOTE, "fusermount3", "",
			"this container has no fusermount3; only root can mount");
	else if (!found)
		doctor_add(doctor, root ? LEVEL_WARN : unless_mounted(doctor), "fusermount3",
			"install the package fuse3", "fusermount3 is not on PATH%s",
			root ? "; only root can mount" : "");
	else if (!root && helper.power != FUSERMOUNT_SETUID_ROOT)
		doctor_add(doctor, unless_mounted(doctor), "fusermount3",
			helper.packaged ? "as root, run chown root and chmod u+s on it"
					: "install the package fuse3",
			"%.200s is not setuid root", helper.path);
	else if (!root && access(MTAB, F_OK) != 0)
		doctor_add(doctor, LEVEL_WARN, "fusermount3", offer(ADVICE_MTAB), MTAB_MISSING);
	else
		doctor_add(doctor, LEVEL_OK, "fusermount3", "", "%.200s", helper.path);
}

/* Whether who is not root may mount for others too. */
static void allow_check(struct doctor *doctor)
{
	FILE *file = geteuid() == 0 ? NULL : fopen("/etc/fuse.conf", "re");
	char line[256];
	bool on = false;

	if (geteuid() == 0)
		return;
	while (file && fgets(line, sizeof(line), file)) {
		line[strcspn(line, " \t\r\n#")] = '\0';
		on = on || strcmp(line, "user_allow_other") == 0;
	}
	if (file)
		fclose(file);
	if (on)
		doctor_add(doctor, LEVEL_OK, "allow_other", "",
			"user_allow_other is in /etc/fuse.conf");
	else
		doctor_add(doctor, LEVEL_NOTE, "allow_other",
			"to share locks with other users, add it there or mount as root",
			"user_allow_other is not in /etc/fuse.conf: other users cannot use a mount "
			"of yours");
}

static void kernel_check(struct doctor *doctor)
{
	struct utsname name;
	int major = 0, minor = 0, version;

	uname(&name);
	sscanf(name.release, "%d.%d", &major, &minor);
	version = major * 1000 + minor;
	if (version >= 6015)
		doctor_add(doctor, LEVEL_OK, "kernel", "", "Linux %.64s reports how a holder ended",
			name.release);
	else
		doctor_add(doctor, LEVEL_NOTE, "kernel",
			"locks are released all the same; use Linux 6.15 or later for the reason",
			"Linux %.64s may not report how a holder ended", name.release);
}

/* Reads a number that the kernel has in the file at `path`. -1: there is none. */
static long setting_read(const char *path)
{
	char line[32];

	return doctor_line(path, line, sizeof(line)) ? strtol(line, NULL, 10) : -1;
}

/* Above 0 either of them aborts a mount whose requests wait long, and those of locks do. */
static void timeout_check(struct doctor *doctor)
{
	static const char *const names[] = {"max_request_timeout", "default_request_timeout"};
	bool fine = true;

	for (size_t i = 0; i < 2; i++) {
		char path[64], todo[128];
		long seconds;

		snprintf(path, sizeof(path), FUSE_SETTINGS "%s", names[i]);
		seconds = setting_read(path);
		if (seconds <= 0)
			continue;
		fine = false;
		snprintf(todo, sizeof(todo), "%s",
			offer("as root:\tsysctl fs.fuse.%s=0;\vthen mount again", names[i]));
		doctor_add(doctor, LEVEL_FAIL, "timeout", todo,
			"fs.fuse.%s is %ld s: the kernel aborts the mount if a process waits "
			"longer",
			names[i], seconds);
	}
	if (fine)
		doctor_add(doctor, LEVEL_OK, "timeout", "",
			"the kernel sets no time limit on waiting requests");
}

/* Past it releases wait inside the kernel, and are overtaken; root's mounts go beyond it. */
static void background_check(struct doctor *doctor)
{
	uid_t uid = *doctor->mount.root ? doctor->owner : geteuid();
	long limit = setting_read(FUSE_PARAMETERS "max_user_bgreq");

	if (limit < 0 || uid == 0)
		return;
	if (limit >= BACKGROUND_LEAST)
		doctor_add(doctor, LEVEL_OK, "background", "", "max_user_bgreq is %ld", limit);
	else
		doctor_add(doctor, LEVEL_WARN, "background",
			offer("as root:\techo 65535 >" FUSE_PARAMETERS
			      "max_user_bgreq;\vor mount as root"),
			"max_user_bgreq is %ld: with more requests at once, a release may "
			"come late",
			limit);
}

/* The kernel cannot freeze a process that waits for the answer of a daemon which it has frozen already. */
static void suspend_check(struct doctor *doctor)
{
	int64_t waiters = doctor->status ? doctor->status->totals.waiters : 0;
	char states[64];

	if (waiters > 0 && doctor_line("/sys/power/state", states, sizeof(states)))
		doctor_add(doctor, LEVEL_NOTE, "suspend",
			"end the waiting processes first; lokt status NAME lists them",
			"this machine cannot suspend while a process waits for a lock; waiting "
			"now: "
			"%" PRId64,
			waiters);
}

void machine_check(struct doctor *doctor)
{
	if (!doctor->guest) { /* a job's container does not mount */
		device_check(doctor);
		privilege_check(doctor);
		helper_check(doctor);
		allow_check(doctor);
	}
	kernel_check(doctor);
	timeout_check(doctor);
	background_check(doctor);
	suspend_check(doctor);
}
