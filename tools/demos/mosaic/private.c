/* See private.h. */
#include "fs/os/placeholders.h"
#include "mosaic/private.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/mount/mount.h"
#include "client/setup/mounts.h"
#include "base/output.h"
#include "base/system.h"
#include "client/view/view.h"

#define POINT "mount"
#define STATE "mount.state"
#define MESSAGES "mount.log"

#define PATIENCE_MS 10000 /* for loktfs to start serving, or to end */
#define LOOK_MS 10

/* ---- leftovers ---- */

/* Removes what a private mount has left behind. Returns 0, or -1 after a message. */
static int private_clear(const struct private *private)
{
	int dir = open(private->dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC), err = 0;
	const char *what = POINT;
	struct stat st;

	if (fstatat(dir, MESSAGES, &st, AT_SYMLINK_NOFOLLOW) == 0 && st.st_size == 0)
		unlinkat(dir, MESSAGES, 0);
	if (unlinkat(dir, POINT, AT_REMOVEDIR) < 0 && errno == EBUSY)
		mount_detach(private->mount->root);
	placeholders_remove(private->mount->root);
	if (unlinkat(dir, POINT, AT_REMOVEDIR) < 0 && errno != ENOENT)
		err = errno;
	if (err == 0 && fstatat(dir, STATE, &st, AT_SYMLINK_NOFOLLOW) == 0) {
		what = STATE;
		err = S_ISDIR(st.st_mode) ? folder_remove(dir, STATE) : ENOTDIR;
	}
	if (err)
		say("%s/%s could not be removed: %s", private->dir, what, strerror(err));
	close(dir);
	return err ? -1 : 0;
}

/* ---- starting and stopping ---- */

/* Executes loktfs in the forked child. The child gets its own session, so that keys such as Ctrl-C do not signal it.
 * The paths are relative, because a comma in an absolute path would end the mount option. */
static _Noreturn void daemon_run(const char *dir)
{
	char program[PATH_MAX];
	int messages;

	setsid();
	if (chdir(dir) < 0)
		_exit(1);
	unlink(MESSAGES);
	messages = open(MESSAGES, O_WRONLY | O_CREAT | O_EXCL | O_APPEND, 0644);
	dup2(messages, STDOUT_FILENO);
	dup2(messages, STDERR_FILENO);
	if (mkdir(POINT, 0755) == 0 && program_find(program, "loktfs"))
		execl(program, "loktfs", "-f", "-o", "fsname=" MOUNT_DEMO ",state=" STATE, POINT,
			(char *)NULL);
	fprintf(stderr,
		"no loktfs beside this program, in PATH or in /usr/sbin: "
		"install it, or choose a mount with --mount DIR\n");
	_exit(1);
}

/* Waits until the mount is ready. Returns false if loktfs has ended or takes too long. */
static bool private_serves(struct private *private)
{
	char path[PATH_MAX];

	if (mount_status_path(private->mount, NULL, path) != 0)
		return false;
	for (int left = PATIENCE_MS; left > 0; left -= LOOK_MS + poll(NULL, 0, LOOK_MS)) {
		if (access(path, F_OK) == 0)
			return true;
		private_ended(private, waitpid(private->pid, NULL, WNOHANG));
		if (!private->pid)
			return false;
	}
	return false;
}

/* Reports why loktfs did not start, with the last line of its messages. */
static void private_explain(const struct private *private)
{
	char path[PATH_MAX], text[2 * PATH_MAX];
	const char *line;

	snprintf(path, sizeof(path), "%.4000s/" MESSAGES, private->dir);
	line = file_last_line(path, text, sizeof(text));
	say("cannot start a lock service in %s: %s", private->dir,
		*line ? line : "loktfs gave no reason");
	unlink(path);
}

int private_start(struct private *private, const char *dir, struct mount *mount)
{
	*private = (struct private){.dir = dir, .mount = mount};
	snprintf(mount->root, sizeof(mount->root), "%.4000s/" POINT, dir);
	if (private_clear(private) < 0)
		return -1;
	private->pid = child_fork(SIGTERM);
	if (private->pid == 0)
		daemon_run(dir);
	if (private->pid > 0 && private_serves(private))
		return 0;
	private_explain(private);
	private_stop(private);
	return -1;
}

void private_ended(struct private *private, pid_t pid)
{
	if (pid == private->pid)
	private->pid = 0;
}

void private_stop(struct private *private)
{
	if (private->pid > 0) {
		kill(private->pid, SIGTERM);
		kill(private->pid, SIGCONT); /* in case it is stopped */
		group_await(private->pid, monotonic_ms() + PATIENCE_MS);
	}
	private_clear(private);
}

/* ---- damage ---- */

static int is_log(const struct dirent *entry)
{
	return strncmp(entry->d_name, "log.", 4) == 0;
}

/* Overwrites some bytes near the end of the newest file of the log. Returns 0 or an errno. */
static int log_damage(const struct private *private, char *words, size_t room)
{
	static const char bytes[] =
		"################################################################";
	const off_t len = sizeof(bytes) - 1;
	char path[PATH_MAX];
	struct dirent **files;
	int count, fd, err = 0;

	snprintf(path, sizeof(path), "%.3900s/" STATE, private->dir);
	count = scandir(path, &files, is_log, alphasort);
	if (count <= 0)
		return count < 0 ? errno : ENOENT;
	snprintf(words, room, "%jd bytes of %.40s", (intmax_t)len, files[count - 1]->d_name);
	snprintf(
		path, sizeof(path), "%.3800s/" STATE "/%s", private->dir, files[count - 1]->d_name);
	fd = open(path, O_WRONLY | O_CLOEXEC);
	if (fd < 0 || pwrite(fd, bytes, (size_t)len, lseek(fd, 0, SEEK_END) - 2 * len) != len)
		err = errno;
	if (fd >= 0)
		close(fd);
	while (count > 0)
		free(files[--count]);
	free(files);
	return err;
}

/* Kills a process and waits until it has ended. Returns 0 or an errno. */
static int process_kill(pid_t pid)
{
	struct pollfd ended = {(int)syscall(SYS_pidfd_open, pid, 0), POLLIN, 0};
	int err = 0;

	if (ended.fd < 0 || kill(pid, SIGKILL) < 0)
		err = errno;
	else if (poll(&ended, 1, PATIENCE_MS) != 1)
		err = ETIMEDOUT;
	if (ended.fd >= 0)
		close(ended.fd);
	return err;
}

int private_damage(const struct private *private, char *words, size_t room)
{
	struct mount_view *status = mount_status(private->mount);
	pid_t server = status ? (pid_t)status->daemon.pid : 0;
	int err = ESRCH;

	view_free(status);
	/* Stop the supervisor, so that it starts the next server only after the log was damaged. */
	if (server <= 0 || private->pid <= 0 || kill(private->pid, SIGSTOP) < 0)
		return err;
	err = process_kill(server);
	if (err == 0)
		err = log_damage(private, words, room);
	kill(private->pid, SIGCONT);
	return err;
}
