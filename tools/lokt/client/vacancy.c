/* See vacancy.h. The status looks the same whether a hold's job has ended or the daemon cannot see its process, so this file
 * asks the daemon with an ioctl. Where a sandbox forbids ioctls, it waits only if the daemon has just
 * started, and only for a limited time. */
#include "vacancy.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/moment.h"
#include "base/system.h"
#include "client/view/view.h"
#include "core/base/ioctls.h"
#include "client/mount/mount.h"

#define NAP_MS 20
/* How long to wait without the ioctl. The daemon keeps the holds of ended jobs for a second; the rest is a margin. */
#define AWAIT_MS 2000
/* A daemon counts as just started for this long, because it replays its log before it begins to drop holds. */
#define YOUNG_MS 30000

int orphan_suspect_ask(const struct mount *mount, const struct party *holder)
{
	const uint64_t token = (uint64_t)holder->token;
	char path[PATH_MAX];
	int fd, pid;

	if (holder->state != PARTY_ORPHAN || holder->kept_by > 0 ||
		mount_path(mount, "", "renew", path) != 0)
		return 0;
	if ((fd = open(path, O_RDONLY | O_CLOEXEC)) < 0)
		return -errno;
	if ((pid = ioctl(fd, SUSPECT_IOCTL, &token)) < 0)
		pid = -errno;
	close(fd);
	return pid;
}

/* Returns EINPROGRESS if a hold of the locks may be about to end, another errno if the daemon does not say, or else 0. */
static int locks_doubt(const struct mount *mount, const struct lock_view *locks)
{
	view_each_in(lock, locks)
		view_each(holder, lock, holders) {
			const int pid = orphan_suspect_ask(mount, holder);

			if (pid < 0)
				return -pid;
		}
	return 0;
}

static int status_doubt(const struct mount *mount, const char *name)
{
	struct lock_view *lock = name ? lock_status_read(mount, name) : nullptr;
	struct mount_view *all = name ? nullptr : mount_status_read(mount);
	const int doubt = locks_doubt(mount, all ? all->locks : lock);

	view_free(lock);
	view_free(all);
	return doubt;
}

static bool mount_is_young(const struct mount *mount)
{
	struct mount_view *summary = mount_summary_read(mount);
	const char *started = summary ? summary->daemon.started_ts : "";
	const bool young = moment_age_ms(started) < YOUNG_MS;

	view_free(summary);
	return young;
}

void vacancies_await(const struct mount *mount, const char *name)
{
	int doubt;

	while ((doubt = status_doubt(mount, name)) == EINPROGRESS)
		sleep_ms(NAP_MS);
	if (!doubt || !mount_is_young(mount))
		return;
	/* The limit counts only the time asleep, not the time waiting for replies. A daemon that is slow to reply also
	 * keeps the holds of ended jobs longer. */
	for (int napped_ms = 0; napped_ms < AWAIT_MS; napped_ms += NAP_MS) {
		sleep_ms(NAP_MS);
		if (!status_doubt(mount, name))
			return;
	}
}
