/* See releases.h. */
#include "releases.h"

#include "fs/files/common/daemon.h"
#include "fs/files/common/request.h"
#include "fs/files/locks/hold_file.h"
#include "fs/system/fuse/fuse.h"

/* Returns true if the close of this file takes an outcome to a cluster's log. */
static bool close_reports(const struct daemon *daemon, const struct carry_file *file)
{
	return daemon->host.backend->commits_later && file && file->kind == CARRY_HOLD &&
		file->outcome != OUTCOME_NONE;
}

void release_add(struct daemon *daemon, struct fuse_req *req, struct handle *handle)
{
	struct carry_file *file = handle ? handle->file : NULL;

	if (daemon->n_releases == RELEASES_MAX) {
		host_flush(&daemon->host);
		releases_reply(daemon);
	}
	daemon->releases[daemon->n_releases++] =
		(struct release){req, file, close_reports(daemon, file) ? request_keep(daemon) : 0};
	if (handle && hold_of(handle) && !daemon->revival &&
		!engine_waited_for(daemon->host.engine, hold_of(handle)->id))
		daemon->closed = handle;
	else if (handle)
		handle_release(daemon, handle);
}

bool release_can_wait(const struct daemon *daemon)
{
	return daemon->closed && daemon->host.fx->n_answers == 0;
}

void release_apply(struct daemon *daemon, int32_t opener)
{
	struct handle *handle = daemon->closed;

	if (!handle)
		return;
	daemon->closed = NULL;
	daemon->call.opener = opener;
	handle_release(daemon, handle);
	daemon->call.opener = 0;
}

/* Returns true while a crash of the server would lose the outcome of a closed hold. */
static bool outcome_is_uncommitted(const struct daemon *daemon, const struct carry_file *file)
{
	if (!close_reports(daemon, file) || daemon->stopping)
		return false;
	const struct standing standing = host_standing(&daemon->host);

	return standing.lags &&
		(standing.loading || engine_holds(daemon->host.engine, file->claim));
}

/* Replies to a close, or keeps it for a later turn. Without memory for that, it is answered at once. */
static void release_reply(struct daemon *daemon, struct release release)
{
	if (outcome_is_uncommitted(daemon, release.file)) {
		daemon->uncommitted.failed = false;
		array_add(&daemon->uncommitted, release);
		if (!daemon->uncommitted.failed)
			return;
	}
	if (release.file)
		carry_file_remove(&daemon->carry, release.file);
	fuse_reply_err(release.req, 0);
	spool_drop(&daemon->carry.spool, release.copy);
}

void releases_reply(struct daemon *daemon)
{
	const size_t kept = daemon->uncommitted.count;

	daemon->uncommitted.count = 0; /* those that still wait move up */
	for (size_t i = 0; i < kept; i++)
		release_reply(daemon, daemon->uncommitted.at[i]);
	for (size_t i = 0; i < daemon->n_releases; i++)
		release_reply(daemon, daemon->releases[i]);
	daemon->n_releases = 0;
	if (daemon->stopping)
		array_finish(&daemon->uncommitted);
}
