/* See sublease.h. */
#include "sublease.h"

#include <errno.h>
#include <string.h>

#include "base/duration.h"
#include "base/output.h"
#include "client/cluster.h"
#include "client/lease.h"
#include "client/mount/name.h"
#include "client/mount/request.h"
#include "client/view/view.h"
#include "reenter.h"

/* Looks for the lease in the lock's status, and updates `lease` if its TTL has changed. Returns 0, EIO if the status
 * cannot be read, or ESTALE if the lease is not in it. It does not sync with etcd, so the status may be out of date. */
static int term_read(const struct renewer *renewer, struct renewed_lease *lease)
{
	const int64_t asked_ms = boot_ms();
	struct lock_view *status = lock_status(renewer->mount, renewer->name);
	const struct party *holder = &nobody;

	if (!status)
		return EIO;
	view_each(each, status, holders)
		if (each->token == (int64_t)renewer->token)
			holder = each;
	const int64_t ttl_ms = holder->ttl_ms;

	if (ttl_ms > 0 && ttl_ms != lease->ttl_ms) {
		lease->sent_ms = asked_ms + holder->left_ms - ttl_ms;
		lease->ttl_ms = ttl_ms;
	}
	view_free(status);
	return ttl_ms > 0 ? 0 : ESTALE;
}

/* Returns true if the lease still has the renewer's token and this TTL. It asks through the ioctl, because jobs that poll one
 * status file make the kernel repeat each other's look-ups. */
static bool is_unchanged(const struct renewer *renewer, int64_t ttl_ms)
{
	struct lease lease;

	if (lease_call_show(&lease, renewer->mount, renewer->name, renewer->label) != 0)
		return false;
	const struct grant_terms terms = grant_terms_parse(lease.line);

	return terms.token == renewer->token && terms.ttl_ms == ttl_ms;
}

/* If the lease seems to be gone, this syncs with etcd and looks again, because a host that has just started may not
 * know of the lease yet. */
int sublease_look(const struct renewer *renewer, struct renewed_lease *lease)
{
	if (is_unchanged(renewer, lease->ttl_ms))
		return 0;
	const int err = term_read(renewer, lease);

	if (err != ESTALE)
		return err;
	return cluster_catch_up(renewer->mount, renewer->name) ? EIO : term_read(renewer, lease);
}

/* Returns 0 if `lease` has the renewer's token, or ENOENT if a newer lease with the same label has replaced it. */
static int token_check(const struct renewer *renewer, const struct lease *lease)
{
	return grant_terms_parse(lease->line).token == renewer->token ? 0 : ENOENT;
}

static int file_renew(const struct renewer *renewer)
{
	struct lease lease;
	int err = lease_open(&lease, renewer->mount, renewer->name, renewer->label);

	if (err == 0 && (err = token_check(renewer, &lease)) == 0)
		err = lease_renew(&lease, DURATION_UNSET);
	lease_close(&lease);
	return err;
}

/* The ioctl renews whichever lease the label has, so the token is checked first. If the lease is replaced between the two
 * calls, the next sublease_look() notices. */
int sublease_renew(const struct renewer *renewer)
{
	struct lease lease;
	int err = lease_call_show(&lease, renewer->mount, renewer->name, renewer->label);

	if (err == 0 && (err = token_check(renewer, &lease)) == 0)
		err = lease_call_renew(
			renewer->mount, renewer->name, renewer->label, DURATION_UNSET);
	return err == ENOTTY ? file_renew(renewer) : err;
}

/* In a cluster, syncs this host with etcd, since the lease may have been taken on another host. Returns 0 or an errno.
 *
 * If this host knows the lease already, lease_call_confirm() is tried first. Several jobs under one lock can make that
 * call in parallel, while cluster_catch_up() handles them one at a time. */
static int host_catch_up(const struct mount *mount, const struct request *request)
{
	struct lease lease;
	bool cluster;

	if (cluster_detect(mount, &cluster) == 0 && !cluster)
		return 0;
	if (lease_call_show(&lease, mount, request->names, request->owner) == 0 &&
		lease_call_confirm(mount, request->names, request->owner) == 0)
		return 0;
	return cluster_catch_up(mount, request->names);
}

int sublease_take(struct duty *duty, struct job_slots *slots)
{
	struct renewer *renewer = &duty->renewer;
	const char *names = duty->request->names;
	int err = host_catch_up(duty->mount, duty->request);

	if (err) {
		cluster_doubt_say(duty->mount, names, err);
		return -1;
	}
	name_first(renewer->name, sizeof(renewer->name), names);
	const enum reentry reentry = reenter_find(duty, slots, true);

	if (reentry != REENTRY_FOUND)
		return reentry == REENTRY_NONE ? 0 : -1;
	renewer->mount = duty->mount;
	renewer->borrowed = true;
	renewer->token = duty->hold.token;
	renewer->sent_ms = boot_ms();
	err = sublease_renew(renewer);
	if (err && sublease_look(renewer, &(struct renewed_lease){0}) == ESTALE)
		return 0;
	if (err == 0 && boot_ms() - renewer->sent_ms > renewer->ttl_ms / 2)
		err = ETIMEDOUT;
	if (err) {
		say("%s: cannot renew the lease: %s; to find the cause:\t%s doctor", names,
			strerror(err), advice_lokt());
		return -1;
	}
	duty->reentered = true;
	return renewer_start(renewer, &duty->hold.fd);
}
