/* Checks the cluster at the end of a run, when all faults have ended and all processes have released their locks. See
 * judge.h. */
#include "core/state/node.h"
#include "fs/cluster/machine/machine.h"
#include "judge.h"

const char *judge_unrest(void)
{
	int sessions = 0;

	hosts_each(host) {
		if (host->leaves || !host_is(host, CLUSTER_SERVING))
			return "a host does not serve";
		if (!list_empty(&host->requests))
			return "a request has no answer";
		if (cluster_lags(host->cluster) || host->membership.count != observer->count)
			return "a host lags";
		if (strcmp(host->config.logged.h, observer->chain.head.h) != 0)
			return "an audit log is not complete";
	}
	const struct totals totals = engine_totals(observer->engine);

	if (totals.holders || totals.waiters || totals.freezes)
		return "a hold, a wait or a freeze is left";
	for (const struct node *node = NULL;
		(node = node_after(observer->engine, node ? node->number : 0));)
		if (node_is_nameless(node))
			return "a file without a name is left";
	sessions_each(session, observer)
		sessions++;
	return sessions == HOSTS ? NULL : "the session of a dead mount is left";
}

void state_write(const struct engine *engine, struct text *text)
{
	engine_save(engine, text);
	for (const struct node *node = NULL; (node = node_after(engine, node ? node->number : 0));)
		if (node->size)
			text_add(text, node->contents, node->size);
}

/* Returns how often a file has a ticket. */
static unsigned appends_count(const struct node *file, uint64_t ticket)
{
	unsigned count = 0;

	for (size_t at = 0; at + sizeof(ticket) <= file->size; at += sizeof(ticket))
		count += memcmp(file->contents + at, &ticket, sizeof(ticket)) == 0;
	return count;
}

/* Returns true if a lease got a signal while its answer waited for a dying job, and the log has taken the grant back. If the
 * session ends first, a confirmed lease stays, as the limits of requests in fs/cluster/README.md say. */
static bool is_undone(const struct request *request)
{
	const struct fate *fate = &request->fates[store.restores];

	return request->answer.err == ERR_INTERRUPTED && fate->follows_break &&
		(fate->withdrawn || !session_find(observer, fate->session));
}

/* A request that fails has no effect, unless its error leaves that open. */
static void effect_check(const struct request *request)
{
	const enum err err = request->answer.err;
	const bool happened = request->fates[store.restores].ok && !is_undone(request);
	const struct node *file = node_find(observer->engine, request->change.node);

	must(!happened || store.restores || err == OK || err == ERR_LOG || err == ERR_STOPPING,
		"#%u failed with error %d, but has happened", TICKET(request), err);
	if (file && request->proposal.edit == EDIT_APPEND)
		must(appends_count(file, TICKET(request)) == happened,
			"the file does not match #%u", TICKET(request));
}

/* Once a later holder has written to a file, no earlier one does, unless both share the lock. */
static void fence_check(const struct node *file)
{
	const struct request *last = NULL;

	for (uint64_t at = 0, ticket; at + sizeof(ticket) <= file->size; at += sizeof(ticket)) {
		memcpy(&ticket, file->contents + at, sizeof(ticket));
		const struct request *write = request_find(ticket),
				     *hold = write ? write->under : NULL;

		if (!hold)
			continue;
		must(!last || last->answer.token <= hold->answer.token ||
				(last->spec.mode == MODE_SHARED && hold->spec.mode == MODE_SHARED),
			"#%u writes under a lock that #%u has had since", TICKET(write),
			TICKET(last));
		last = hold;
	}
}

void judge_rest(void)
{
	const struct node *file = node_at(observer->engine, "files/f");
	const struct request *request;
	struct text right = {0}, text = {0};

	state_write(observer->engine, &right);
	must(memmem(right.data, right.len, "\"holds\":[]", 10), "a lost hold is left");
	hosts_each(host) {
		state_write(cluster_engine(host->cluster), &text);
		must(text.len == right.len && memcmp(text.data, right.data, text.len) == 0,
			"%s has\n%.*s\ninstead of\n%.*s", NAME(host), (int)text.len, text.data,
			(int)right.len, right.data);
		must(store.restores || !host_said(host, "restored"), "%s imagines a restore",
			NAME(host));
		must(store.restores || host->cloned || !host_said(host, "has a new id"),
			"%s imagines a twin", NAME(host));
		cluster_view(host->cluster, &text);
		must(memmem(text.data, text.len, "\"state\":\"serving\"", 17),
			"%s shows another state", NAME(host));
		text_finish(&text);
	}
	for (uint64_t ticket = 1; (request = request_find(ticket)); ticket++)
		if (KIND(request) == EVENT_CHANGE || KIND(request) == EVENT_WRITE ||
			(KIND(request) == EVENT_LEASE_TAKE && !QUEUES(request)))
			effect_check(request);
	jobs_judge_rest();
	if (file)
		fence_check(file);
	text_finish(&right);
}
