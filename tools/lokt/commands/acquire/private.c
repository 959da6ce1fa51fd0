/* See private.h. */
#include "private.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/output.h"
#include "base/spelling.h"
#include "base/str.h"
#include "client/proc/ancestor.h"
#include "client/mount/caller.h"
#include "client/cluster.h"
#include "client/freeze.h"
#include "client/mount/mount.h"
#include "client/setup/mounts.h"
#include "client/mount/request.h"
#include "client/mount/timed_call.h"
#include "client/view/view.h"
#include "core/base/spec.h"
#include "explain/obstacle.h"

struct look {
	struct mount own;
	const struct mount *system;
	const struct request *request;
	bool under_lease;
};

/* Returns true if the caller runs under a hold or lease of `name` on the private mount. Waiting for that lock would mean
 * waiting for itself. */
static bool is_entered(const struct look *look, const struct lock_view *status, const char *name)
{
	struct caller caller;

	view_each(holder, status, holders)
		if (ancestor_has_hold(holder, name, false))
			return true;
	caller_find(&caller, &look->own, look->request->owner);
	return look->under_lease && caller_lease(&caller, status);
}

/* Returns true if the request can share the lock with its holders on the private mount: both are shared, and nobody waits
 * ahead. A pool is never shared in this way, because each mount numbers its slots from 0. */
static bool is_shared(const struct look *look, const struct lock_view *status)
{
	return look->request->shared && status->holder->shared && status->ahead == 0;
}

/* Returns true if the private mount and the system's mount belong to the same cluster. The cluster then already makes their
 * holders block each other. */
static bool is_same_cluster(const struct look *look)
{
	struct cluster_view *own = cluster_read(&look->own),
			    *system = own ? cluster_read(look->system) : NULL;
	const bool same = system && *own->id && strcmp(system->id, own->id) == 0;

	view_free(own);
	view_free(system);
	return same;
}

/* Returns what blocks the request at one name of the private mount, and sets `*text` to words that follow "NAME is". */
static enum private_state name_judge(const struct look *look, const struct lock_view *status,
	const char *name, const char **text)
{
	const struct freeze_view *freeze = freezes_last(status, look->request->ignore);

	*text = freeze ? freeze_text(freeze, true) : obstacle_text(status);
	if (!**text || (!freeze && is_shared(look, status)) || is_entered(look, status, name) ||
		is_same_cluster(look))
		return PRIVATE_FREE;
	return freeze ? PRIVATE_FROZEN : PRIVATE_HELD;
}

/* Returns the worst state of the requested names as a digit, followed by "NAME is held by …" or the like. Returns NULL on failure.
 * Runs in the child process of timed_call(). */
static char *obstacle_read(const void *data)
{
	const struct look *look = data;
	enum private_state worst = PRIVATE_FREE;
	const char *sentence = "", *text;
	char name[NAME_MAX_LEN + 1];

	for (const char *names = look->request->names; names_next(&names, name);) {
		struct lock_view *status = lock_status(&look->own, name);

		if (!status)
			return NULL;
		const enum private_state state = name_judge(look, status, name, &text);

		if (state > worst) {
			worst = state;
			sentence = str("%s is %s", name, text);
		}
		view_free(status);
	}
	return strdup(str("%d%s", worst, sentence));
}

static void unread_warn(const char *point, int err)
{
	static bool warned;
	char word[WORD_QUOTED];

	if (!warned)
		say("cannot read your own mount at %s, where a job may still hold the lock: %s; "
		    "check it with:\tlokt doctor --mount %s",
			point, strerror(err), word_quote(word, point));
	warned = true;
}

/* Checks the requested locks on one private mount, with a time limit, and fills in `text` if one is blocked. Restores the action
 * of SIGCHLD, which timed_call() changes, because the job must inherit the original. */
static enum private_state state_read(char text[PRIVATE_TEXT], const struct look *look)
{
	struct sigaction chld;

	sigaction(SIGCHLD, NULL, &chld);
	char *obstacle = timed_call(obstacle_read, look);
	const enum private_state state = obstacle ? *obstacle - '0' : PRIVATE_UNREAD;

	if (!obstacle)
		unread_warn(look->own.root, errno);
	else if (state != PRIVATE_FREE)
		snprintf(text, PRIVATE_TEXT, "%s on your own mount at %s", obstacle + 1,
			look->own.root);
	sigaction(SIGCHLD, &chld, NULL);
	free(obstacle);
	return state;
}

enum private_state private_look(char text[PRIVATE_TEXT], const struct mount *system,
	const struct request *request, bool under_lease)
{
	struct look look = {.system = system, .request = request, .under_lease = under_lease};
	enum private_state worst = PRIVATE_FREE;

	for (size_t i = 0; worst < PRIVATE_HELD && mounts_passed(i, look.own.root); i++) {
		const enum private_state state = state_read(text, &look);

		if (state != PRIVATE_FREE)
			worst = state;
	}
	return worst;
}
