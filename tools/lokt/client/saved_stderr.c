/* See saved_stderr.h. A cache file has this format: a line with the run's token, start time and enum sink, a line with the path of
 * the run's standard error, and then the saved lines of output. */
#include "saved_stderr.h"

#include <fcntl.h>
#include <inttypes.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "base/system.h"
#include "client/mount/mount.h"
#include "core/base/fnv.h"

#define SAVED_STDERR_BYTES 4096

_Static_assert(64 + SAVED_STDERR_FILE + SAVED_STDERR_TEXT <= SAVED_STDERR_BYTES,
	"the manual promises this size");

/* Returns the home folder, or NULL unless it belongs to the caller. After `sudo -E` it is another user's. */
static const char *home_find(void)
{
	const char *home = getenv("HOME");
	struct stat st;

	if (!home || !*home) {
		const struct passwd *user = getpwuid(geteuid());

		home = user ? user->pw_dir : "";
	}
	return *home == '/' && stat(home, &st) == 0 && st.st_uid == geteuid() ? home : NULL;
}

bool saved_stderr_has_home(void)
{
	return home_find() != NULL;
}

/* Writes the path of the cache file for the lock `name`, or returns false if it cannot be determined. The path has a hash of
 * the host name and the resolved mount point, since hosts may share a home, and links may lead to a mount. XDG_CACHE_HOME is
 * ignored, because cron does not set it, and a job and its user's shell must agree on the path. */
static bool path_make(char path[PATH_MAX], const struct mount *mount, const char *name)
{
	const char *home = home_find();
	char root[PATH_MAX];
	struct utsname host;

	if (!home || uname(&host) < 0 || !realpath(mount->root, root))
		return false;
	const uint64_t place = fnv_add(fnv_add(FNV_START, host.nodename), root);

	return snprintf(path, PATH_MAX, "%s/.cache/lokt/%s@%016" PRIx64, home, name, place) <
		PATH_MAX;
}

void saved_stderr_write(
	const struct saved_stderr *saved, const struct mount *mount, const char *name)
{
	char path[PATH_MAX], folder[PATH_MAX];

	if (!path_make(path, mount, name))
		return;
	snprintf(folder, sizeof(folder), "%.*s", (int)(strrchr(path, '/') - path), path);
	folder_make(folder, 0700);
	unlink(path);
	const int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);

	if (fd < 0)
		return;
	if (dprintf(fd, "%" PRIu64 " %" PRId64 " %c\n%s\n%s", saved->token, saved->start_ms,
		    (char)saved->sink, saved->file, saved->lines) < 0)
		unlink(path);
	close(fd);
}

char *saved_stderr_read(const struct mount *mount, const char *name)
{
	char path[PATH_MAX], text[SAVED_STDERR_BYTES], *dated;
	struct stat st;
	ssize_t len = 0;

	if (!path_make(path, mount, name))
		return NULL;
	const int fd = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);

	if (fd < 0)
		return NULL;
	if (fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && st.st_uid == geteuid())
		len = read(fd, text, sizeof(text));
	close(fd);
	if (len <= 0)
		return NULL;
	const int64_t written_ms = (int64_t)st.st_mtime * 1000 + st.st_mtim.tv_nsec / 1000000;

	return asprintf(&dated, "%" PRId64 " %.*s", written_ms, (int)len, text) < 0 ? NULL : dated;
}

bool saved_stderr_parse(struct saved_stderr *saved, const char *text)
{
	const char *file = strchr(text, '\n'), *lines = file ? strchr(file + 1, '\n') : NULL;
	char sink;

	if (!lines ||
		sscanf(text, "%" SCNd64 " %" SCNu64 " %" SCNd64 " %c", &saved->written_ms,
			&saved->token, &saved->start_ms, &sink) != 4)
		return false;
	saved->sink = (enum sink)sink;
	snprintf(saved->file, sizeof(saved->file), "%.*s", (int)(lines - file - 1), file + 1);
	snprintf(saved->lines, sizeof(saved->lines), "%s", lines + 1);
	return true;
}

void saved_stderr_remove(const struct mount *mount, const char *name)
{
	char path[PATH_MAX];

	if (path_make(path, mount, name))
		unlink(path);
}
