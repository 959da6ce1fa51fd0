/* See cooldown.h. */
#include "cooldown.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/duration.h"
#include "core/base/precondition.h"
#include "core/state/declared.h"
#include "core/state/denial.h"
#include "core/state/state.h"
#include "queue.h"

static struct cooldown *cooldown_at(struct tree_node *node)
{
	return container_of(node, struct cooldown, timer.node);
}

static void cooldown_count(struct engine *engine, const struct cooldown *cooldown, int count)
{
	const int names = (int)cooldown->count;

	precondition(count > 0 || cooldown->user->has[LIMIT_LEASES] > 0);
	precondition(count > 0 || cooldown->user->has[LIMIT_NAMES] >= cooldown->count);
	user_add(engine, cooldown->user, LIMIT_LEASES, count);
	user_add(engine, cooldown->user, LIMIT_NAMES, count * names);
}

/* The waiters of a cooldown that has ended now wait for the holders, which may sleep in poll(2). */
static void waiters_announce(struct engine *engine, const struct lock *lock)
{
	list_each(item, following, &lock->waiters) {
		if (claim_at(item)->every_ms && !claim_cools(claim_at(item)))
			holders_notice(engine, claim_at(item));
	}
}

static void cooldown_free(struct engine *engine, struct cooldown *cooldown)
{
	for (uint32_t i = 0; i < cooldown->count; i++) {
		precondition(cooldown->locks[i]->cooldown == cooldown);
		cooldown->locks[i]->cooldown = NULL;
		waiters_announce(engine, cooldown->locks[i]);
		lock_touch(engine, cooldown->locks[i]);
		lock_put(engine, cooldown->locks[i]);
	}
	user_put(engine, cooldown->user);
	free(cooldown);
}

void cooldown_destroy(struct engine *engine, struct cooldown *cooldown)
{
	timer_set(&engine->cooldowns, &cooldown->timer, NEVER);
	cooldown_count(engine, cooldown, -1);
	cooldown_free(engine, cooldown);
}

/* Puts a new cooldown on a name. Returns OK, ERR_NO_MEMORY, or ERR_CORRUPT if the name has one. */
static int name_add(struct engine *engine, struct cooldown *cooldown, const char *name)
{
	struct lock *lock = lock_get(engine, name);

	if (!lock || lock->cooldown)
		return lock ? ERR_CORRUPT : ERR_NO_MEMORY;
	lock->cooldown = cooldown;
	cooldown->locks[cooldown->count++] = lock;
	return OK;
}

/* Returns the time from one moment to another, or 0 if that is not later. */
static uint64_t span_ns(uint64_t from_ns, uint64_t to_ns)
{
	return to_ns > from_ns ? to_ns - from_ns : 0;
}

/* Returns for how long a cooldown has run. */
static uint64_t age_ns(const struct engine *engine, const struct cooldown *cooldown)
{
	return span_ns(cooldown->timer.deadline_ns,
		deadline_after(engine->now.boot_ns, cooldown->every_ms));
}

/* Returns the time until a waiter's retry is due, or NEVER if no cooldown has exactly its names. */
static uint64_t retry_left_ns(const struct engine *engine, const struct claim *claim)
{
	const struct cooldown *cooldown = claim->link[0].lock->cooldown;

	for (uint32_t i = 0; i < claim->links; i++)
		if (!cooldown || cooldown->count != claim->links ||
			claim->link[i].lock->cooldown != cooldown)
			return NEVER;
	const uint64_t due_ns = ((uint64_t)cooldown->run.after_ms + claim->retry_ms) * 1000000;

	return span_ns(age_ns(engine, cooldown), due_ns);
}

void retry_await(struct engine *engine, struct claim *claim)
{
	if (!claim->retry_ms || claim->state != CLAIM_WAITING || claim->leaves)
		return;
	const uint64_t patience_ns = span_ns(engine->now.mono_ns, claim->wait_until_ns);
	uint64_t left_ns = retry_left_ns(engine, claim);

	claim_expire_at(engine, claim, NEVER); /* `ripe` chooses the clock */
	claim->ripe = left_ns == 0;
	if (claim->wait_until_ns != NEVER && patience_ns < left_ns)
		left_ns = patience_ns;
	if (claim->ripe)
		claim_expire_at(engine, claim, claim->wait_until_ns);
	else if (left_ns != NEVER)
		claim_expire_at(engine, claim, engine->now.boot_ns + left_ns);
}

/* A cooldown has another last run. A group that now waits it out no longer holds back the waiters at its other names. */
static void waiters_review(struct engine *engine, const struct cooldown *cooldown)
{
	for (uint32_t n = 0; n < cooldown->count; n++)
		list_each(item, following, &cooldown->locks[n]->waiters) {
			struct claim *waiter = claim_at(item);

			retry_await(engine, waiter);
			for (uint32_t i = 0; waiter->every_ms && i < waiter->links; i++)
				lock_touch(engine, waiter->link[i].lock);
		}
}

static struct last_run run_of(const struct record *record)
{
	struct last_run run = {.token = record->run_token ? record->run_token : record->token,
		.pid = record->pid,
		.host = record->host,
		.outcome = record_outcome(record),
		.attempt = record->attempt,
		.after_ms = record->after_ms};

	strcpy(run.owner, record->owner);
	return run;
}

static int cooldown_create(struct engine *engine, const struct record *record)
{
	const char *names = record->names;
	struct cooldown *cooldown = engine_alloc(
		engine, sizeof(*cooldown) + names_count(names) * sizeof(cooldown->locks[0]));
	char name[NAME_MAX_LEN + 1];
	int err;

	if (!cooldown)
		return ERR_NO_MEMORY;
	*cooldown = (struct cooldown){.user = user_get(engine, record->uid),
		.run = run_of(record),
		.token = record->token,
		.every_ms = record->every_ms,
		.since_wall_ms = record->wall_ms};
	err = cooldown->user ? OK : ERR_NO_MEMORY;
	while (err == OK && names_next(&names, name))
		err = name_add(engine, cooldown, name);
	if (err != OK) {
		cooldown_free(engine, cooldown);
		return err;
	}
	cooldown_count(engine, cooldown, 1);
	timer_init(&cooldown->timer);
	timer_set(&engine->cooldowns, &cooldown->timer, record->next_ns);
	waiters_review(engine, cooldown);
	return OK;
}

bool cooldown_begin(struct engine *engine, const struct claim *claim)
{
	struct record record = record_new(PART_COOLDOWN, engine->now.wall_ms);

	precondition(claim->state == CLAIM_WAITING && engine_tokens_left(engine) > 0);
	precondition(!claim->link[0].lock->cooldown || claim->ripe);
	claim_describe(claim, &record);
	record.token = engine->next_token;
	record.every_ms = claim->every_ms;
	record.next_ns = deadline_after(engine->now.boot_ns, claim->every_ms);
	record.attempt = engine->settings.rules >= 4;
	return claim->link[0].lock->cooldown || cooldown_create(engine, &record) == OK;
}

void retry_apply(struct engine *engine, struct cooldown *cooldown, const struct record *record)
{
	cooldown->run = run_of(record);
	waiters_review(engine, cooldown);
}

void cooldown_granted(struct engine *engine, struct cooldown *cooldown, struct record *record)
{
	precondition(record->kind == RECORD_ACQUIRE && record->token != 0);
	record->next_ns = cooldown->timer.deadline_ns;
	record->attempt = cooldown->run.attempt;
	if (cooldown->token == record->token)
		return;
	if (++record->attempt < 2)
		record->attempt = 2;
	record->after_ms = (uint32_t)(age_ns(engine, cooldown) / 1000000);
	record->old_run = cooldown->run;
	retry_apply(engine, cooldown, record);
}

struct cooldown *cooldown_on(const struct engine *engine, const char *names)
{
	char name[NAME_MAX_LEN + 1];
	const struct lock *lock = names_next(&names, name) ? lock_find(engine, name) : NULL;

	return lock ? lock->cooldown : NULL;
}

void retry_undo(struct engine *engine, const struct record *record)
{
	struct cooldown *cooldown = cooldown_on(engine, record->names);

	if (!cooldown) /* it has ended in the same batch */
		return;
	cooldown->run = record->old_run;
	waiters_review(engine, cooldown);
}

void cooldown_conclude(const struct claim *hold, uint32_t outcome)
{
	struct cooldown *cooldown = hold->link[0].lock->cooldown;

	precondition(hold->state == CLAIM_HELD);
	if (outcome != OUTCOME_NONE && cooldown && cooldown->run.token == hold->token)
		cooldown->run.outcome = outcome;
}

int cooldown_restore(struct engine *engine, const struct record *record)
{
	if (!names_ok(record->names) || record->token == 0 || record->token == UINT64_MAX ||
		record->every_ms == 0 || record->every_ms > DURATION_MAX_MS ||
		record->next_ns == NEVER)
		return ERR_CORRUPT;
	return cooldown_create(engine, record);
}

struct cooldown *cooldown_find(const struct engine *engine, const char *names, uint64_t token)
{
	struct cooldown *cooldown = NULL;
	char name[NAME_MAX_LEN + 1];

	while (names_next(&names, name)) {
		const struct lock *lock = lock_find(engine, name);

		if (!lock || !(cooldown = lock->cooldown) || cooldown->token != token)
			return NULL;
	}
	return cooldown;
}

static void cooldown_describe(const struct cooldown *cooldown, struct record *record)
{
	char *at = record->names;

	for (uint32_t i = 0; i < cooldown->count; i++)
		at = stpcpy(stpcpy(at, i > 0 ? "+" : ""), cooldown->locks[i]->name);
	strcpy(record->owner, cooldown->run.owner);
	record->token = cooldown->token;
	record->uid = cooldown->user->uid;
	record->pid = cooldown->run.pid;
	record->host = cooldown->run.host;
	record->run_token = cooldown->run.token != cooldown->token ? cooldown->run.token : 0;
	record->attempt = cooldown->run.attempt;
	record->after_ms = cooldown->run.after_ms;
	record->every_ms = cooldown->every_ms;
	record->next_ns = cooldown->timer.deadline_ns;
	record_set_outcome(record, cooldown->run.outcome);
}

void cooldown_end(struct engine *engine, struct cooldown *cooldown, struct effects *fx)
{
	cooldown_describe(cooldown, effects_record(fx, RECORD_COOLDOWN_END, engine->now.wall_ms));
	cooldown_destroy(engine, cooldown);
}

static void cooldown_clear(struct engine *engine, struct cooldown *cooldown,
	const struct event *event, struct effects *fx)
{
	struct record *record = effects_record(fx, RECORD_COOLDOWN_BREAK, event->now.wall_ms);

	cooldown_describe(cooldown, record);
	record->by_uid = event->who.uid;
	record->by_pid = event->who.process.pid;
	record->by_host = event->who.process.host;
	cooldown_destroy(engine, cooldown);
	effects_answer_logged(fx, event->request, event->id, OK);
}

void cooldown_break(struct engine *engine, const struct event *event, struct effects *fx)
{
	struct cooldown *cooldown = cooldown_find(engine, event->name, event->token);

	if (!cooldown) {
		effects_answer(fx, event->request, event->id, ERR_LOST);
	} else if (cooldown->user->uid != event->who.uid &&
		!actor_governs(engine, &event->who, event->name)) {
		deny(engine, event->name, &event->who, REASON_PERMISSION, NULL, fx);
		effects_answer(fx, event->request, event->id, ERR_PERMISSION);
	} else if (event->unlogged) { /* after a crash the log would bring it back */
		effects_answer(fx, event->request, event->id, ERR_LOG);
	} else {
		cooldown_clear(engine, cooldown, event, fx);
	}
}

void cooldowns_write(const struct engine *engine, struct text *text)
{
	struct tree_node *node = tree_first(&engine->cooldowns.armed);

	if (!node)
		return;
	text_key(text, "cooldowns");
	text_put(text, "[");
	for (; node; node = tree_next(node)) {
		struct record part = record_new(PART_COOLDOWN, cooldown_at(node)->since_wall_ms);

		cooldown_describe(cooldown_at(node), &part);
		record_write_part(&part, text);
	}
	text_put(text, "]");
}

void cooldowns_by_wall(struct engine *engine)
{
	for (struct tree_node *n = tree_first(&engine->locks); n; n = tree_next(n)) {
		struct cooldown *cooldown = container_of(n, struct lock, by_name)->cooldown;

		if (cooldown)
			timer_set(&engine->cooldowns, &cooldown->timer,
				deadline_by_wall(engine->now.boot_ns, engine->now.wall_ms,
					cooldown_until_ms(cooldown), cooldown->every_ms));
	}
}

/* A cooldown only moves towards the tree's beginning, so the loop meets each once. */
bool cooldowns_credit(struct engine *engine, uint64_t token, uint64_t lost_ns)
{
	bool found = false;

	for (struct tree_node *n = tree_first(&engine->cooldowns.armed), *next; n; n = next) {
		struct timer *timer = &cooldown_at(n)->timer;

		next = tree_next(n);
		if (cooldown_at(n)->token >= token || timer->deadline_ns <= 1 || lost_ns == 0)
			continue;
		timer_set(&engine->cooldowns, timer,
			timer->deadline_ns > lost_ns ? timer->deadline_ns - lost_ns : 1);
		if (cooldown_at(n)->run.token >=
			token) /* the loss may have come before the retry */
			cooldown_at(n)->run.after_ms += (uint32_t)(lost_ns / 1000000);
		found = true;
	}
	return found;
}
