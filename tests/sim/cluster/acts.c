/* Implements the basic actions of simulated processes, such as release, renew and break, and chooses each process's next
 * action at random. See process.h. */
#include <stdio.h>

#include "process.h"

uint64_t acts_end, acts_pause;

void act_interrupt(struct process *process)
{
	tell("#%u is interrupted", TICKET(process->last));
	process->last->interrupted = true;
	host_wake(process->host);
}

/* Returns the outcome of a job. It draws no random number. */
static uint32_t outcome_of(const struct request *hold)
{
	static const uint32_t outcomes[] = {
		OUTCOME_NONE, OUTCOME_EXIT, OUTCOME_EXIT + 200, OUTCOME_SIGNAL + 15};

	return outcomes[TICKET(hold) % COUNT(outcomes)];
}

void act_release(struct process *process)
{
	act_release_with(process, outcome_of(process->hold));
}

void act_release_with(struct process *process, uint32_t outcome)
{
	const struct request *hold = process->hold;
	struct event *event;

	if (hold->orphan) {
		host_wake(process->host);
	} else if (KIND(hold) == EVENT_LEASE_TAKE) {
		act_on_lease(process, EVENT_LEASE_REMOVE)->proposal.event.outcome = outcome;
	} else if (ON_FILE(hold)) {
		event = &ask(process, EVENT_UNLOCK, NULL)->proposal.event;
		event->hold = hold->proposal.event.hold;
		event->locker = hold->proposal.event.locker;
		event->unlock = one_in(2) ? UNLOCK_CALL : UNLOCK_RELEASE;
		if (event->unlock == UNLOCK_RELEASE)
			event->request = NULL;
	} else {
		event = &ask(process, EVENT_CLOSE, NULL)->proposal.event;
		event->id = hold->answer.id;
		event->outcome = outcome;
		event->request = NULL;
	}
	process->hold = NULL;
}

struct request *act_renew(struct process *process)
{
	struct request *hold = process->hold;

	hold->due = NEVER;
	if (KIND(hold) == EVENT_LEASE_TAKE)
		return act_on_lease(process, EVENT_LEASE_RENEW);
	if (!hold->spec.names[1] && strchr("abs", hold->spec.names[0]) &&
		one_in(3)) /* at the other names it might mean an earlier lease */
		return ask(process, EVENT_RENEW_NAME, hold->spec.names);
	ask(process, EVENT_RENEW, NULL)->proposal.event.id = hold->answer.id;
	return process->last;
}

struct request *act_break(struct process *process, struct request *hold)
{
	struct request *request = ask(process, EVENT_BREAK, NULL);

	request->proposal.event.name = hold->spec.names;
	request->proposal.event.token = hold->answer.token;
	hold->broken = true;
	if (hold->label)
		hold->label->given_up = true;
	return request;
}

void act_at_once(const struct request *hold)
{
	struct process *process = hold->process;

	if (world.now >= acts_end || process->hold != hold || hold->orphan ||
		!process->last->done || !one_in(8))
		return;
	act_release(process);
	request_propose(process->last);
}

/* The opener of a hold ends, and its child keeps the descriptor. */
static void hold_prune(struct process *process)
{
	struct event *event = &ask(process, EVENT_PRUNE, NULL)->proposal.event;

	event->id = process->hold->answer.id;
	event->reason = REASON_KILLED;
	event->outcome = outcome_of(process->hold);
	event->request = NULL;
	process->hold->broken = true;
}

static void lock_any(struct process *process)
{
	static const char *const names[] = {"a@", "a@", "b@", "a@shared,", "b@shared,", "a+b@",
		"b+c@", "s@slots=2,", "p@slots=3,", "p@slots=3,take=2,"};
	static const char *const options[] = {"frozen=wait", "frozen=wait", "try", "timeout=300ms",
		"timeout=4s", "ttl=200ms", "ttl=2s"};
	const char *name = ANY(names);
	char spec[SPEC_MAX];

	snprintf(spec, sizeof(spec), "%s%s", name, ANY(options));
	ask(process, EVENT_ACQUIRE, spec);
}

static void break_any(struct process *process)
{
	processes_each(other)
		if (other->hold && one_in(3)) {
			act_break(process, other->hold);
			return;
		}
}

static void idle_act(struct process *process)
{
	const uint64_t choice = dice(50);

	if (choice < 16)
		lock_any(process);
	else if (choice < 27)
		act_on_file(process);
	else if (choice < 42)
		act_on_queues(process);
	else if (choice < 45)
		ask(process, EVENT_CATCH_UP, NULL);
	else if (choice < 47)
		break_any(process);
	else if (choice < 48)
		ask(process, EVENT_FREEZE, one_in(2) ? "b@ttl=100ms" : "c@ttl=1s");
	else if (choice < 49)
		ask(process, EVENT_UNFREEZE, "c");
	else
		ask_to_read(process);
}

static void holder_act(struct process *process)
{
	if (acts_label && !ON_FILE(process->hold) && one_in(4))
		act_reason(process, one_in(2) ? "one" : "two");
	else if (acts_trouble && !ON_FILE(process->hold) && one_in(4))
		act_outcome(process, OUTCOME_EXIT + (uint32_t)dice(2));
	else if (one_in(2))
		act_release(process);
	else if (ON_FILE(process->hold))
		act_append(process, process->hold->proposal.event.locker.file);
	else if (KIND(process->hold) == EVENT_ACQUIRE && one_in(10))
		hold_prune(process);
	else
		act_renew(process);
}

void act_rarely(void *what)
{
	struct process *process = what;

	if (world.now >= acts_end)
		return;
	if (process->hold && process->hold->lost)
		act_release(process);
	else if (!process->hold && (!process->last || process->last->done))
		ask(process, EVENT_ACQUIRE, one_in(2) ? "i" : "j");
	later(dice(SECOND), act_rarely, process);
}

void act_on(void *what)
{
	struct process *process = what;
	const struct request *last = process->last;

	if (world.now >= acts_end)
		return;
	if (process->hold && one_in(20)) {
		later(some_time(8 * SECOND), act_on, process);
		return;
	}
	if (last && !last->done) {
		if (one_in(30))
			act_interrupt(process);
	} else if (process->hold && process->hold->orphan) {
		if (one_in(4))
			act_release(process);
	} else if (process->hold) {
		holder_act(process);
	} else if (last && last->answer.err == ERR_INTERRUPTED && !ON_FILE(last) && one_in(2)) {
		act_again(process, last);
	} else if (acts_fair && !one_in(4)) {
		act_on_fair_names(process);
	} else if (acts_named && !one_in(4)) {
		act_on_pools(process);
	} else if (acts_watch && one_in(10)) {
		act_on_jobs(process);
	} else if (acts_label && one_in(8)) {
		act_on_freezes(process);
	} else {
		idle_act(process);
		if (acts_watch && process->last != last)
			act_as_job(process->last);
		if (acts_label && process->last != last)
			act_with_pass(process->last);
	}
	later(some_time(acts_pause), act_on, process);
}
