/* See control.h: the end of who asks for an upgrade. */
#include "control.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/un.h>
#include <syslog.h>
#include <unistd.h>

#include "core/base/word.h"
#include "fs/system/clock.h"
#include "fs/system/message.h"
#include "fs/system/proc/mountinfo.h"
#include "fs/system/proc/proc.h"
#include "fs/supervisor/start/spawn.h"

#define CALL_S 5       /* in which a supervisor is found: it may just be replaced by another */
#define RETRY_US 20000 /* until it is looked for again */
#define PATIENCE_S 30  /* for the answer: a log is read meanwhile, and a server started */

struct outcome {
	char answer[CONTROL_WORD]; /* why the upgrade was refused; "": it is done */
	bool stale;                /* the mount runs with other options than its unit has now */
};

/* Sends our own program; the answer goes to `answer`. 0, or an errno. */
static int program_send(int fd, char answer[CONTROL_WORD])
{
	int program = program_open();
	union control_rights rights = {0};
	struct iovec part = {(void *)(uintptr_t) "u", 1};
	struct msghdr message = {.msg_iov = &part,
		.msg_iovlen = 1,
		.msg_control = rights.room,
		.msg_controllen = sizeof(rights.room)};
	struct cmsghdr *header = CMSG_FIRSTHDR(&message);
	ssize_t len;
	int err = 0;

	header->cmsg_level = SOL_SOCKET;
	header->cmsg_type = SCM_RIGHTS;
	header->cmsg_len = CMSG_LEN(sizeof(int));
	memcpy(CMSG_DATA(header), &program, sizeof(program));
	if (program < 0 || sendmsg(fd, &message, MSG_NOSIGNAL) != 1)
		err = errno;
	if (program >= 0)
		close(program);
	if (err != 0)
		return err;
	len = recv(fd, answer, CONTROL_WORD - 1, 0);
	answer[len > 0 ? len : 0] = '\0';
	return len > 0 ? 0 : len < 0 ? errno : ECONNRESET;
}

/* Returns the process that listens at the other end, or 0. */
static pid_t peer_find(int fd)
{
	struct ucred peer = {0};

	getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof(peer)});
	return peer.pid;
}

/* Returns the value of a variable in the environment of a process, or NULL. The caller frees it. */
static char *variable_read(pid_t pid, const char *name)
{
	const int fd = proc_open(pid, "environ");
	FILE *file = fd >= 0 ? fdopen(fd, "r") : NULL;
	const size_t len = strlen(name);
	char *entry = NULL, *value = NULL;
	size_t room = 0;

	while (file && !value && getdelim(&entry, &room, '\0', file) > 0)
		if (strncmp(entry, name, len) == 0 && entry[len] == '=')
			value = strdup(entry + len + 1);
	if (file)
		fclose(file);
	free(entry);
	return value;
}

/* Returns true if this is `systemctl reload` of the supervisor's unit, and OPTIONS has changed since that unit started. */
static bool options_changed(pid_t supervisor)
{
	char *run = variable_read(supervisor, "INVOCATION_ID");
	char *before = variable_read(supervisor, "OPTIONS");
	const char *own_run = getenv("INVOCATION_ID"), *now = getenv("OPTIONS");
	const bool changed = run && own_run && strcmp(run, own_run) == 0 &&
		strcmp(before ? before : "", now ? now : "") != 0;

	free(run);
	free(before);
	return changed;
}

/* Calls whoever listens there, if it is a process of that user. 0, or an errno. */
static int call(const struct sockaddr_un *address, uid_t owner, struct outcome *outcome)
{
	const struct timeval a_moment = {.tv_sec = 1}, patience = {.tv_sec = PATIENCE_S};
	struct stat st;
	int fd, err = 0;

	if (stat(address->sun_path, &st) != 0)
		return errno == EACCES ? EACCES : ESRCH;
	if (st.st_uid != owner)
		return ESRCH; /* somebody else's: it is not waited for */
	fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &a_moment, sizeof(a_moment)) != 0 ||
		setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience)) != 0 ||
		connect(fd, (const struct sockaddr *)address, sizeof(*address)) != 0)
		err = errno;
	else if (control_peer(fd) != owner)
		err = ESRCH;
	if (err == 0) {
		outcome->stale = options_changed(peer_find(fd));
		err = program_send(fd, outcome->answer);
	}
	if (fd >= 0)
		close(fd);
	return err;
}

/* Calls the supervisor, wherever it is: the kernel has a list of all sockets, and anybody may have one of that
 * name. 0, or an errno. */
static int supervisor_call(const char *name, uid_t owner, struct outcome *outcome)
{
	FILE *file = fopen("/proc/net/unix", "re");
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	char line[256];
	int err = ESRCH;

	while (err != 0 && file && fgets(line, sizeof(line), file)) {
		const char *path = strchr(line, '/'), *slash = path ? strrchr(path, '/') : NULL;

		line[strcspn(line, "\n")] = '\0';
		if (!slash || strcmp(slash + 1, name) != 0 ||
			strlen(path) >= sizeof(address.sun_path))
			continue;
		strcpy(address.sun_path, path);
		err = call(&address, owner, outcome);
	}
	if (file)
		fclose(file);
	return err;
}

int control_upgrade(const struct options *options)
{
	char point[WORD_QUOTED];
	const uint64_t until = clock_mono() + CALL_S * 1000000000ULL;
	struct outcome outcome = {0};
	char name[CONTROL_NAME];
	struct mount_line mounted;
	int err;

	if (!mountpoint_find(options->mountpoint, &mounted)) {
		message(LOG_ERR, "cannot upgrade %s: it is not a Lokt mount", options->mountpoint);
		return EXIT_FAILURE;
	}
	if (geteuid() != 0 && geteuid() != mounted.owner) {
		message(LOG_ERR, "cannot upgrade %s: only root and the user who mounted it may",
			options->mountpoint);
		return EXIT_FAILURE;
	}
	control_name(mounted.device, name);
	while ((err = supervisor_call(name, mounted.owner, &outcome)) != 0 && clock_mono() < until)
		usleep(RETRY_US);
	if (err == EACCES)
		message(LOG_ERR,
			"cannot upgrade %s: you may not inspect its supervisor, as root in a container without CAP_SYS_PTRACE; "
			"run this as the user who mounted it (uid %u), and with the same group",
			options->mountpoint, (unsigned)mounted.owner);
	else if (err != 0)
		message(LOG_ERR, "cannot upgrade %s: its supervisor does not answer: %s; try again",
			options->mountpoint, strerror(err));
	else if (*outcome.answer)
		message(LOG_ERR, "%s was not upgraded and keeps running: %s", options->mountpoint,
			outcome.answer);
	else if (outcome.stale)
		message(LOG_ERR,
			"%s runs the new program with its old options: a reload cannot change "
			"OPTIONS; run:\tlokt unmount %s && lokt mount %s",
			options->mountpoint, word_quote(point, options->mountpoint), point);
	return err == 0 && !*outcome.answer && !outcome.stale ? EXIT_SUCCESS : EXIT_FAILURE;
}
