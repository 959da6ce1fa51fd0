/* See freeze.h. */
#include "freeze.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "base/duration.h"
#include "mount.h"

int reason_write(const struct mount *mount, const char *name, int64_t ttl_ms, const char *reason)
{
	char path[PATH_MAX], ttl[32], text[REASON_MAX + 32];
	int err = mount_entry(mount, "freezes", name, "", path), fd, len;

	if (err)
		return err;
	fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
	if (fd < 0)
		return errno;
	snprintf(ttl, sizeof(ttl), ttl_ms == DURATION_UNSET ? "default" : "%" PRId64 "ms", ttl_ms);
	if (*reason)
		len = snprintf(text, sizeof(text), "%s %s\n", ttl, reason);
	else /* what servers without reasons take too */
		len = snprintf(text, sizeof(text), "%s\n", ttl_ms == DURATION_UNSET ? "" : ttl);
	if (write(fd, text, (size_t)len) != len)
		err = errno;
	close(fd);
	return err;
}

int freeze_write(const struct mount *mount, const char *name, int64_t ttl_ms)
{
	return reason_write(mount, name, ttl_ms, "");
}

int freeze_lift(const struct mount *mount, const char *name)
{
	char path[PATH_MAX];
	int err = mount_entry(mount, "freezes", name, "", path);

	return err == 0 && unlink(path) < 0 ? errno : err;
}
