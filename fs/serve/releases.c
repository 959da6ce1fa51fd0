/* See releases.h. */
#include "releases.h"

#include "fs/files/common/daemon.h"
#include "fs/files/locks/hold_file.h"
#include "fs/system/fuse.h"

void release_add(struct daemon *daemon, struct fuse_req *req, struct handle *handle)
{
	if (daemon->n_releases == RELEASES_MAX) {
		host_flush(&daemon->host);
		releases_reply(daemon);
	}
	daemon->releases[daemon->n_releases].req = req;
	daemon->releases[daemon->n_releases++].file = handle ? handle->file : NULL;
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

void releases_reply(struct daemon *daemon)
{
	for (size_t i = 0; i < daemon->n_releases; i++) {
		if (daemon->releases[i].file)
			carry_file_remove(&daemon->carry, daemon->releases[i].file);
		fuse_reply_err(daemon->releases[i].req, 0);
	}
	daemon->n_releases = 0;
}
