/* See advice.h. */
#include "advice.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/str.h"
#include "client/mount/caller.h"
#include "client/declared.h"
#include "client/mount/label.h"
#include "base/output.h"
#include "client/proc/place.h"
#include "client/proc/process.h"
#include "client/view/view.h"
#include "heirs.h"
#include "explain/named.h"
#include "explain/obstacle.h"
#include "reasons.h"
#include "base/spelling.h"
#include "victims.h"

#define SLOTS_ADVISED 3 /* the most slots out of service that get a line of advice */

void advice_add(struct advice *advice, const char *does, const char *format, ...)
{
	char *plain;
	va_list args;

	va_start(args, format);
	const int len = advice->count < ADVICE_MAX ? vasprintf(&plain, format, args) : -1;

	va_end(args);
	if (len < 0)
		return;
	const bool ours = strncmp(plain, "lokt ", strlen("lokt ")) == 0;

	advice->lines[advice->count].command =
		str("%s%s", ours ? advice_lokt() : "", plain + (ours ? strlen("lokt") : 0));
	advice->lines[advice->count++].does = does;
	free(plain);
}

/* Returns the prefix for advice that affects another user's hold, freeze or cooldown. It names the role that allows the command. */
static const char *capacity_text(enum role role)
{
	if (role == ROLE_ADMIN)
		return "for an admin: ";
	return role == ROLE_OWNER ? "for the declaration's owner: " : "";
}

/* Says whom to ask, and for what. The caller's own user may have the item under another label. It does not name a host
 * that is gone, because the user can act from any host. */
static void ask_advise(struct advice *advice, const struct reasons *reasons,
	const struct origin *whom, const char *what)
{
	const char *where = reasons_host_is_gone(reasons, whom) ? "" : host_text(whom);

	if (whom->uid == reasons->caller.uid)
		advice->ask = str("ask %s%s, which runs as you, %s", whom->owner, where, what);
	else
		advice->ask = str(
			"ask %s%s %s", label_with_user(whom->owner, whom->uid).text, where, what);
}

/* Returns the effect of a forced release. It names the user, since holds of several users may have one label. */
static const char *break_text(const char *capacity, const struct party *holder)
{
	return str("%sforce-releases the hold of %s, if it is stuck", capacity,
		label_with_user(holder->by.owner, holder->by.uid).text);
}

/* Offers to end what keeps the lock in the place of its opener, if the caller may do that: the softer way. */
static void kill_advise(struct advice *advice, const struct party *holder, const char *capacity)
{
	char name[PROCESS_COMMAND], *rest = NULL;
	int64_t parent;
	char *command = heirs_kill_command(holder, &parent);

	if (!command && !parent)
		return;
	const int64_t first = command ? strtoll(command + strlen("kill"), &rest, 10) : parent;
	const bool warden = process_is_named(first, PROCESS_WARDEN), several = rest && *rest;
	const char *whom;

	process_command(warden ? warden_command(first) : first, name);
	if (warden)
		whom = str("rest of guard's job, such as pid %" PRId64 ": %s",
			warden_command(first), name);
	else if (several)
		whom = str("processes that keep it: %s and others", name);
	else
		whom = str("process that keeps it: %s", name);
	if (command)
		advice_add(advice, str("%sends the %s", capacity, whom), "%s", command);
	else
		advice->warning = str("end the children of pid %" PRId64 " (%s) first; if you kill "
				      "only that process, they continue without the lock",
			parent, name);
	free(command);
}

/* Offers to stop the holder's container, pod or service. Unlike a break, that leaves nothing of its job running. */
static void stop_advise(
	struct advice *advice, const struct party *holder, const struct caller *caller)
{
	struct place place;

	if (!place_find(&place, holder) || !*place.stop)
		return;
	const bool own = place.user == caller->uid;

	if (place.user >= 0 && !own) /* it takes a login of that user */
		return;
	advice_add(advice,
		str("%sstops the holder's %s, and all in it",
			own ? "" : "for an admin: ", place.kind),
		"%s", place.stop);
}

/* Returns an effect, and the processes that the end of a hold kills. */
static const char *victims_text(const char *does, const struct party *holder, const char *name)
{
	char list[VICTIMS_TEXT];

	victims_name(list, holder, name);
	return str("%s%s", does, str_opt("; guard then kills ", list));
}

/* The token keeps the command from breaking any other hold, also one that is granted later. */
static void force_advise(struct advice *advice, const char *does, const char *word, int64_t token)
{
	advice_add(advice, does, "lokt unlock %s --force --token %" PRId64, word, token);
}

/* Returns the hold that the advice is about: the caller's own, or else one whose host is gone or has rebooted, or else the first. */
static const struct party *hold_choose(const struct reasons *reasons)
{
	view_each(holder, reasons->status, holders)
		if (caller_runs(&reasons->caller, holder))
			return holder;
	view_each(holder, reasons->status, holders)
		if (reasons_host_is_gone(reasons, &holder->by) || holder->state == PARTY_LOST_RUN)
			return holder;
	return reasons->status->holders;
}

/* Returns how many holds the advice could be about: the caller's if `own` is true, or else all. */
static int candidates_count(const struct reasons *reasons, bool own)
{
	int count = 0;

	view_each(holder, reasons->status, holders)
		count += !own || caller_runs(&reasons->caller, holder);
	return count;
}

/* /proc does not show which of several inherited holds a process keeps. */
static bool keepers_are_mixed(const struct lock_view *status)
{
	int inherited = 0;

	view_each(holder, status, holders)
		inherited += holder->state == PARTY_INHERITED;
	return inherited > 1;
}

static void release_advise(struct advice *advice, const struct reasons *reasons)
{
	const struct party *lease = caller_lease(&reasons->caller, reasons->status);
	const struct party *holder = hold_choose(reasons);
	const bool own = caller_runs(&reasons->caller, holder);
	const char *name = reasons->name, *capacity = own ? "" : capacity_text(reasons->role);
	const char *does = break_text(capacity, holder);

	if (lease) {
		advice_add(advice, victims_text("releases your lease", lease, name),
			"lokt unlock %s", named_hold_name(lease, name));
		return;
	}
	if (holder->state == PARTY_LOST_RUN &&
		(holder->by.uid == reasons->caller.uid || reasons->role >= ROLE_OWNER)) {
		does = str(
			"frees the lock; if %s is a copy of a machine that is cut off, the job still runs there",
			holder->by.host);
		force_advise(advice, does, name, holder->token);
		return;
	}
	if (holder->by.uid == reasons->caller.uid && reasons_host_is_gone(reasons, &holder->by)) {
		does = str(
			"force-releases the hold; if %s is only cut off, the job may still run there",
			holder->by.host);
		force_advise(advice, does, name, holder->token);
		return;
	}
	/* Any of a pool's holders would do, and it is not for Lokt to choose whose job dies. */
	if (candidates_count(reasons, own) > 1 && named_is_pool(reasons->status) &&
		!reasons_host_is_gone(reasons, &holder->by))
		return;
	stop_advise(advice, holder, &reasons->caller);
	if (own)
		does = "force-releases your own hold, if its process is stuck";
	else
		ask_advise(advice, reasons, &holder->by, "to release it");
	if (!own && reasons->role < ROLE_OWNER)
		return;
	const int64_t guard = victims_guard(holder);

	if (guard)
		advice_add(advice,
			str("%sasks the job to stop; guard releases the lock when it has ended",
				capacity),
			"kill %" PRId64, guard);
	else if (!keepers_are_mixed(reasons->status))
		kill_advise(advice, holder, capacity);
	force_advise(advice, victims_text(does, holder, name), name, holder->token);
}

void advice_add_thaw(struct advice *advice, const struct reasons *reasons, const char *word)
{
	const struct freeze_view *foreign = NULL;

	view_each(freeze, reasons->status, freezes) {
		const bool own = freeze->by.uid == reasons->caller.uid;
		const bool path = word && spelling_is_path(freeze->name);
		const char *does = "lifts your freeze";

		if (!own)
			does = str("%slifts another user's freeze", capacity_text(reasons->role));
		if (rights_to_freeze(&reasons->caller, reasons->role, freeze) == FREEZE_LIFT)
			advice_add(advice, does, "lokt unfreeze %s%s",
				path ? word : freeze_operands(freeze),
				freeze_force(freeze, &reasons->caller));
		else if (!own)
			foreign = freeze_later(foreign, freeze);
	}
	if (foreign)
		ask_advise(advice, reasons, &foreign->by, "to lift the freeze");
}

/* Advises how to clear a cooldown. Call it only for a free lock, since the command would also break a hold with the cooldown's
 * token. */
static void cooldown_advise(
	struct advice *advice, const struct reasons *reasons, const struct cooldown_view *cooldown)
{
	if (cooldown->by.uid == reasons->caller.uid)
		force_advise(advice, "clears the cooldown", reasons->name, cooldown->token);
	else if (reasons->role >= ROLE_OWNER)
		force_advise(advice,
			str("%sclears another user's cooldown", capacity_text(reasons->role)),
			reasons->name, cooldown->token);
	else
		ask_advise(advice, reasons, &cooldown->by, "to clear the cooldown");
}

static void lost_advise(struct advice *advice, const struct lock_view *lock)
{
	if (lock->lost)
		advice->warning = "end the job that lost its lock if it is stuck; other hosts do "
				  "not wait for it";
}

/* Returns the label that lets the caller pass all freezes of the lock, or "". A request can ignore only one. */
static const char *pass_find(const struct reasons *reasons, const struct lock_view *lock)
{
	view_each(freeze, lock, freezes)
		if (strcmp(freeze->label, lock->freeze->label) != 0 ||
			rights_to_freeze(&reasons->caller, reasons->role, freeze) < FREEZE_PASS)
			return "";
	return lock->freeze ? lock->freeze->label : "";
}

/* Says whether a command under the lock would be a run of a watched job, since its success would then end a failure. */
static const char *watch_clause(const struct reasons *reasons)
{
	const struct record *job = reasons->job;
	bool lost = false; /* no success ends the trouble while a lost run has the lock */

	if (!job->watched)
		return "";
	if (!job->declared)
		return "; is no run of the watched job";
	view_each(holder, reasons->status, holders)
		lost |= holder->state == PARTY_LOST_RUN;
	if (job->trouble && !lost)
		return "; is recorded as a run of the watched job, so a success ends the trouble";
	return "; is recorded as a run of the watched job";
}

/* Offers a way to take the lock. If the daemon does not say whether the caller may, the effect says so. */
static void guard_advise(
	struct advice *advice, const struct reasons *reasons, const char *does, const char *flags)
{
	const char *condition = reasons->role == ROLE_UNKNOWN ? "if you may take it: " : "";

	advice_add(advice, str("%s%s%s", condition, does, watch_clause(reasons)),
		"lokt guard %s%s -- COMMAND", reasons->name, flags);
}

/* Offers to repeat the caller's job if it has failed or is overdue, and its lock is free. The command names the watch's own
 * time, because it would be no run of the job without that, and another time would change the watch. */
static void repeat_advise(struct advice *advice, const struct reasons *reasons)
{
	const struct record *job = reasons->job;

	if (job->watched && !job->declared && (job->trouble || job->watch.acked))
		advice_add(advice,
			"repeats the job, and a success ends its trouble; add the job's other locks and flags",
			"lokt guard %s --overdue-after %s -- COMMAND", reasons->name,
			duration_argument(job->watch.overdue_ms));
}

static void take_advise(
	struct advice *advice, const struct reasons *reasons, const struct lock_view *lock)
{
	const struct party *holder = lock->holder;
	const char *slots = str_if(holder->slots > 1, " --slots %" PRId64, holder->slots);
	const char *pass = pass_find(reasons, lock);
	const bool open = lock->holders && !lock->freeze && lock->ahead == 0;

	if (!lock->holders && !lock->freeze)
		repeat_advise(advice, reasons);
	if (open && holder->shared)
		guard_advise(advice, reasons, "shares it with its holders at once", " --shared");
	if (open && holder->slots > lock->used)
		guard_advise(advice, reasons, "takes a free slot at once", slots);
	else if (lock->freeze)
		guard_advise(advice, reasons,
			"waits for the thaw and its turn; --timeout DUR limits the wait",
			str("%s --wait", slots));
	else if (lock->holders || lock->ahead > 0 || lock->lost)
		guard_advise(advice, reasons, "waits for its turn; --timeout DUR limits the wait",
			slots);
	else
		guard_advise(advice, reasons, "takes it and runs the command", "");
	if (*pass)
		guard_advise(advice, reasons, "passes the freeze, which stays for all others",
			str("%s --ignore-freeze %s", slots, pass));
}

/* Does what take_advise() does, for a pool with named slots or a slot, unless that is frozen. */
static void slot_advise(struct advice *advice, const struct reasons *reasons)
{
	const struct lock_view *status = reasons->status;

	if (named_is_free(status)) {
		repeat_advise(advice, reasons);
		guard_advise(advice, reasons,
			named_is_pool(status) ? "takes a free slot at once"
					      : "takes it and runs the command",
			"");
	} else if (status->out == SLOT_UNDECLARED ||
		(named_is_pool(status) && named_count(status).in_service == 0)) {
		guard_advise(advice, reasons,
			"waits for a slot in service; --timeout DUR limits the wait", " --wait");
	} else {
		guard_advise(
			advice, reasons, "waits for its turn; --timeout DUR limits the wait", "");
	}
}

/* Says how to put slots into service. Who may lift a slot's freeze is only in the slot's own status. */
static void service_advise(struct advice *advice, const struct reasons *reasons)
{
	const struct lock_view *status = reasons->status, *pool = named_pool(status);
	const bool admin = reasons->role == ROLE_ADMIN;
	int shown = 0;

	if (admin && pool && status->out != SLOT_IN_SERVICE && status->out != SLOT_FROZEN)
		advice_add(advice, "for an admin: puts it into the pool's service", "%s",
			named_declare_command(pool, reasons->name));
	view_each(slot, status, slots)
		if (slot->out != SLOT_IN_SERVICE && slot->out != SLOT_UNDECLARED &&
			shown++ < SLOTS_ADVISED)
			advice_add(advice, "shows how to put that slot into service",
				"lokt why %s.%s", reasons->name, slot->name);
}

void advice_find(struct advice *advice, const struct reasons *reasons)
{
	const struct lock_view *lock = reasons->status;
	const bool named = named_pool(lock);

	*advice = (struct advice){0};
	lost_advise(advice, lock);
	if (reasons->role != ROLE_STRANGER && named && !lock->freeze)
		slot_advise(advice, reasons);
	else if (reasons->role != ROLE_STRANGER)
		take_advise(advice, reasons, lock);
	service_advise(advice, reasons);
	if (lock->cooldown && !lock->holders)
		cooldown_advise(advice, reasons, lock->cooldown);
	if (lock->holders || lock->freeze)
		advice_add(advice, "follows its events", "lokt audit --tail --name %s", lock->name);
	if (lock->holders && !(named && named_is_free(lock)))
		release_advise(advice, reasons);
	advice_add_thaw(advice, reasons, lock->name);
	if (reasons->role == ROLE_STRANGER)
		advice->ask = str("you may not take it; ask%s or an admin for the right",
			declared_owner_clause(lock->declared).text + strlen(","));
}

/* Returns true if the caller may remove the file. Ordinary file permissions apply, so admins= does not count. It assumes a
 * sticky folder. */
static bool may_remove(const struct reasons *reasons, const char *path)
{
	const char *folder = str("%.*s", (int)(strrchr(path, '/') - path), path);
	struct stat st;

	return reasons->caller.uid == 0 || reasons->status->file.by.uid == reasons->caller.uid ||
		(stat(folder, &st) == 0 && st.st_uid == geteuid());
}

/* Offers to remove a stale file. rmdir(1) fails if a folder has got other files meanwhile. */
static void remove_advise(struct advice *advice, const struct reasons *reasons, const char *word)
{
	const struct file_view *file = &reasons->status->file;
	const char *does = "removes the stale lock";
	char inner[WORD_QUOTED];

	word_quote(inner, reasons->lockfile.clues.inner);
	if (*inner)
		advice_add(advice, does, "rm %s/%s && rmdir %s", word, inner, word);
	else
		advice_add(advice, does, "%s %s",
			strcmp(file->type, "folder") == 0 ? "rmdir" : "rm", word);
}

static void flock_advise(struct advice *advice, const struct lock_view *lock, const char *word)
{
	const bool queued = lock->freeze || lock->nwaiters > 0 || lock->lost;

	if (lock->file.exists && strcmp(lock->file.type, "file") != 0)
		return;
	if (lock->holder->shared && !queued)
		advice_add(
			advice, "shares it with its holders at once", "flock -s %s COMMAND", word);
	advice_add(advice,
		lock->holders || queued ? "waits for its turn; -w SECONDS limits the wait"
					: "locks it and runs the command",
		"flock %s COMMAND", word);
}

static void break_advise(struct advice *advice, const struct reasons *reasons,
	const struct party *holder, const char *word)
{
	const bool own = holder->by.uid == reasons->caller.uid;
	const char *capacity = own ? "" : capacity_text(reasons->role);

	stop_advise(advice, holder, &reasons->caller);
	if (!own)
		ask_advise(advice, reasons, &holder->by, "to release it");
	if (!own && reasons->role != ROLE_ADMIN)
		return;
	kill_advise(advice, holder, capacity);
	force_advise(advice, break_text(capacity, holder), word, holder->token);
}

void advice_find_file(struct advice *advice, const struct reasons *reasons, const char *path)
{
	const struct lock_view *lock = reasons->status;
	const struct party *former = lock->removed ? lock->removed->holders : nullptr;
	const bool stale = reasons->lockfile.use == USE_STALE;
	char word[WORD_QUOTED];

	*advice = (struct advice){0};
	word_quote(word, path);
	lost_advise(advice, lock);
	if (stale && may_remove(reasons, path))
		remove_advise(advice, reasons, word);
	else if (stale)
		advice->ask = "ask its owner or an admin to remove it";
	else if (lockfile_blocks(&reasons->lockfile) && !lock->lost)
		advice->ask = "leave it in place while its program may be running";
	else if (!former) /* a new lock would not wait for that holder */
		flock_advise(advice, lock, word);
	advice_add(advice, "follows its events", "lokt audit --tail --name %s", word);
	if (lock->holders || former)
		break_advise(advice, reasons, lock->holders ? lock->holders : former, word);
	advice_add_thaw(advice, reasons, word);
}
