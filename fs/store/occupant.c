/* See occupant.h. */
#include "occupant.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "core/base/word.h"
#include "directory.h"
#include "fs/system/proc/fuser.h"
#include "fs/system/message.h"
#include "fs/system/proc/mountinfo.h"
#include "machine_mark.h"
#include "state_file.h"

#define BEGIN "loktfs at "
#define DEVICE 64 /* size of a buffer for the device in a socket's name */
#define ROOM OCCUPANT_ROOM

struct occupant {
	char mountpoint[PATH_MAX]; /* "" if it is not known */
	int32_t pid;               /* the daemon's supervisor or server; 0 if neither is visible */
};

void occupant_sign(int lock, const char *mountpoint)
{
	char text[ROOM];
	int len = snprintf(text, sizeof(text), BEGIN "%s (pid %d)\n", mountpoint, getpid());

	if (len < (int)sizeof(text) && pwrite(lock, text, (size_t)len, 0) == len &&
		ftruncate(lock, len) != 0)
		message(LOG_WARNING, "cannot truncate the lock file for %s: %s", mountpoint,
			strerror(errno));
}

void occupant_restore(int lock, const char *mountpoint, int64_t since_ns)
{
	const struct timespec since = {.tv_sec = (time_t)(since_ns / 1000000000),
		.tv_nsec = (long)(since_ns % 1000000000)};

	if (since_ns == 0) {
		file_shorten(lock, 0);
		return;
	}
	occupant_sign(lock, mountpoint);
	futimens(lock, (struct timespec[]){since, since});
}

/* Reads the mount point that occupant_sign() wrote. Returns false, with errno set, if there is none. */
static bool signature_read(int lock, char mountpoint[PATH_MAX])
{
	char text[ROOM];
	const ssize_t len = file_read(lock, text, sizeof(text) - 1, 0);
	const char *start = text + strlen(BEGIN), *end;

	text[len > 0 ? len : 0] = '\0';
	end = strrchr(text, '(');
	if (!end || strncmp(text, BEGIN, strlen(BEGIN)) != 0 || end <= start) {
		errno = ENODATA;
		return false;
	}
	snprintf(mountpoint, PATH_MAX, "%.*s", (int)(end - 1 - start), start);
	return true;
}

int64_t occupant_last(const char *path, char mountpoint[PATH_MAX])
{
	int dir = open(path, O_PATH | O_DIRECTORY | O_CLOEXEC);
	int lock = dir < 0 ? -1 : file_open(dir, DIRECTORY_LOCK, O_RDONLY);
	struct stat st;
	const bool found = lock >= 0 && signature_read(lock, mountpoint) && fstat(lock, &st) == 0;

	file_close(&lock);
	file_close(&dir);
	return found
		? (int64_t)((uint64_t)st.st_mtim.tv_sec * 1000000000 + (uint64_t)st.st_mtim.tv_nsec)
		: 0;
}

/* Reads a state directory's lock file into the first half of `text`, and its saved options into the second. Returns the
 * ctime of the lock file, or 0 if that is missing or empty. */
static int64_t trace_read(const char *path, char text[2 * ROOM])
{
	int dir = open(path, O_PATH | O_DIRECTORY | O_CLOEXEC);
	struct stat st;
	const bool found = file_load(dir, DIRECTORY_LOCK, text, ROOM) > 0 &&
		fstatat(dir, DIRECTORY_LOCK, &st, 0) == 0;

	file_load(dir, DIRECTORY_OPTIONS, text + ROOM, ROOM);
	file_close(&dir);
	return found ? st.st_ctim.tv_sec * INT64_C(1000000000) + st.st_ctim.tv_nsec : 0;
}

void occupant_trace_read(const char *path, struct occupant_trace *trace)
{
	*trace = (struct occupant_trace){0};
	trace->changed_ns = trace_read(path, trace->text);
}

/* Returns the mount point and the pid of the daemon that uses the state directory `dir`. The pid is that of a process
 * that has the lock file open. The pid written in that file may be from another pid namespace, or belong to a
 * supervisor that was replaced. */
static struct occupant occupant_read(int dir)
{
	struct occupant occupant = {.pid = 0};
	int fd = file_open(dir, DIRECTORY_LOCK, O_RDONLY);
	char device[32];
	struct sample found = {0};

	if (fd < 0)
		return occupant;
	signature_read(fd, occupant.mountpoint);
	occupant.pid = fuser_find(
		&(struct fuser){.device = device, .inode = fuser_device(fd, device)}, &found);
	file_close(&fd);
	return occupant;
}

bool occupant_is_here(int dir)
{
	return occupant_read(dir).pid > 0;
}

/* Reads the device of the daemon's mount from the name of the daemon's socket in `dir`. Returns false if there is no
 * socket. */
static bool socket_device(int dir, char device[DEVICE])
{
	DIR *entries = folder_list(dir);
	const struct dirent *entry;

	*device = '\0';
	while (entries && !*device && (entry = readdir(entries)))
		if (strncmp(entry->d_name, OCCUPANT_SOCKET, strlen(OCCUPANT_SOCKET)) == 0)
			snprintf(device, DEVICE, "%s", entry->d_name + strlen(OCCUPANT_SOCKET));
	if (entries)
		closedir(entries);
	return *device;
}

#define STILL_IN_USE                                                                               \
	"cannot mount at %s: the previous mount is still in use by %s; "                           \
	"end them, or stop the daemon of that mount"

/* Explains why a mount at `mountpoint` is refused while the daemon of the previous mount there still runs. The message
 * says where that mount is now, or else which processes still use it. */
static void remains_say(int dir, const char *mountpoint, int pid)
{
	char device[DEVICE], at[PATH_MAX], users[SAMPLE_TEXT];
	struct sample found = {0};

	if (socket_device(dir, device)) {
		if (mountpoint_seen(getpid(), device, at)) {
			message(LOG_ERR,
				"cannot mount at %s: its daemon is still running, and is mounted at %s; end it with:\t%s -u %s",
				mountpoint, at, fusermount_find().command,
				word_quote((char[WORD_QUOTED]){0}, at));
			return;
		}
		fuser_find(&(struct fuser){.device = device}, &found);
	}
	if (found.count == 0)
		sample_add(&found, "processes that you cannot see");
	sample_spell(&found, users);
	if (pid > 0)
		message(LOG_ERR, STILL_IN_USE ":\tkill %d", mountpoint, users, pid);
	else
		message(LOG_ERR, STILL_IN_USE, mountpoint, users);
}

void occupant_refuse(int dir, const char *path, const char *mountpoint)
{
	const struct occupant occupant = occupant_read(dir);
	char pid[32] = "";
	struct machine_mark mark;

	if (occupant.pid > 0)
		snprintf(pid, sizeof(pid), " (pid %d)", occupant.pid);
	if (occupant.pid <= 0 && mark_judge(path, &mark) < MARK_OURS)
		message(LOG_ERR,
			"the state directory %s is in use by loktfs on %s; "
			"stop that daemon, or give -o state=DIR for separate locks",
			path, mark.host);
	else if (mountpoint && strcmp(mountpoint, occupant.mountpoint) == 0)
		remains_say(dir, mountpoint, occupant.pid);
	else
		message(LOG_ERR,
			"the state directory %s is in use by loktfs%s%s%s; stop that daemon%s",
			path, *occupant.mountpoint ? " at " : "", occupant.mountpoint, pid,
			mountpoint && *occupant.mountpoint
				? ", or give -o state=DIR for a second lock service"
				: "");
}
