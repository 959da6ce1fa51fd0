/* See reasons.h. */
#include "reasons.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "awaited.h"
#include "base/str.h"
#include "client/cluster.h"
#include "client/view/view.h"
#include "explain/declaration.h"
#include "base/duration.h"
#include "explain/event.h"
#include "explain/named.h"
#include "client/log/history.h"
#include "client/proc/keeper.h"
#include "client/mount/label.h"
#include "base/moment.h"
#include "client/mount/mount.h"
#include "base/output.h"
#include "base/prose.h"
#include "client/proc/place.h"
#include "client/proc/process.h"
#include "explain/refusal.h"
#include "client/mount/target.h"
#include "base/user.h"
#include "explain/ranges.h"
#include "core/base/word.h"
#include "victims.h"

#define SHOWN 5 /* holders, and waiters, before "and N more" */

#define REACH_NEAR (128L << 10) /* bytes at the end of the log that are read if all is well */

/* Notes whether the file that has the path now was ever locked. */
static void past_note(struct reasons *reasons, const struct event *event)
{
	if (event_is(event, "create") || event_is(event, "link") ||
		event_path_is(event->to, reasons->name)) {
		reasons->past = PAST_NEVER_LOCKED;
		reasons->node = event->node;
		reasons->created = event_is(event, "create");
	} else if (event_is(event, "acquire") || event_ends(event->kind)) {
		reasons->past = PAST_LOCKED;
	}
}

/* Sets file_view::written_on if a host other than its creator's has changed it. */
static void writer_note(struct reasons *reasons, const struct event *event)
{
	struct file_view *file = &reasons->status->file;
	const bool foreign = *file->by.host && *event->hold.by.host &&
		strcmp(file->by.host_name, event->hold.by.host_name) != 0 &&
		(event_is(event, "write") || event_is(event, "change") ||
			event_is(event, "rename") || event_is(event, "link"));

	if (foreign)
		file->written_on = str("%s", event->hold.by.host);
	else if (event_is(event, "create"))
		file->written_on = "";
}

/* A callback for history_within(). Notes a grant of the file under any name. */
static bool grant_see(struct event *event, void *data)
{
	struct reasons *reasons = data;

	if (event_is(event, "acquire") && event->file == reasons->node)
		reasons->past = PAST_LOCKED;
	return false;
}

/* Keeps the denials and the end of the last hold; history_within(). */
static bool history_see(struct event *event, void *data)
{
	struct reasons *reasons = data;
	const char *kind = event->kind;
	struct event **place = NULL;

	if (reasons->created)
		grant_see(event, reasons);
	if (!event_concerns(event, reasons->name))
		return false;
	past_note(reasons, event);
	writer_note(reasons, event);
	if (strcmp(kind, "deny") == 0) {
		view_free(reasons->denials[0]);
		memmove(reasons->denials, reasons->denials + 1,
			sizeof(reasons->denials) - sizeof(reasons->denials[0]));
		place = &reasons->denials[DENIALS - 1];
	} else if (event_ends(kind)) {
		view_free(reasons->end);
		place = &reasons->end;
	}
	if (place)
		*place = event;
	return place != NULL;
}

/* Fills in what the last `reach` bytes of the log say about the target. A longer reach may follow a shorter one. */
static void history_read(struct reasons *reasons, const struct target *target, off_t reach)
{
	char needle[SPELLING_ROOM + 2];

	if (reach <= reasons->reach)
		return;
	reasons->reach = reach;
	reasons->created = false;
	for (int i = 0; i < DENIALS; i++) {
		view_free(reasons->denials[i]);
		reasons->denials[i] = nullptr;
	}
	snprintf(needle, sizeof(needle), "\"%s\"", target->name);
	if (*target->path) /* the log may spell odd bytes and long paths differently */
		needle[1 + strcspn(target->name, "/%")] = '\0';
	history_within(&target->mount, reach, needle, history_see, reasons);
	if (!*target->path || reasons->past != PAST_NEVER_LOCKED || reasons->created)
		return;
	/* The file may have been locked under another name, before a rename or through a hard link. */
	snprintf(needle, sizeof(needle), "\"file\":%" PRId64 ",", reasons->node);
	history_within(&target->mount, reach, needle, grant_see, reasons);
}

/* Returns how much of the log to read at first. If a name has no job record, as with a lease, only the log says how its last hold
 * ended. */
static off_t reach_choose(const struct target *target, const struct lock_view *status)
{
	const bool known = *target->path || status->recorded;

	return known && status->free ? REACH_NEAR : HISTORY_REACH;
}

void reasons_look_back(struct reasons *reasons, const struct target *target)
{
	history_read(reasons, target, HISTORY_REACH);
}

/* Returns true if lines before those that were read cannot change the file's verdict. Only the log says
 * whether programs lock a file with flock or fcntl, so the verdict on an old PID file needs them. */
static bool file_is_settled(const struct reasons *reasons, const struct target *target)
{
	struct stat st;

	if (!reasons->status->file.exists)
		return lstat(target->path, &st) < 0 && errno == ENOENT;
	return reasons->created || reasons->past == PAST_LOCKED;
}

static void command_add(struct party *holder)
{
	char name[PROCESS_NAME], command[PROCESS_COMMAND];

	if (holder->state == PARTY_INHERITED) {
		process_command(holder->pid, command);
		holder->command = str("%s", command);
	} else if (process_name(holder, name)) {
		holder->command = str("%s", name);
	}
	place_note(holder);
}

/* Replaces "lokt, running lokt" if that inner lokt waits. */
static void wait_note(struct reasons *reasons, const struct mount *mount, struct party *holder)
{
	if (!awaited_find(reasons->awaited, mount, holder))
		return;
	holder->command = str("lokt, waiting for %s%s", reasons->awaited,
		process_state(keeper_local(holder)) == 'T' ? ", stopped" : "");
}

/* Sets a lease's party::job to the processes that run under it by guard --under-lease. */
static void job_note(struct party *holder, const char *name)
{
	struct lease_job job;

	if (holder->state != PARTY_LEASE)
		return;
	lease_job_find(&job, holder, name);
	if (*job.killed || *job.warned)
		holder->job = str_join(", ", job.killed, job.warned);
}

/* Notes what the holders run, and where the holders and waiters run. */
static void parties_note(struct reasons *reasons, const struct mount *mount)
{
	int shown = 0;

	view_each(holder, reasons->status, holders) {
		command_add(holder);
		if (shown++ < SHOWN) {
			job_note(holder, reasons->name);
			wait_note(reasons, mount, holder);
		}
	}
	view_each(waiter, reasons->status, waiters)
		place_note(waiter);
}

int reasons_ask(struct reasons *reasons, const struct target *target)
{
	const struct mount *mount = &target->mount;
	char label[LABEL_ROOM];

	*reasons = (struct reasons){
		.name = target->name, .job = &no_record, .status = target_status(target)};
	if (!reasons->status)
		return errno;
	reasons->cluster = cluster_read(mount);
	named_note(mount, reasons->status);
	next_run_note(mount, reasons->status, NULL);
	declaration_note(mount, reasons->status);
	history_read(reasons, target, reach_choose(target, reasons->status));
	if (*target->path && !file_is_settled(reasons, target))
		reasons_look_back(reasons, target);
	if (*target->path)
		lockfile_judge(&reasons->lockfile, target, reasons->status, reasons->past);
	keepers_find_flock(reasons->status);
	parties_note(reasons, mount);
	label_choose(NULL, NULL, label);
	caller_find(&reasons->caller, mount, label);
	reasons->role = rights_role(mount, &reasons->caller, reasons->status->declared);
	return 0;
}

bool reasons_host_is_gone(const struct reasons *reasons, const struct origin *by)
{
	return reasons->cluster && *by->host && !cluster_has_name(reasons->cluster, by->host_name);
}

/* Returns true for a mkdir lock in use, or for a file that names a running process. USE_LIVE alone is not enough,
 * since an idle flock file can be open or have a running creator. */
static bool is_live_lockfile(const struct reasons *reasons)
{
	const struct clues *clues = &reasons->lockfile.clues;

	if (reasons->lockfile.use != USE_LIVE)
		return false;
	if (strcmp(reasons->status->file.type, "folder") == 0)
		return true;
	return clues->life == LIFE_ALIVE && !clues->guessed;
}

bool reasons_warn_lockfile(const struct target *target, const char *command)
{
	struct reasons reasons;
	char word[WORD_QUOTED];

	if (!*target->path)
		return false;
	const bool live = reasons_ask(&reasons, target) == 0 && is_live_lockfile(&reasons);

	if (live)
		say("%s is in use: %s; "
		    "lokt %s knows only flock and fcntl locks, not PID files or mkdir locks; "
		    "to check this one:\t%s why %s",
			target->name, reasons.lockfile.because, command, advice_lokt(),
			word_quote(word, target->name));
	reasons_finish(&reasons);
	return live;
}

void reasons_finish(struct reasons *reasons)
{
	view_free(reasons->status);
	view_free(reasons->cluster);
	view_free(reasons->end);
	for (int i = 0; i < DENIALS; i++)
		view_free(reasons->denials[i]);
	*reasons = (struct reasons){0};
}

/* Returns "ada (pid 4123: backup.sh) in unit backup.service". */
static const char *party_text(const struct party *party)
{
	const char *process = host_text(&party->by), *place = party->place_name;

	if (party->pid > 0 && party->state != PARTY_LOST_RUN)
		process = str(" (pid %" PRId64 "%s%s)", party->pid, process,
			str_if(party->command && *party->command, ": %s", party->command));
	return str("%s%s%s", who_text(&party->by), process,
		str_if(place && place_is_shown(place), " in %s %s", party->place_kind, place));
}

/* Whether the caller is below this hold: guard tells its command the token. */
static bool is_above(const struct party *holder)
{
	const char *token = getenv("LOKT_TOKEN");

	return token && strtoll(token, NULL, 10) == holder->token;
}

/* Does what slots_text() does, but leaves out a group's slots in other pools. */
static const char *pool_slots_text(const struct lock_view *status, const struct party *holder)
{
	const struct lock_view *pool = named_pool(status);
	const char *names = pool ? named_slots_text(holder, pool->name) : "";

	if (*names)
		return str("slot%s %s", strchr(names, ',') ? "s" : "", names);
	return holder->pools ? "" : slots_text(holder);
}

static void holder_print(const struct reasons *reasons, const struct party *holder)
{
	const int64_t renewals = holder->renewals;
	const bool has_process = holder->state != PARTY_LEASE;
	const char *terms = str_join(", ",
		str_if(renewals > 0, "renewed %" PRId64 " time%s", renewals, str_plural(renewals)),
		str_if(holder->shared, "shared"),
		str_opt("in ", pool_slots_text(reasons->status, holder)),
		str_opt("in the group ", group_text(holder)),
		str_if(*holder->call, "with %s%s", holder->call,
			str_opt(" on ", ranges_text(holder))),
		str_if(party_has_lease(holder), "as a lease"), holder_reason_text(holder));
	const char *notes = str_join("; ",
		str_if(holder->job, "a job runs under it: %s", holder->job),
		str_if(has_process && is_above(holder), "this command runs under it"),
		keeper_text(holder),
		str_if(reasons_host_is_gone(reasons, &holder->by),
			"the host %s is gone (down, unmounted or cut off)", holder->by.host));

	prose_item("  held    ", "by %s since %s%s%s%s\n", party_text(holder), holder->acquired_ts,
		str_opt(" until ", holder->expires_at), str_opt(", ", terms), str_opt("; ", notes));
}

/* Returns the names of a group other than `name`, and other than the pool of which that is a slot. */
static const char *others_text(const struct party *item, const char *name)
{
	const char *text = "";

	view_each(other, item, group)
		if (strcmp(other->text, name) != 0 &&
			!(item->pools && name_is_slot(name, other->text)))
			text = str_join(" and ", text, other->text);
	return text;
}

static void waiter_print(const struct party *waiter, const char *name)
{
	prose_item("  queue   ", "%" PRId64 ". %s for %s\n", waiter->position, party_text(waiter),
		str_join(", ", duration_text(waiter->waited_ms), str_if(waiter->shared, "shared"),
			terms_text(waiter),
			str_opt(*named_slots_text(waiter, name) ? "needs " : "also needs ",
				others_text(waiter, name)),
			holder_reason_text(waiter)));
}

static void cooldown_print(const struct cooldown_view *cooldown)
{
	prose_item("  and is  ", "%s: no grants with --every until %s%s\n", cooldown_text(cooldown),
		cooldown->expires_at, cooldown_allows_retry(cooldown) ? ", except a retry" : "");
}

static void list_print(const struct reasons *reasons, const struct party *first)
{
	const int count = view_count(first);
	int seen = 0, shown = 0;
	bool has_own = false;

	view_each_in(party, first) {
		/* The caller's first place in the queue is shown, however far back it is. */
		const bool own =
			party->state == PARTY_WAITS && caller_runs(&reasons->caller, party);

		if (seen++ >= SHOWN && (has_own || !own))
			continue;
		has_own |= own;
		shown++;
		if (party->state == PARTY_WAITS)
			waiter_print(party, reasons->status->name);
		else
			holder_print(reasons, party);
	}
	if (count > shown)
		prose("          and %d more%s\n", count - shown,
			str_if(first->state == PARTY_WAITS, "; lokt queue lists them all"));
}

static const char *age_text(const struct event *event)
{
	return duration_text(moment_age_ms(event->ts));
}

/* A denial for a cooldown has the reason "held" too. `cools`: it may be one, although the log does not say so. */
static const char *denial_text(const struct event *event, bool cools)
{
	const char *reason = event->hold.reason, *terms = refusal_of_terms(reason);
	const int64_t cooldown = event->cooldown;
	const bool held = strcmp(reason, "held") == 0;

	if (cooldown)
		return str(
			"%sin the cooldown after token %" PRId64, held ? "" : "timeout ", cooldown);
	if (held)
		return cools ? "already held, or in the cooldown" : "already held";
	if (strcmp(reason, "superseded") == 0)
		return "superseded by a later request with --latest";
	return terms ? terms : reason;
}

static void denial_print(const struct event *event, bool cools)
{
	const int64_t count = event->count;

	prose_item("  denied  ", "%s %s ago: %s%s%s\n", party_text(&event->hold), age_text(event),
		denial_text(event, cools), str_opt(": ", cycle_text(event)),
		str_if(count > 1, ", %" PRId64 " times", count));
}

static const char *end_text(const struct event *event)
{
	char user[USER_TEXT];

	user_spell(user, event->by_uid);
	if (event_is(event, "stale-break"))
		return "its TTL expired";
	if (event_is(event, "force-break"))
		return str("broken by %s", user);
	if (*outcome_text(event->ending))
		return outcome_text(event->ending);
	if (strcmp(event->hold.reason, "gone") == 0)
		return "its host lost its session or restarted Lokt";
	return event->hold.reason;
}

static void verdict_print(const struct reasons *reasons)
{
	static const char *const uses[] = {
		"is free", "is held", "is in use", "may be in use", "is stale"};

	prose("%s %s: %s\n", reasons->name, uses[reasons->lockfile.use], reasons->lockfile.because);
}

/* Prints the first line, and the freezes. */
static void state_print(const struct reasons *reasons, const struct lock_view *lock)
{
	const struct freeze_view *freeze = lock->freeze;
	const bool frozen = freeze && (strcmp(lock->state, "frozen") == 0 || named_is_pool(lock));
	const char *named = named_state_text(lock);
	const char *obstacle = *named ? named : obstacle_text(lock);

	if (frozen)
		prose("%s is %s: no new holders until then\n", reasons->name,
			freeze_text(freeze, true));
	else if (*obstacle)
		prose("%s is %s\n", reasons->name, obstacle);
	else if (*reasons->lockfile.because)
		verdict_print(reasons);
	else if (lock->lost)
		prose("%s is in use on this host\n", reasons->name);
	else if (reasons->trouble)
		prose_item("  lock    ", "nobody holds it\n");
	else
		prose("%s is free\n", reasons->name);
	if (freeze && !frozen)
		prose_item(
			"  and is  ", "%s: no new holders until then\n", freeze_text(freeze, true));
	view_each(other, lock, freezes)
		if (other != freeze)
			prose_item("  also    ", "%s\n", freeze_text(other, true));
	if (freeze && lockfile_blocks(&reasons->lockfile))
		verdict_print(reasons);
}

void reasons_print(const struct reasons *reasons)
{
	const struct lock_view *lock = reasons->status;

	state_print(reasons, lock);
	if (lock->cooldown)
		cooldown_print(lock->cooldown);
	declaration_print(lock, "  ");
	named_print(lock, "  ");
	list_print(reasons, lock->holders);
	list_print(reasons, lock->waiters);
	lost_print(lock->lost, "  lost    ");
	lockfile_print(&reasons->lockfile, lock);
	removed_print(lock, "  beware  ");
	for (int i = 0; i < DENIALS; i++)
		if (reasons->denials[i])
			denial_print(reasons->denials[i], lock->cooldown);
	if (reasons->end && !lock->holders)
		prose_item("  before  ", "%s held it until %s ago%s\n",
			party_text(&reasons->end->hold), age_text(reasons->end),
			str_opt(": ", end_text(reasons->end)));
}
