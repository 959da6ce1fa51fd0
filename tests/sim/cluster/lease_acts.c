/* Lets simulated processes use leases, cooldowns and the option `latest`. See process.h. */
#include <stdio.h>
#include <stdlib.h>

#include "process.h"

static struct request *ask_as(
	struct process *process, enum event_kind kind, const char *spec, struct label *label)
{
	struct request *request = ask(process, kind, spec);
	struct actor *who = &request->proposal.event.who;

	who->uid = CREW;
	who->privileged = false;
	if ((request->label = label))
		who->owner = label->text;
	return request;
}

struct request *act_lease(struct process *process, const char *spec)
{
	static unsigned labels;
	struct label *label = calloc(1, sizeof(*label));

	snprintf(label->text, sizeof(label->text), "job%u", ++labels);
	return ask_as(process, EVENT_LEASE_TAKE, spec, label);
}

struct request *act_again(struct process *process, const struct request *earlier)
{
	struct request *request = ask(process, KIND(earlier), NULL);
	struct actor *who = &request->proposal.event.who;

	request->spec = earlier->spec;
	request->label = earlier->label;
	who->uid = earlier->proposal.event.who.uid;
	who->owner = earlier->proposal.event.who.owner;
	return request;
}

struct request *act_reenter(struct process *process, const struct request *lease)
{
	struct request *request = act_again(process, lease);

	request->spec.reenter = true;
	request->spec.latest = false;
	return request;
}

struct request *act_on_lease(struct process *process, enum event_kind kind)
{
	const struct request *lease = process->hold;

	lease->label->given_up |= kind == EVENT_LEASE_REMOVE;
	return ask_as(process, kind, lease->spec.names, lease->label);
}

struct request *act_clear(struct process *process, struct request *grant)
{
	struct request *request = ask(process, EVENT_COOLDOWN_BREAK, grant->spec.names);

	request->proposal.event.token = grant->answer.token;
	grant->cleared = true;
	return request;
}

static void lease_any(struct process *process)
{
	static const char *const names[] = {"l@", "l@", "c@", "c+l@", "l@shared,", "t@slots=2,",
		"t+u@slots=2,", "p+q@slots=3,take=2,"};
	static const char *const options[] = {"ttl=1s", "ttl=3s", "ttl=2s,timeout=300ms",
		"ttl=500ms,timeout=4s", "ttl=3s,timeout=4s", "ttl=2s,timeout=none,frozen=wait"};
	const char *name = ANY(names);
	char spec[SPEC_MAX];

	snprintf(spec, sizeof(spec), "%s%s", name, ANY(options));
	act_lease(process, spec);
}

static void words_any(struct process *process)
{
	static const char *const leases[] = {"e@every=1s,ttl=1s", "e@every=2s,ttl=500ms,timeout=4s",
		"e@every=4s,retry=500ms,ttl=200ms,timeout=2s", "d@latest,ttl=2s,timeout=4s",
		"d@latest,ttl=1s,timeout=none"};
	static const char *const holds[] = {"e@every=1s,try", "e@every=2s,timeout=4s",
		"d+e@every=700ms", "e@every=5s,retry=300ms,timeout=4s", "e@every=3s,retry=1s,try",
		"e@timeout=4s", "d@latest", "d@latest,timeout=4s", "t@slots=2",
		"p@slots=3,take=3,timeout=4s"};

	if (one_in(3))
		act_lease(process, ANY(leases));
	else
		ask_as(process, EVENT_ACQUIRE, ANY(holds), NULL);
}

/* Joins the label of another process, or clears the cooldown of its grant. */
static void follow_any(struct process *process)
{
	processes_each(other) {
		struct request *last = other->last;

		if (!last || one_in(2))
			continue;
		if (last->spec.every_ms && !last->spec.reenter && last->answer.err == OK &&
			one_in(2))
			act_clear(process, last);
		else if (KIND(last) == EVENT_LEASE_TAKE)
			act_reenter(process, last);
		else
			continue;
		return;
	}
}

void act_on_queues(struct process *process)
{
	const uint64_t choice = dice(10);

	if (choice < 5)
		lease_any(process);
	else if (choice < 8)
		words_any(process);
	else
		follow_any(process);
}
