/* Lets simulated processes declare and use fair names, and cancel their waiters or put them first. See process.h. */
#include "judge.h"

#include "fs/cluster/machine/machine.h"

bool acts_fair;

struct request *act_steer(struct process *process, enum event_kind kind, struct request *waiter)
{
	const struct session *session =
		session_find(observer, waiter->fates[store.restores].session);
	struct request *request = ask(process, kind, NULL);

	request->target = waiter->process;
	request->target->steered |= 1U << (kind == EVENT_FIRST);
	request->proposal.event.name = waiter->spec.names;
	request->proposal.event.waiter = (struct waiter_name){
		waiter->process->who.process.pid, session ? session->number : UINT32_MAX};
	return request;
}

/* Returns one of the requests that wait for a fair name, or NULL. */
static struct request *waiter_any(void)
{
	struct request *found = NULL;
	uint64_t count = 0;

	processes_each(process)
		if (process->last && !process->last->done && is_fair(process->last) &&
			one_in(++count))
			found = process->last;
	return found;
}

void act_on_fair_names(struct process *process)
{
	static const char *const specs[] = {"k", "k@ttl=200ms", "k@timeout=2s", "k@try",
		"o@slots=3", "o@slots=3,ttl=1s", "o@slots=3,timeout=4s", "o@slots=3,take=2"};
	struct request *waiter = one_in(8) ? waiter_any() : NULL;

	if (fair_missing())
		act_declare(process, RECORD_CREATE, fair_missing());
	else if (waiter)
		act_steer(process, one_in(2) ? EVENT_FIRST : EVENT_CANCEL, waiter);
	else
		ask(process, EVENT_ACQUIRE, ANY(specs));
}
