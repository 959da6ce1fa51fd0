/* Prints the steps that a user must take to resize a pool while it is in use. See report.h. */
#include <string.h>

#include "base/output.h"
#include "client/freeze.h"
#include "client/mount/mount.h"
#include "client/view/view.h"
#include "explain/party.h"
#include "file.h"
#include "report.h"

#define LABEL "resize"

/* Prints how to empty a lock so that it can be resized: freeze it, and wait for its holders. If the lock is frozen
 * already, this also lists its waiters, since a freeze does not turn away those that use --wait. */
static void steps_say(const struct lock_view *lock)
{
	const char *lokt = advice_lokt(), *name = lock->name;

	say("to empty %s, run:\t%s freeze %s 1d --label " LABEL " && %s wait %s", name, lokt, name,
		lokt, name);
	say("that lets running jobs finish, and refuses new and waiting ones; "
	    "a waiter with --wait stays, and its user must end it");
	view_each_in(waiter, lock->freeze ? lock->waiters : nullptr) {
		say("%s (%s) waits for the thaw of %s", who_text(&waiter->by), process_text(waiter),
			name);
	}
	say("then repeat this command, and run:\t%s unfreeze %s --label " LABEL, lokt, name);
}

/* Returns true if a declaration of `pattern` would apply to `lock`. It would not if a more specific declaration already
 * does. */
static bool would_govern(const char *pattern, const struct lock_view *lock)
{
	const char *governor = lock->declared ? lock->declared->name : "";

	if (!freeze_covers(pattern, lock->name))
		return false;
	return !lock->declared || strcmp(governor, pattern) == 0 ||
		!freeze_covers(pattern, governor);
}

void resize_say(const struct mount *mount, const struct terms *terms)
{
	struct mount_view *status = mount_status(mount);

	view_each(lock, status, locks) {
		const struct party *first = lock->holders ? lock->holders : lock->waiters;

		if (!first)
			continue;
		const bool resized =
			first->slots != terms->slots && would_govern(terms->pattern, lock);

		if (resized || lock_is_recast(lock, terms))
			steps_say(lock);
	}
	view_free(status);
}
