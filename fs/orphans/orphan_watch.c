/* See orphan_watch.h. */
#include "orphan_watch.h"

#include <stdio.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "fs/system/proc/descriptors.h"
#include "fs/system/proc/inspect.h"

/* The data of an inspection that adds a watch. */
struct watching {
	int inotify, watch;
	uint64_t inode;
	char link[DESCRIPTOR_LINK];
};

static void watch_add(void *data, struct text *more)
{
	struct watching *watching = data;
	const int watch = inotify_add_watch(watching->inotify, watching->link, IN_CLOSE);

	(void)more;
	/* The descriptor's number may have become another file's meanwhile. */
	if (watch > 0 && descriptor_inode(watching->link) == watching->inode)
		watching->watch = watch;
}

int closes_watch(struct closes *closes, const struct finding *finding)
{
	if (closes->fd == 0)
		closes->fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC) + 1;
	if (closes->fd == 0 || finding->inode == 0)
		return 0;
	struct watching watching = {.inotify = closes->fd - 1, .inode = finding->inode};

	snprintf(watching.link, sizeof(watching.link), "%s", finding->link);
	inspect(finding->pid, watch_add, &watching, sizeof(watching), NULL);
	return watching.watch;
}

int closes_next(const struct closes *closes)
{
	struct inotify_event event; /* one has a name only of what is in a directory */

	if (closes->fd == 0 || read(closes->fd - 1, &event, sizeof(event)) != sizeof(event))
		return 0;
	return event.wd;
}

void closes_finish(struct closes *closes)
{
	if (closes->fd)
		close(closes->fd - 1);
	closes->fd = 0;
}
