/* See judge.h: what a line of the log may say. */
#include <linux/fuse.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "entry.h"
#include "judge.h"
#include "named.h"
#include "people.h"
#include "story.h"
#include "trouble.h"

void call_logged(int32_t pid, enum op op, enum place place, uint64_t seq)
{
	struct process *process = process_of(pid);

	for (unsigned t = 0; process && t < process->n_threads; t++) {
		struct thread *thread = &process->threads[t];
		enum place at = thread->file ? thread->file->place : thread->place;

		if (thread->op == op && thread->request && (at == place || op == OP_UNLINK) &&
			!thread->logged_seq) {
			thread->logged_seq = seq;
			return;
		}
	}
}

static struct term term_of(const struct log_entry *entry)
{
	return (struct term){
		.until_ns = entry->ttl_ms == NONE ? NONE : entry->at_ns + entry->ttl_ms * MS,
		.ttl_ms = entry->ttl_ms,
		.until_wall_ms = entry->wall_ms + (int64_t)entry->ttl_ms};
}

static struct hold *hold_add(const struct log_entry *entry)
{
	struct judge *judge = &world->judge;

	if (judge->n_holds == HOLDS) {
		fail("more than %d grants: too many for this simulation", HOLDS);
		return &judge->holds[0];
	}
	struct hold *hold = &judge->holds[judge->n_holds++];

	*hold = (struct hold){.token = entry->token,
		.wish = entry->wish,
		.lease = entry->wish.lease,
		.pid = entry->pid,
		.since_ns = entry->at_ns,
		.uid = entry->uid,
		.term = term_of(entry),
		.seq = entry->seq,
		.mount_id = world->kernel.mount_id};
	return hold;
}

/* After a power failure the judge may read a mount's last lines only under the next one. No mount grants before its start. */
static void started(void)
{
	struct judge *judge = &world->judge;

	judge->stopped = judge->stopping = false;
	for (unsigned i = 0; i < judge->n_holds; i++) {
		struct hold *hold = &judge->holds[i];

		if (hold->lease || hold->claimed || hold->mount_id != world->kernel.mount_id)
			continue;
		hold->mount_id--;
		hold->released = true;
		hold->released_ns = world->mono_ns;
	}
}

static void acquired(const struct log_entry *entry)
{
	struct judge *judge = &world->judge;

	if (entry->token <= judge->token)
		fail("token %llu was granted after %llu", (unsigned long long)entry->token,
			(unsigned long long)judge->token);
	judge->token = entry->token;
	if (judge->granted_ns < judge->failed_ns)
		judge->mended_ns = world->mono_ns;
	judge->granted_ns = world->mono_ns;
	for (unsigned i = 0; i < judge->n_holds; i++)
		if (hold_bars(&judge->holds[i], &entry->wish))
			fail("%s was granted to %d, but there is the %s", entry->wish.names[0],
				entry->pid, hold_shown(&judge->holds[i]));
	if (freezes_bar(&entry->wish))
		fail("%s was granted to %d, but it is frozen", entry->wish.names[0], entry->pid);
	if (entry->wish.ignore[0] && !freezes_passed(&entry->wish))
		fail("the grant to %d has passed a freeze that is not there", entry->pid);
	for (size_t i = 0; i < world->kernel.n_requests; i++)
		if (world->kernel.requests[i].used && world->kernel.requests[i].waits &&
			wishes_clash(&world->kernel.requests[i].wish, &entry->wish))
			world->kernel.requests[i].thread->was_taken = true;
	struct hold *hold = hold_add(entry);

	slots_granted(entry, hold);
	cooldown_begun(entry, hold);
	queue_granted(entry, hold);
}

bool asked_to_break(const struct hold *hold)
{
	for (size_t i = 0; i < PEOPLE; i++)
		for (unsigned t = 0; t < world->people[i].n_threads; t++) {
			const struct thread *thread = &world->people[i].threads[t];
			bool by_rm = thread->op == OP_UNLINK && !thread->wish.cooldown &&
				wishes_meet(&thread->wish, &hold->wish);

			if (thread->request && by_rm &&
				(hold->lease || thread->wish.token == hold->token))
				return true;
			if (thread->request && thread->op == OP_WRITE && hold->lease &&
				thread->file->place == AT_LEASES)
				return true;
		}
	return false;
}

/* Returns true if the file that a thread removes stands for this hold. */
static bool removal_means(const struct thread *thread, const struct hold *hold)
{
	if (!wishes_meet(&thread->wish, &hold->wish) || thread->wish.cooldown)
		return false;
	if (thread->place == AT_LEASES)
		return hold->lease;
	return thread->place == AT_LOCKS && thread->wish.token == hold->token;
}

void removal_answered(const struct thread *thread)
{
	for (unsigned i = 0; i < world->judge.n_holds; i++)
		if (removal_means(thread, &world->judge.holds[i]))
			world->judge.holds[i].targeted = true;
}

/* Whether who asked for the hold is still there to be told of it. */
static bool is_awaited(const struct hold *hold)
{
	for (size_t i = 0; i < world->kernel.n_requests; i++)
		if (world->kernel.requests[i].used && world->kernel.requests[i].granted &&
			world->kernel.requests[i].thread->logged_seq == hold->seq)
			return true;
	return false;
}

/* Returns true if a hold is bound to a process that has ended or is ending. */
static bool has_lost_process(const struct hold *hold)
{
	const struct process *process = process_of(hold->pid);

	return hold->wish.bind && (!process || !process->alive || process->dying);
}

static void closed(const struct log_entry *entry, const struct hold *hold)
{
	if (hold->lease && !hold->dropped && !hold->refused && !asked_to_break(hold))
		fail("the %s ended as %s, but nobody removed it", hold_shown(hold), entry->event);
	if (hold->lease || hold->released || has_lost_process(hold))
		return;
	if (hold->claimed || is_awaited(hold))
		fail("the %s ended as %s, but it is open", hold_shown(hold), entry->event);
}

/* Whether its renewal was on its way before its time was over. */
static bool renewal_pending(const struct hold *hold)
{
	for (size_t i = 0; i < world->kernel.n_requests; i++) {
		const struct request *request = &world->kernel.requests[i];

		if (request->used && request->opcode == FUSE_WRITE && request->thread &&
			request->thread->file->hold == hold &&
			request->sent_ns < hold->term.until_ns &&
			strncmp(request->thread->text, "renew", 5) == 0)
			return true;
	}
	return false;
}

/* Returns true if the TTL of a hold may be over. */
static bool may_have_expired(const struct hold *hold)
{
	const uint64_t now_ns = hold->lease ? world->boot_ns : world->mono_ns;
	const uint64_t slack_ns = hold->term.by_wall ? WALL_SLACK_MS * MS : 0;

	return hold->term.until_ns != NONE && now_ns + slack_ns >= hold->term.until_ns;
}

static void expired(const struct hold *hold)
{
	if (!may_have_expired(hold))
		fail("the %s expired before its time", hold_shown(hold));
	if (!hold->lease && renewal_pending(hold))
		fail("the %s expired, but its renewal had come in time", hold_shown(hold));
}

bool may_have_ended(const struct hold *hold)
{
	if (may_have_expired(hold) || hold->targeted || asked_to_break(hold))
		return true;
	if (hold->lease)
		return hold->dropped || hold->refused;
	return hold->released || !hold->claimed || has_lost_process(hold);
}

/* While the log fails, the line of a break may come after the answer to its call. */
/* Returns true if the line of a break may be owed for a call that is over. */
static bool may_be_late(const struct hold *hold)
{
	return world->judge.failed_ns && hold->targeted;
}

static void broken(const struct hold *hold)
{
	if (!asked_to_break(hold) && !may_be_late(hold))
		fail("the %s was broken, but nobody asked for it", hold_shown(hold));
}

/* Notes a break in the call that has caused it. A late line may be that of an earlier call, whatever its process removes by now. */
static void break_logged(const struct log_entry *entry, const struct hold *hold)
{
	struct process *process = process_of(entry->by_pid);

	call_logged(entry->by_pid, OP_UNLINK, hold->lease ? AT_LEASES : AT_LOCKS, entry->seq);
	for (unsigned t = 0; process && may_be_late(hold) && t < process->n_threads; t++) {
		struct thread *thread = &process->threads[t];

		if (thread->logged_seq == entry->seq && removal_means(thread, hold))
			thread->shared_seq = entry->seq;
		else if (thread->logged_seq == entry->seq)
			thread->logged_seq = 0;
	}
}

static void ended(const struct log_entry *entry)
{
	struct hold *hold = hold_of_token(entry->token);

	if (!hold || hold->ended) {
		fail("the log ends token %llu, which is not held",
			(unsigned long long)entry->token);
		return;
	}
	if (strcmp(entry->event, "stale-break") == 0)
		expired(hold);
	else if (strcmp(entry->event, "force-break") == 0)
		broken(hold);
	else
		closed(entry, hold);
	outcome_logged(entry, hold);
	if (entry->by_pid)
		break_logged(entry, hold);
	else if (hold->lease && strcmp(entry->event, "stale-break") != 0)
		lease_logged(hold, OP_UNLINK, entry->seq);
	hold->cooldown.succeeded = entry->exited == EXITED(0);
	hold->cooldown.failed = !hold->cooldown.succeeded;
	hold->ended = true;
	hold->ended_seq = entry->seq;
	hold->ended_ns = world->mono_ns;
	hold->broken_life = 0; /* a power failure may have undone an earlier break */
	if (strcmp(entry->event, "force-break") == 0 && (hold->lease || process_marks(hold->pid)))
		hold->broken_life = world->lives;
	hold->broken_wall_ms = entry->wall_ms;
	hold->broken_boot = world->boots;
	if (hold->file)
		hold->file->lost_ns = world->mono_ns;
}

static void renewed(const struct log_entry *entry)
{
	struct hold *hold = hold_of_token(entry->token);

	if (!hold || hold->ended) {
		fail("the log renews token %llu, which is not held",
			(unsigned long long)entry->token);
		return;
	}
	if (world->judge.n_renewals == RENEWALS) {
		fail("more than %d renewals: too many for this simulation", RENEWALS);
		return;
	}
	world->judge.renewals[world->judge.n_renewals++] =
		(struct renewal){.hold = hold, .seq = entry->seq, .before = hold->term};
	hold->term = term_of(entry);
	if (hold->lease) {
		lease_logged(hold, OP_WRITE, entry->seq);
		lease_logged(hold, OP_TOUCH, entry->seq);
		lease_reentered(hold, entry->seq);
		return;
	}
	for (size_t i = 0; i < PEOPLE; i++)
		for (unsigned t = 0; t < world->people[i].n_threads; t++) {
			struct thread *thread = &world->people[i].threads[t];

			if (thread->request && thread->op == OP_WRITE && thread->file->hold == hold)
				thread->logged_seq = entry->seq;
		}
}

/* Returns the name in freezes/ that a line is about. It lasts until the next call. */
static const char *key_of(const struct log_entry *entry)
{
	static char key[32];

	snprintf(key, sizeof(key), "%s%s%s", entry->wish.names[0], entry->label[0] ? "@label=" : "",
		entry->label);
	return key;
}

static struct freeze_seen *freeze_of(const struct log_entry *entry)
{
	for (unsigned i = world->judge.n_freezes; i-- > 0;)
		if (strcmp(world->judge.freezes[i].key, key_of(entry)) == 0 &&
			!world->judge.freezes[i].ended)
			return &world->judge.freezes[i];
	return NULL;
}

/* Whether the freeze is one that its process writes just now; it may also begin by closing. */
static bool is_written(const struct log_entry *entry)
{
	const struct process *process = process_of(entry->pid);

	for (unsigned t = 0; process && t < process->n_threads; t++)
		if (process->threads[t].op == OP_WRITE && process->threads[t].file &&
			strcmp(process->threads[t].file->text, key_of(entry)) == 0)
			return true;
	return false;
}

static void frozen(const struct log_entry *entry)
{
	struct freeze_seen *freeze = freeze_of(entry);

	if (freeze) {
		freeze->ended = true;
		freeze->ended_seq = entry->seq;
	}
	if (world->judge.n_freezes == FREEZES) {
		fail("more than %d freezes: too many for this simulation", FREEZES);
		return;
	}
	freeze = &world->judge.freezes[world->judge.n_freezes++];
	*freeze =
		(struct freeze_seen){.uid = entry->uid, .term = term_of(entry), .seq = entry->seq};
	freeze->term.until_ns = entry->until_ns;
	strcpy(freeze->name, entry->wish.names[0]);
	strcpy(freeze->label, entry->label);
	strcpy(freeze->key, key_of(entry));
	for (size_t i = 0; i < world->kernel.n_requests; i++) {
		const struct request *request = &world->kernel.requests[i];

		if (request->used && request->waits && freezes_bar(&request->wish))
			request->thread->was_frozen = true;
	}
	if (is_written(entry))
		call_logged(entry->pid, OP_WRITE, AT_FREEZES, entry->seq);
}

static void thawed(const struct log_entry *entry)
{
	struct freeze_seen *freeze = freeze_of(entry);
	bool lifted = strcmp(entry->event, "unfreeze") == 0;

	if (!freeze) {
		fail("the log thaws %s, which is not frozen", key_of(entry));
		return;
	}
	if (!lifted &&
		world->boot_ns + (freeze->term.by_wall ? WALL_SLACK_MS * MS : 0) <
			freeze->term.until_ns)
		fail("the freeze of %s thawed before its time", freeze->key);
	freeze->ended = true;
	freeze->ended_seq = entry->seq;
	if (lifted)
		call_logged(entry->pid, OP_UNLINK, AT_FREEZES, entry->seq);
}

void line_judge(const struct log_entry *entry)
{
	const char *event = entry->event;

	if (strcmp(event, "acquire") == 0)
		acquired(entry);
	else if (strcmp(event, "deny") == 0)
		queue_denied(entry);
	else if (strcmp(event, "cancel") == 0 || strcmp(event, "first") == 0)
		queue_steered(entry);
	else if (strcmp(event, "cooldown-end") == 0 || strcmp(event, "cooldown-break") == 0)
		cooldown_ended(entry);
	else if (strcmp(event, "release") == 0 || strcmp(event, "auto-prune") == 0 ||
		strcmp(event, "stale-break") == 0 || strcmp(event, "force-break") == 0)
		ended(entry);
	else if (strcmp(event, "renew") == 0)
		renewed(entry);
	else if (strcmp(event, "reason") == 0)
		reason_logged(entry);
	else if (strcmp(event, "freeze") == 0)
		frozen(entry);
	else if (strcmp(event, "unfreeze") == 0 || strcmp(event, "thaw") == 0)
		thawed(entry);
	else if (strcmp(event, "checkpoint") == 0)
		judge_checkpoint(entry);
	else if (strncmp(entry->path, "declared/", 9) == 0 && strcmp(event, "write") != 0)
		declared_logged(entry);
	else if (entry->node || strcmp(event, "clear") == 0)
		tree_line(entry);
	else if (strcmp(event, "stop") == 0)
		world->judge.stopped = true;
	else if (strcmp(event, "start") == 0)
		started();
}
