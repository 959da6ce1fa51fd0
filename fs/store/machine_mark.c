/* See machine_mark.h. */
#include "machine_mark.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "core/base/chain.h"
#include "directory.h"
#include "fs/system/message.h"
#include "occupant.h"
#include "state_file.h"

#define NAME "machine"
#define LINE (4 * MARK_WORD)

/* Reads the start of a file. Returns `line`, which is empty if the file cannot be read. */
static char *line_read(int dir, const char *name, char line[LINE])
{
	int fd = openat(dir, name, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	const ssize_t len = fd < 0 ? 0 : file_read(fd, line, LINE - 1, 0);

	line[len > 0 ? len : 0] = '\0';
	file_close(&fd);
	return line;
}

/* The mark has only a keyed hash of the machine id, because machine-id(5) asks programs not to expose the id itself. */
struct machine_mark mark_own(const char *path)
{
	static const char purpose[CHAIN_KEY] = "lokt machine key";
	struct machine_mark own = {.boot = "-"};
	char line[LINE];

	own.shared = directory_is_remote(path) || strstr(path, "/lokt/" MARK_SECOND);
	if (gethostname(own.host, MARK_WORD - 1) != 0 || !*own.host)
		strcpy(own.host, "-");
	sscanf(line_read(AT_FDCWD, "/proc/sys/kernel/random/boot_id", line), "%71s", own.boot);
	if (strspn(line_read(AT_FDCWD, "/etc/machine-id", line), "0123456789abcdef") != 32)
		strcpy(line, own.host);
	chain_sum(purpose, line, strcspn(line, "\n"), own.key);
	return own;
}

static bool mark_read(int dir, struct machine_mark *mark)
{
	char line[LINE], reach[MARK_WORD] = "";
	const int words = sscanf(line_read(dir, NAME, line), "1 %71s %71s %71s %71[^\n]", mark->key,
		mark->boot, reach, mark->host);

	mark->shared = strcmp(reach, "shared") == 0;
	return words == 4;
}

/* Decides whose the directory `dir` is, by comparing its mark `found` with this machine's. A recreated container has a
 * new id and host name. So on a local disk, only a daemon that is running under another boot id proves a second
 * machine. */
static enum mark_match marks_compare(
	int dir, const struct machine_mark *own, const struct machine_mark *found)
{
	const bool key = strcmp(own->key, found->key) == 0;
	const bool host = strcmp(own->host, found->host) == 0;
	const bool boot = strcmp(own->boot, found->boot) == 0;

	if (key && (host || boot))
		return MARK_OURS;
	if ((found->shared && !key && !host) || (!boot && directory_in_use(dir)))
		return MARK_OTHER;
	return found->shared && !key ? MARK_UNCERTAIN : MARK_CHANGED;
}

enum mark_match mark_judge(const char *path, struct machine_mark *found)
{
	const struct machine_mark own = mark_own(path);
	int dir = geteuid() == 0 ? -1 : open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	enum mark_match match = MARK_NONE;

	if (dir >= 0 && mark_read(dir, found)) {
		found->shared |= own.shared;
		match = marks_compare(dir, &own, found);
	} else {
		*found = (struct machine_mark){.host = "an unknown machine", .shared = own.shared};
		if (dir >= 0 && own.shared && directory_has_state(path) && !occupant_is_here(dir))
			match = directory_in_use(dir) ? MARK_OTHER : MARK_UNCERTAIN;
	}
	file_close(&dir);
	return match;
}

void mark_write(const char *path)
{
	const struct machine_mark own = mark_own(path);
	int dir = geteuid() == 0 ? -1 : open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	char line[LINE], old[LINE];
	int err = 0;

	snprintf(line, sizeof(line), "1 %s %s %s %s\n", own.key, own.boot,
		own.shared ? "shared" : "local", own.host);
	if (dir >= 0 && strcmp(line, line_read(dir, NAME, old)) != 0)
		err = file_replace(dir, NAME, NAME ".new", line);
	if (err != 0)
		message(LOG_WARNING,
			"cannot mark %s as this machine's: %s; if machines share it, give each its own state=DIR",
			path, strerror(err));
	file_close(&dir);
}
