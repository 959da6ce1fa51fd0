/* Lets simulated processes declare and use pools with named slots, and take their slots out of service. See process.h. */
#include <stdio.h>

#include "core/state/node.h"
#include "judge.h"

bool acts_named;

struct request *act_declare(struct process *process, enum record_kind kind, const char *file)
{
	struct request *request = act_change(process, kind, "f");

	tell("#%u is about declared/%s", TICKET(request), file);
	request->change = (struct change){
		.mode = strcmp(file, RESTRICTED) == 0 ? 0644 : 0666, .at.folder = NODE_DECLARED};
	strcpy(request->change.at.name, file);
	return request;
}

static void slot_any(struct process *process)
{
	static const char *const names[] = {"w@", "w@", "w@", "w@take=2,", "w@take=2,", "w@take=3,",
		"w.1@", "w.1@", "w.2@", "w.3@", "w.4@", "w.1+w.3@", "w.2@take=2,", "z@", "z.1@",
		"w+z@", "w+z@take=2,", "w.1+z@", "w+y@", "w.2+y+z@", "y@"};
	static const char *const holds[] = {"frozen=wait", "frozen=wait,timeout=4s", "try",
		"timeout=300ms", "timeout=4s", "ttl=200ms", "ttl=2s"};
	static const char *const leases[] = {
		"ttl=1s", "ttl=2s,timeout=300ms", "ttl=500ms,timeout=4s,frozen=wait"};
	const char *name = ANY(names);
	const bool lease = one_in(4);
	char spec[SPEC_MAX];

	snprintf(spec, sizeof(spec), "%s%s", name, lease ? ANY(leases) : ANY(holds));
	if (lease)
		act_lease(process, spec);
	else
		ask(process, EVENT_ACQUIRE, spec);
}

void act_on_pools(struct process *process)
{
	static const char *const frozen[] = {"w.1", "w.1", "w.2", "w.3", "z.1", "z"};
	const char *missing = named_missing();
	const uint64_t choice = dice(20);

	if (missing && (!named_are_declared() || choice < 8)) {
		act_declare(process, RECORD_CREATE, missing);
	} else if (choice < 17) {
		slot_any(process);
		if (acts_watch)
			act_as_job(process->last);
	} else if (choice < 18) {
		act_declare(process, RECORD_REMOVE, one_in(2) ? "w.1" : "w.2");
	} else {
		const char *name = ANY(frozen);

		if (one_in(4))
			act_unfreeze(process, name);
		else
			act_freeze(process, name, 250U << dice(4));
	}
}

void act_slots_return(void)
{
	static struct process *admin;
	bool wanted = false;

	processes_each(process)
		wanted |= process->last && !process->last->done && named_is_refused(process->last);
	if (!wanted || !named_missing() || (admin && !admin->last->done))
		return;
	if (!admin)
		admin = process_create(&hosts[0]);
	act_declare(admin, RECORD_CREATE, named_missing());
}
