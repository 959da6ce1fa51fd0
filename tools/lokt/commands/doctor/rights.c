/* What the caller may do, and how the daemon sees it. */
#include "client/mount/rights.h"
#include "doctor.h"

#include <errno.h>
#include <pwd.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "client/mount/caller.h"
#include "client/setup/mounts.h"

/* Names of processes mean the same to both of us only in one pid namespace. */
static void namespace_check(struct doctor *doctor)
{
	struct stat ours, its;
	char path[64];

	snprintf(path, sizeof(path), "/proc/%d/ns/pid", (int)doctor->pid);
	if (doctor->pid &&
		(stat("/proc/self/ns/pid", &ours) != 0 || stat(path, &its) != 0 ||
			ours.st_ino == its.st_ino))
		doctor_add(doctor, LEVEL_OK, "namespace", "",
			"you and the daemon see the same processes");
	else if (doctor->guest)
		doctor_add(doctor, LEVEL_NOTE, "namespace", "",
			"you are in a container: the pids in the status are those of the daemon's "
			"namespace");
	else
		doctor_add(doctor, LEVEL_WARN, "namespace",
			"join the daemon's pid namespace, or do not use bind=pid",
			"you and the daemon are in different pid namespaces: it may not know the "
			"processes that you lock with");
}

/* Returns true if the daemon has other mounts than the caller. */
static bool daemon_is_outside(const struct doctor *doctor)
{
	struct stat ours, its;
	char path[64];

	snprintf(path, sizeof(path), "/proc/%d/ns/mnt", (int)doctor->pid);
	return doctor->guest ||
		(stat("/proc/self/ns/mnt", &ours) == 0 && stat(path, &its) == 0 &&
			ours.st_ino != its.st_ino);
}

static void volume_check(struct doctor *doctor)
{
	if (daemon_is_outside(doctor) && mounts_miss_next(doctor->mount.root))
		doctor_add(doctor, LEVEL_WARN, "volume", MOUNTS_PROPAGATE,
			"after a restart of the daemon this container will not see the new mount, "
			"and guard cannot watch its lock");
}

/* Returns true if a read-only view, or a sandbox such as Landlock, forbids all writes to the mount. */
static bool is_read_only(const struct mount *mount)
{
	struct statvfs fs;

	return (statvfs(mount->root, &fs) == 0 && (fs.f_flag & ST_RDONLY)) ||
		mount_write_error(mount, EACCES) == EROFS;
}

void rights_check(struct doctor *doctor)
{
	struct caller caller;
	const char *what = "what you hold", *why = "";

	if (!doctor->status)
		return;
	namespace_check(doctor);
	volume_check(doctor);
	if (is_read_only(&doctor->mount)) {
		doctor_add(doctor, LEVEL_WARN, "rights", mount_writable_advice(&doctor->mount),
			"the mount is read-only here: guard can take locks, "
			"but you cannot use leases, set or lift freezes, or break holds");
		return;
	}
	caller_find(&caller, &doctor->mount, NULL);
	const uid_t uid = (uid_t)caller.uid;
	const struct passwd *user = uid == getuid() ? getpwuid(uid) : NULL;

	if (uid == 0)
		what = "everything", why = ": you are root";
	else if (uid == doctor->owner)
		what = "everything", why = ": the mount is yours";
	else if (rights_are_admins(&doctor->mount, &caller))
		what = "everything", why = ": you are an admin";
	doctor_add(doctor, LEVEL_OK, "rights", "",
		"%.64s (uid %d) can acquire locks, and break and freeze %s%s",
		user ? user->pw_name : "you", (int)uid, what, why);
}
