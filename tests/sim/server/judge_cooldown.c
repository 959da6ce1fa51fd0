/* Checks cooldowns. This file stores each cooldown with the grant that began it. See judge.h. */
#include <string.h>

#include "entry.h"
#include "judge.h"
#include "people.h"
#include "story.h"

/* Returns true if a grant began a cooldown that concerns this wish. */
static bool concerns(const struct hold *hold, const struct wish *wish)
{
	return wish->every_ms && hold->wish.every_ms && wishes_meet(&hold->wish, wish);
}

/* Returns the last run of the cooldown that a grant began. */
static const struct hold *last_run(const struct hold *first)
{
	for (unsigned i = world->judge.n_holds; i-- > 0;)
		if (world->judge.holds[i].cooldown.passed == first)
			return &world->judge.holds[i];
	return first;
}

/* Returns true if a waiter certainly passes the cooldown that a grant began. */
static bool is_due(const struct hold *first, const struct wish *wish)
{
	const struct hold *run = last_run(first);

	return wish->retry_ms && same_names(&first->wish, wish) && run->ended &&
		run->cooldown.failed && !first->cooldown.term.by_wall &&
		world->mono_ns > run->cooldown.began_ns + (wish->retry_ms + 1) * MS;
}

bool cooldowns_bar(const struct wish *wish, uint64_t since_ns)
{
	for (unsigned i = 0; i < world->judge.n_holds; i++) {
		const struct hold *hold = &world->judge.holds[i];

		if (concerns(hold, wish) && !(since_ns == NONE && is_due(hold, wish)) &&
			(hold->cooldown.running || hold->cooldown.ended_ns >= since_ns))
			return true;
	}
	return false;
}

bool was_cooling(const struct wish *wish, uint64_t seq)
{
	for (unsigned i = 0; i < world->judge.n_holds; i++) {
		const struct hold *hold = &world->judge.holds[i];

		if (concerns(hold, wish) && hold->seq < seq &&
			(hold->cooldown.running || hold->cooldown.ended_seq > seq))
			return true;
	}
	return false;
}

/* Judges a grant during the cooldown of `first`. The log does not have the option, and all specs with it have 50 ms. */
static void retried(const struct log_entry *entry, struct hold *hold, const struct hold *first)
{
	const struct hold *run = last_run(first);

	if (entry->attempt < 2 || !same_names(&first->wish, &hold->wish) || !run->ended ||
		run->cooldown.succeeded || entry->after_ms < run->cooldown.after_ms + 50)
		fail("the %s was granted during a cooldown", hold_shown(hold));
	hold->cooldown.passed = first;
	hold->cooldown.after_ms = entry->after_ms;
}

void cooldown_begun(const struct log_entry *entry, struct hold *hold)
{
	const uint64_t every_ms = entry->wish.every_ms;
	const uint64_t slept_ns = hold->lease ? 0 : world->boot_ns - world->mono_ns;

	if (!every_ms)
		return;
	hold->cooldown.began_ns = world->mono_ns;
	for (const struct hold *first = world->judge.holds; first < hold; first++)
		if (concerns(first, &hold->wish) && first->cooldown.running)
			retried(entry, hold, first);
	if (hold->cooldown.passed)
		return;
	if (entry->attempt > 1)
		fail("the %s is a retry without a cooldown", hold_shown(hold));
	hold->cooldown = (struct cooldown_seen){.running = true,
		.began_ns = world->mono_ns,
		.term = {.until_ns = entry->at_ns + slept_ns + every_ms * MS,
			.ttl_ms = every_ms,
			.until_wall_ms = entry->wall_ms + (int64_t)every_ms}};
}

static void cooldown_stop(struct hold *hold, uint64_t seq)
{
	hold->cooldown.running = false;
	hold->cooldown.ended_seq = seq;
	hold->cooldown.ended_ns = world->mono_ns;
}

/* Only its user or root may clear a cooldown, and only by its token. */
static void cooldown_broken(const struct log_entry *entry, const struct hold *hold)
{
	const struct process *process = process_of(entry->by_pid);
	bool asked = false;

	for (unsigned t = 0; process && t < process->n_threads; t++)
		asked |= process->threads[t].op == OP_UNLINK && process->threads[t].wish.cooldown &&
			process->threads[t].wish.token == hold->token &&
			(process->uid == 0 || process->uid == hold->uid);
	if (!asked && !world->judge.failed_ns && !world->judge.power_lost)
		fail("the cooldown of the %s was cleared, but nobody with the right asked for it",
			hold_shown(hold));
	call_logged(entry->by_pid, OP_UNLINK, AT_LOCKS, entry->seq);
}

void cooldown_ended(const struct log_entry *entry)
{
	struct hold *hold = hold_of_token(entry->token);

	if (!hold || !hold->cooldown.running) {
		fail("the log ends the cooldown of token %llu, which has none",
			(unsigned long long)entry->token);
		return;
	}
	const struct term *term = &hold->cooldown.term;

	if (strcmp(entry->event, "cooldown-break") == 0)
		cooldown_broken(entry, hold);
	else if (!hold->refused && !hold->cooldown.was_over &&
		world->boot_ns + (term->by_wall ? WALL_SLACK_MS * MS : 0) < term->until_ns)
		fail("the cooldown of the %s ended before its time", hold_shown(hold));
	cooldown_stop(hold, entry->seq);
}

void cooldown_rests(const struct hold *hold)
{
	const struct term *term = &hold->cooldown.term;

	if (hold->cooldown.running &&
		world->boot_ns > term->until_ns + (term->by_wall ? WALL_SLACK_MS * MS : MS))
		fail("the cooldown of the %s lasts beyond its time", hold_shown(hold));
}

void cooldowns_checkpointed(const struct log_entry *entry)
{
	for (unsigned i = 0; i < entry->cooldowns.count; i++) {
		const struct hold *hold = hold_of_token(entry->cooldowns.list[i]);

		if (!hold || !hold->cooldown.running)
			fail("a checkpoint has a cooldown of token %llu, which has none",
				(unsigned long long)entry->cooldowns.list[i]);
	}
	for (unsigned i = 0; i < world->judge.n_holds; i++) {
		struct hold *hold = &world->judge.holds[i];

		if (!hold->cooldown.running || tokens_have(&entry->cooldowns, hold->token))
			continue;
		if (!world->judge.failed_ns)
			fail("a checkpoint lacks the cooldown of the %s", hold_shown(hold));
		cooldown_stop(hold, entry->seq);
	}
}
