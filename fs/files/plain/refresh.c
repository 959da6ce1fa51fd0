/* See refresh.h. */
#include "refresh.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <syslog.h>

#include "fs/engine/removed.h"
#include "fs/files/common/daemon.h"
#include "fs/system/clock.h"
#include "fs/system/message.h"

#define NAME ".refresh"
/* The most look-ups for one file. The kernel ignores a reply if another request has changed the inode meanwhile. */
#define TRIES 8
#define PATIENCE_NS 5000000000ULL /* the timeout of one look-up */
#define MARKS 999                 /* the most nanoseconds that a reply adds to the mtime */

static size_t queue_count(const struct refresh *refresh)
{
	return refresh->queue.len / sizeof(uint64_t);
}

/* Returns the first file in the queue, or NULL if that file is gone or the queue is empty. */
static struct node *queue_head(const struct daemon *daemon)
{
	const struct refresh *refresh = &daemon->refresh;
	uint64_t number;

	if (refresh->at == queue_count(refresh))
		return NULL;
	memcpy(&number, refresh->queue.data + refresh->at * sizeof(number), sizeof(number));
	return node_find(daemon->host.engine, number);
}

static void queue_pop(struct refresh *refresh)
{
	refresh->tries = 0;
	refresh->done++;
	if (++refresh->at * 2 < queue_count(refresh))
		return;
	refresh->queue.len -= refresh->at * sizeof(uint64_t);
	memmove(refresh->queue.data, refresh->queue.data + refresh->at * sizeof(uint64_t),
		refresh->queue.len);
	refresh->at = 0;
}

/* Queues the open files that are stale. Returns false if there is no memory. */
static bool queue_fill(struct daemon *daemon)
{
	struct refresh *refresh = &daemon->refresh;
	const struct handle *handle;

	refresh->queue.failed = false;
	for (uint64_t at = 0; (handle = handle_next(daemon, &at));) {
		struct node *node =
			plain_is_open(handle) ? inode_node(daemon, handle->file->inode) : NULL;

		if (!node || node->kept.shown == node->version)
			continue;
		text_add(&refresh->queue, (const char *)&node->number, sizeof(node->number));
		if (refresh->queue.failed)
			return false;
		node->kept.shown = node->version;
	}
	return true;
}

/* Drops the first file from the queue without refreshing it. Logs a warning only for the first of several failures in a
 * row. */
static void head_abandon(struct daemon *daemon)
{
	struct refresh *refresh = &daemon->refresh;

	if (refresh->error && !refresh->warned)
		message(LOG_WARNING,
			"cannot refresh open files through %s: %s; "
			"sendfile, mappings and RWF_APPEND may miss the writes of other hosts until the daemon can reach its mount point",
			daemon->options.mountpoint, strerror(refresh->error));
	refresh->warned |= refresh->error != 0;
	queue_pop(refresh);
}

/* Asks the prober to look up the next file in the queue, unless the prober is busy. If its current look-up has timed
 * out, drops all queued files instead. */
static void prober_send(struct daemon *daemon)
{
	struct refresh *refresh = &daemon->refresh;
	char path[PATH_MAX + sizeof(NAME)];

	while (refresh->late && refresh->at < queue_count(refresh))
		head_abandon(daemon);
	while (!refresh->busy && refresh->at < queue_count(refresh)) {
		const struct node *node = queue_head(daemon);

		if (!node) {
			queue_pop(refresh);
		} else if (refresh->tries++ == TRIES) {
			head_abandon(daemon);
		} else {
			snprintf(path, sizeof(path), "%s/" NAME, daemon->options.mountpoint);
			refresh->error = prober_ask(&refresh->prober, path);
			refresh->busy = refresh->error == 0;
			refresh->due_ns = clock_mono() + PATIENCE_NS;
		}
	}
}

bool refresh_is_done(void *context, uint64_t edits, uint64_t *turn)
{
	struct daemon *daemon = context;
	struct refresh *refresh = &daemon->refresh;

	if (*turn == 0) {
		const bool complete =
			(refresh->searched && refresh->edits == edits) || queue_fill(daemon);

		refresh->searched = complete;
		refresh->edits = edits;
		if (complete)
			*turn = 1 + refresh->done + queue_count(refresh) - refresh->at;
		prober_send(daemon);
	}
	return *turn != 0 && *turn <= 1 + refresh->done;
}

bool refresh_lookup(struct daemon *daemon, fuse_req_t req, const char *name)
{
	struct refresh *refresh = &daemon->refresh;
	struct node *node;

	if (!refresh->busy || fuse_req_ctx(req)->pid != refresh->prober.pid ||
		strcmp(name, NAME) != 0 || !(node = queue_head(daemon)))
		return false;
	struct fuse_entry_param entry = {.ino = plain_inode(node)};
	struct timespec *time = &entry.attr.st_mtim;

	plain_stat(daemon, node, &entry.attr);
	time->tv_nsec = (time->tv_nsec + 1 + refresh->replies++ % MARKS) % 1000000000;
	refresh->mark = (int32_t)time->tv_nsec;
	if (fuse_reply_entry(req, &entry) == 0)
		removed_note_lookup(&daemon->host, node);
	return true;
}

int refresh_fd(const struct daemon *daemon)
{
	return daemon->refresh.busy ? daemon->refresh.prober.fd : -1;
}

void refresh_continue(struct daemon *daemon)
{
	struct refresh *refresh = &daemon->refresh;
	const int32_t seen = prober_take(&refresh->prober);

	refresh->error = seen < 0 ? -seen : 0;
	if (seen == refresh->mark && !refresh->late) {
		refresh->warned = false;
		queue_pop(refresh);
	}
	refresh->busy = refresh->late = false;
	prober_send(daemon);
}

uint64_t refresh_deadline(const struct daemon *daemon)
{
	return daemon->refresh.busy && !daemon->refresh.late ? daemon->refresh.due_ns : NEVER;
}

void refresh_expire(struct daemon *daemon)
{
	struct refresh *refresh = &daemon->refresh;

	/* If this call comes over a second late, the server itself was held up, and the prober may be waiting for the
	 * server's reply. So extend the deadline. */
	if (clock_mono() > refresh->due_ns + PATIENCE_NS / 5) {
		refresh->due_ns = clock_mono() + PATIENCE_NS;
		return;
	}
	refresh->late = true;
	refresh->error = ETIMEDOUT;
	prober_send(daemon);
}
