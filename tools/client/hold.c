/* See hold.h. */
#include "hold.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/json.h"
#include "base/moment.h"
#include "base/output.h"
#include "core/base/renewal.h"
#include "mount.h"

/* Reads the line of the hold, with its token and TTL, into `line` too. As hold_look(). */
static int hold_read(struct hold *hold, char line[HOLD_LINE])
{
	uint64_t ttl = 0;
	ssize_t n;

	do {
		n = pread(hold->fd, line, HOLD_LINE - 1, 0);
	} while (n < 0 && errno == EINTR);
	if (n < 0)
		return errno;
	line[n] = '\0';
	json_u64(line, "token", &hold->token);
	json_u64(line, "pid", &hold->pid);
	json_u64(line, "ttl_ms", &ttl);
	if (strstr(line, "\"ttl_ms\":")) /* a host that is loading its state leaves it out */
		hold->ttl_ms = (int64_t)ttl;
	return strstr(line, "\"state\":\"lost\"") ? ESTALE : 0;
}

/* How long ago the grant of a fresh hold was: not when open(2) returned, for on a busy machine
 * much of a short TTL is over before the process runs again. At most since `start_ms`. */
static int64_t grant_age_ms(const char *line, int64_t start_ms)
{
	static const char key[] = "\"acquired_ts\":\"";
	const char *stamp = strstr(line, key);
	int64_t age = stamp ? moment_age_ms(stamp + strlen(key)) : -1,
		most = monotonic_ms() - start_ms;

	return age >= 0 && age < most ? age : most;
}

/* Opens a file for reading and writing, or only for reading in a read-only view of the mount. */
static int view_open(const char *path)
{
	const int fd = open(path, O_RDWR | O_CLOEXEC);

	return fd < 0 && errno == EROFS ? open(path, O_RDONLY | O_CLOEXEC) : fd;
}

/* Sends a renewal to such a file. Returns 0 or an errno: EROFS if the daemon is too old for the view. */
static int renewal_send(int fd, const char text[RENEWAL_SIZE])
{
	if (write(fd, text, strlen(text)) >= 0 ||
		(errno == EBADF && ioctl(fd, RENEWAL_IOCTL, text) == 0))
		return 0;
	return errno == ENOTTY ? EROFS : errno;
}

int hold_take(struct hold *hold, const struct mount *mount, const char *spec,
	const volatile sig_atomic_t *stop)
{
	char path[PATH_MAX], line[HOLD_LINE];
	int64_t start = monotonic_ms();
	int err = mount_path(mount, "locks", spec, path);

	*hold = (struct hold){.fd = -1};
	if (err)
		return err;
	do {
		hold->fd = view_open(path);
	} while (hold->fd < 0 && errno == EINTR && !(stop && *stop));
	if (hold->fd < 0)
		return errno;
	err = hold_read(hold, line);
	/* A job must not begin if it cannot be renewed. */
	if (!err && hold->ttl_ms && (fcntl(hold->fd, F_GETFL) & O_ACCMODE) == O_RDONLY)
		err = hold_renew(hold);
	if (err)
		hold_drop(hold);
	else
		hold->since_ms = monotonic_ms() - grant_age_ms(line, start);
	return err;
}

int hold_renew(struct hold *hold)
{
	static const char command[RENEWAL_SIZE] = "renew";
	const int64_t now = monotonic_ms();
	const int err = renewal_send(hold->fd, command);

	if (err == 0)
		hold->since_ms = now;
	return err;
}

int hold_renew_name(const struct mount *mount, const char *name, int64_t ttl_ms)
{
	char path[PATH_MAX], text[RENEWAL_SIZE] = "";
	int err = mount_path(mount, "", "renew", path), fd;

	if (err)
		return err;
	if ((fd = view_open(path)) < 0)
		return errno;
	text_append(text, sizeof(text), "%s", name);
	if (ttl_ms != DURATION_UNSET)
		text_append(text, sizeof(text), " %" PRId64 "ms", ttl_ms);
	err = renewal_send(fd, text);
	close(fd);
	return err;
}

int hold_renew_token(struct hold *hold, const struct mount *mount, const char *name)
{
	const int64_t now = monotonic_ms();
	char grant[NAME_MAX + 1];
	int err;

	snprintf(grant, sizeof(grant), "%s@token=%" PRIu64, name, hold->token);
	err = hold_renew_name(mount, grant, DURATION_UNSET);
	if (err == 0)
		hold->since_ms = now;
	return err;
}

/* The pid tells the hold from one with the same token in another state directory. */
int hold_look_token(const struct hold *hold, const struct mount *mount, const char *name)
{
	char path[PATH_MAX], token[48], pid[48];
	char *status = mount_status_path(mount, name, path) == 0 ? json_slurp(path) : NULL;
	bool held;

	if (!status)
		return errno;
	snprintf(token, sizeof(token), "\"token\":%" PRIu64 ",", hold->token);
	snprintf(pid, sizeof(pid), "\"pid\":%" PRIu64 ",", hold->pid);
	held = strstr(status, token) && strstr(status, pid);
	free(status);
	return held ? 0 : ESTALE;
}

int hold_look(struct hold *hold)
{
	char line[HOLD_LINE];
	int64_t now = monotonic_ms();
	int err = hold_read(hold, line);

	if (err == 0 && hold->ttl_ms == 0)
		hold->since_ms = now;
	return err;
}

int hold_slots(struct hold *hold, char out[SLOTS_TEXT])
{
	char text[HOLD_LINE];
	const int err = hold_read(hold, text);
	cJSON *line = err ? NULL : json_parse(text);

	slots_list(out, line);
	cJSON_Delete(line);
	return err ? err : line ? 0 : ENOMEM;
}

void slots_list(char out[SLOTS_TEXT], const cJSON *item)
{
	const cJSON *slot;

	*out = '\0';
	if (json_int(item, "slot", -1) >= 0)
		text_append(out, SLOTS_TEXT, "%" PRId64, json_int(item, "slot", 0));
	cJSON_ArrayForEach(slot, cJSON_GetObjectItemCaseSensitive(item, "slot_list"))
		text_append(out, SLOTS_TEXT, "%s%d", *out ? " " : "", slot->valueint);
}

int hold_glance(const struct hold *hold)
{
	struct pollfd fd = {.fd = hold->fd};

	return poll(&fd, 1, 0) > 0 && (fd.revents & (POLLERR | POLLHUP)) ? ESTALE : 0;
}

int hold_confirm(struct hold *hold)
{
	return hold->ttl_ms ? hold_renew(hold) : hold_look(hold);
}

int hold_confirm_if_due(struct hold *hold)
{
	int64_t third = hold->ttl_ms ? hold->ttl_ms / 3 : 1000;

	return monotonic_ms() - hold->since_ms < third ? 0 : hold_confirm(hold);
}

void hold_drop(struct hold *hold)
{
	if (hold->fd >= 0)
		close(hold->fd);
	hold->fd = -1;
}

/* Removes locks/NAME@WORD=TOKEN. */
static int grant_remove(
	const struct mount *mount, const char *name, const char *word, uint64_t token)
{
	char suffix[40], path[PATH_MAX];
	int err;

	snprintf(suffix, sizeof(suffix), "@%s=%" PRIu64, word, token);
	err = mount_entry(mount, "locks", name, suffix, path);
	return err == 0 && unlink(path) < 0 ? errno : err;
}

int hold_break(const struct mount *mount, const char *name, uint64_t token)
{
	return grant_remove(mount, name, "token", token);
}

int cooldown_clear(const struct mount *mount, const char *name, uint64_t token)
{
	return grant_remove(mount, name, "cooldown", token);
}
