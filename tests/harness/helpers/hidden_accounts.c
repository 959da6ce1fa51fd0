/* A part of lokt-crashlog.so: hides the machine's own users and groups from Lokt's programs. Tests make up names such as bob,
 * and ids such as 61001, and Lokt prints other words if the machine has such an account.
 *
 * What stays visible is root, nobody, the ids up to 100 that every Debian has, and the user who runs the test. Nothing is hidden
 * once a test has another /etc/passwd or /etc/group, through a bind mount or in a guest.
 *
 * crash-lib.sh writes the files `passwd` and `group` beside the library. Each has the device and inode of the machine's list,
 * and then the ids of the user who runs the test. */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <pwd.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#define FIXED_MOST 100
#define NOBODY 65534

/* Calls the next definition of a function. */
#define NEXT_CALL(name, ...)                                                                       \
	(__extension__(__typeof__(name) *) dlsym(RTLD_NEXT, #name))(__VA_ARGS__)

/* Reads the file `list` beside the library. Other preloaded libraries plant faults in open(2), read(2) and malloc(3). */
static bool note_read(const char *list, char *text, size_t room)
{
	static const char anchor;
	char path[PATH_MAX];
	Dl_info own;

	if (!dladdr(&anchor, &own))
		return false;
	snprintf(path, sizeof(path), "%.*s/%s", (int)(strrchr(own.dli_fname, '/') - own.dli_fname),
		own.dli_fname, list);
	const long fd = syscall(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC);
	const long len = syscall(SYS_read, fd, text, room - 1);

	syscall(SYS_close, fd);
	text[len > 0 ? len : 0] = '\0';
	return len > 0;
}

/* Returns true if /etc/LIST is still the machine's, and the id is not the tester's. */
static bool id_is_foreign(const char *list, unsigned id)
{
	char text[4096], path[16], *rest = text;
	struct statx st;

	snprintf(path, sizeof(path), "/etc/%s", list);
	if (!note_read(list, text, sizeof(text)) ||
		syscall(SYS_statx, AT_FDCWD, path, 0, STATX_INO, &st) != 0 ||
		strtoull(rest, &rest, 10) != makedev(st.stx_dev_major, st.stx_dev_minor) ||
		strtoull(rest, &rest, 10) != st.stx_ino)
		return false;
	while (*rest == ' ')
		if (strtoull(rest + 1, &rest, 10) == id)
			return false;
	return true;
}

static bool id_is_hidden(const char *list, unsigned id)
{
	const int saved = errno;
	const bool hidden = id > FIXED_MOST && id != NOBODY &&
		strstr(program_invocation_short_name, "lokt") && id_is_foreign(list, id);

	errno = saved;
	return hidden;
}

static struct passwd *user_filter(struct passwd *user)
{
	return user && id_is_hidden("passwd", user->pw_uid) ? NULL : user;
}

static struct group *group_filter(struct group *group)
{
	return group && id_is_hidden("group", group->gr_gid) ? NULL : group;
}

struct passwd *getpwnam(const char *name)
{
	return user_filter(NEXT_CALL(getpwnam, name));
}

struct passwd *getpwuid(uid_t uid)
{
	return user_filter(NEXT_CALL(getpwuid, uid));
}

int getpwuid_r(uid_t uid, struct passwd *entry, char *buffer, size_t size, struct passwd **found)
{
	const int err = NEXT_CALL(getpwuid_r, uid, entry, buffer, size, found);

	if (err == 0)
		*found = user_filter(*found);
	return err;
}

struct group *getgrnam(const char *name)
{
	return group_filter(NEXT_CALL(getgrnam, name));
}

struct group *getgrgid(gid_t gid)
{
	return group_filter(NEXT_CALL(getgrgid, gid));
}
