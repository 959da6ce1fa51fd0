/* Tests rule 70 in fs/cluster/README.md: a waiter's place can change. See story.h. */
#include <string.h>

#include "story.h"

#include "fs/cluster/machine/machine.h"

/* Has a new process of this user ask for the lock `spec`, and lets the request be committed. */
static struct request *asks(uint32_t uid, int host, const char *spec)
{
	struct process *process = on(host);

	process->who.uid = uid;
	struct request *request = ask(process, EVENT_ACQUIRE, spec);

	pass(100 * MS);
	return request;
}

/* Checks that the requests, which end with NULL, are granted one after the other. */
static void served(struct request *const *requests)
{
	for (; *requests; requests++) {
		act_release(succeeds(*requests)->process);
		pass(10 * MS);
	}
}

static void reload(int host)
{
	checkpoints_pass(2);
	host_strike(&hosts[host], BLOW_SERVER, 0);
	pass(SECOND);
}

static void users_take_turns(void)
{
	struct request *a1 = asks(1, 0, "k"), *a2 = asks(1, 1, "k"), *b1 = asks(2, 2, "k");
	struct request *b2 = asks(2, 0, "k"), *c1 = asks(3, 1, "k");

	reload(1);
	served((struct request *[]){a1, b1, c1, a2, b2, NULL});
}

static void who_holds_least_is_next(void)
{
	struct request *two = asks(1, 0, "o@slots=3,take=2"), *one = asks(2, 1, "o@slots=3");
	struct request *more = asks(1, 2, "o@slots=3"), *less = asks(2, 2, "o@slots=3");

	served((struct request *[]){one, less, more, two, NULL});
}

static bool has_reason(const struct request *hold, const char *reason)
{
	struct record record;

	return engine_hold(observer->engine, hold->answer.id, &record) &&
		strcmp(record.detail, reason) == 0;
}

static void waiters_are_steered_from_another_host(void)
{
	struct request *held = asks(1, 0, "k"), *turn = asks(2, 0, "k"), *gone = asks(3, 1, "k");
	struct request *urgent = asks(1, 1, "k@reason=one");
	const struct request *cancel = succeeds(act_steer(on(2), EVENT_CANCEL, gone));

	expect(ends(gone, ERR_CANCELLED)->answer.token == cancel->process->who.uid);
	ends(act_steer(on(2), EVENT_CANCEL, held), ERR_ABSENT);
	succeeds(act_steer(on(2), EVENT_FIRST, urgent));
	reload(1);
	struct request *late = asks(3, 2, "k"); /* the queue is sorted again */

	served((struct request *[]){held, NULL});
	expect(has_reason(succeeds(urgent), "one"));
	served((struct request *[]){urgent, turn, late, NULL});
}

static void a_place_can_change(void)
{
	acts_fair = true;
	while (fair_missing())
		succeeds(act_declare(on(0), RECORD_CREATE, fair_missing()));
	users_take_turns();
	who_holds_least_is_next();
	waiters_are_steered_from_another_host();
}

void (*const fair_stories[])(void) = {
	a_place_can_change,
	NULL,
};
