/* Lets simulated processes set and lift freezes, bypass them with the option `ignore`, and give a reason for a hold. A
 * freeze may have a freeze label or cover a name prefix. See process.h. */
#include <stdio.h>

#include "process.h"

bool acts_label;

static struct request *ask_for_key(struct process *process, enum event_kind kind, const char *key)
{
	struct request *request = ask(process, kind, NULL);

	tell("#%u is about freezes/%s", TICKET(request), key);
	strcpy(request->spec.names, key);
	return request;
}

struct request *act_freeze(struct process *process, const char *key, uint64_t ttl_ms)
{
	struct request *request = ask_for_key(process, EVENT_FREEZE, key);

	request->proposal.event.ttl_ms = request->spec.ttl_ms = ttl_ms;
	return request;
}

struct request *act_unfreeze(struct process *process, const char *key)
{
	return ask_for_key(process, EVENT_UNFREEZE, key);
}

struct request *act_reason(struct process *process, const char *text)
{
	struct request *request = ask(process, EVENT_REASON, NULL);

	request->proposal.event.id = process->hold->answer.id;
	request->proposal.event.why = text;
	return request;
}

void act_on_freezes(struct process *process)
{
	static const char *const names[] = {
		"a", "b", "b", "c", "e", "l", "p", "q", "a*", "b*", "ab*", "e*", "t*", "*", "@all"};
	static const char *const labels[] = {"", "@label=x", "@label=x", "@label=x", "@label=y"};
	const char *name = ANY(names);
	char key[SPEC_MAX];

	snprintf(key, sizeof(key), "%s%s", name, ANY(labels));
	struct request *request =
		one_in(4) ? act_unfreeze(process, key) : act_freeze(process, key, 500U << dice(4));

	if (one_in(4)) /* so that a pass without privileges opens it */
		request->proposal.event.who.uid = CREW;
}

void act_with_pass(struct request *request)
{
	struct spec *spec = &request->spec;

	if (!IS_CLAIM(request) || ON_FILE(request))
		return;
	if (one_in(2))
		strcpy(spec->ignore, one_in(4) ? "y" : "x");
	if (QUEUES(request) && spec->timeout_ms > 0 && one_in(2))
		spec->frozen_wait = true;
	tell("#%u passes '%s'%s", TICKET(request), spec->ignore,
		spec->frozen_wait ? ", and waits for a thaw" : "");
}
