/* Brings this host's pending requests and holds into line with the cluster's state: after a load of the state, after a
 * restart of the server, and after the loss of the session. See state.h. */
#include <stdlib.h>

#include "core/rules/hosts.h"
#include "fs/cluster/requests/state.h"

bool cluster_adopt(struct cluster *cluster, uint64_t id, uint32_t session, void *request)
{
	const struct proposal proposal = {
		.event = {.kind = EVENT_TICK, .id = id, .request = request},
		.ticket = claim_number(id)};
	struct ticket *ticket = ticket_create(cluster, &proposal);

	if (ticket)
		ticket_set_state(cluster, ticket,
			session && session == cluster_session(cluster) ? TICKET_HOLDING
								       : TICKET_LOST);
	return ticket != NULL;
}

bool cluster_adopt_file(struct cluster *cluster, uint64_t handle, uint32_t session)
{
	if (session == cluster->membership->ordinal)
		array_add(&cluster->requests->handles, handle);
	return !cluster->requests->handles.failed;
}

static void outcomes_give(struct cluster *cluster)
{
	array_each(outcome, &own_session(cluster)->outcomes)
		tickets_decide(cluster, outcome);
}

/* The new engine watches no hold, so all processes have to poll again. */
void tickets_catch_up(struct cluster *cluster)
{
	struct ticket *ticket;

	if (cluster->own.phase == PHASE_JOIN_SYNC || cluster->own.phase == PHASE_SERVING)
		outcomes_give(cluster);
	tickets_each(ticket, cluster)
		if (ticket->state == TICKET_HOLDING)
			cluster->ops.notice(cluster->ops.context, ticket->request);
}

static int handle_compare(const void *a, const void *b)
{
	return (*(const uint64_t *)a > *(const uint64_t *)b) -
		(*(const uint64_t *)a < *(const uint64_t *)b);
}

/* Ends a claim that no process has. The previous server answered its close or its interrupt, but did not commit it. */
static void claim_reconcile(struct cluster *cluster, uint64_t id, uint64_t handle)
{
	const struct handles *handles = &cluster->requests->handles;
	const struct engine *engine = cluster->machine->engine;
	struct ticket *ticket = ticket_find(cluster, claim_number(id));

	if (ticket)
		ticket->race.step = RACE_NONE;
	if (ticket && ticket->state == TICKET_QUEUED)
		ticket_set_state(cluster, ticket, TICKET_SENT);
	else if (ticket && ticket->state == TICKET_LOST)
		tickets_push(cluster, &(struct event){.kind = EVENT_YIELD, .id = id});
	else if (!ticket && engine_waits(engine, id))
		tickets_push(cluster, &(struct event){.kind = EVENT_WITHDRAW, .id = id});
	else if (!ticket &&
		!(handles->count &&
			bsearch(&handle, handles->at, handles->count, sizeof(handle),
				handle_compare)))
		tickets_push(cluster, &(struct event){.kind = EVENT_CLOSE, .id = id});
}

/* claim_reconcile() also ends the holds whose own close is queued already. A close with an outcome has to come first.
 * Rule "job-outcome". */
static void reports_advance(struct cluster *cluster)
{
	struct list *queue = &cluster->requests->queue;

	list_each(item, following, queue) {
		const struct ticket *ticket = container_of(item, struct ticket, line);

		if (!ticket->reports || ticket->request)
			continue;
		list_remove(item);
		list_add_before(queue->next, item);
	}
}

/* Withdraws the leases that the previous server has not confirmed, and whose requests have failed meanwhile.
 * Rule "withdrawal". */
static void leases_reconcile(struct cluster *cluster, uint64_t inherited)
{
	const struct engine *engine = cluster->machine->engine;
	struct record hold;

	array_each(outcome, &own_session(cluster)->outcomes) {
		const uint64_t id = claim_id(cluster->own.number, outcome->ticket);

		if (outcome->count > inherited && !ticket_find(cluster, outcome->ticket) &&
			engine_hold(engine, id, &hold) && hold.hold == HOLD_LEASE)
			tickets_push(cluster, &(struct event){.kind = EVENT_WITHDRAW, .id = id});
	}
}

/* Gives an adopted hold the rest of its TTL, or all of it if a loading server may have renewed it. Rule "load-renewal". */
static void hold_reconcile(struct cluster *cluster, struct ticket *ticket)
{
	const uint64_t time_ns = cluster_time(cluster).mono_ns;
	struct record hold;

	if (!engine_hold(cluster->machine->engine, ticket->claim, &hold)) {
		ticket_lose(cluster, ticket);
		return;
	}
	if (hold.until_ns == NEVER)
		return;
	if (cluster->membership->renewed) {
		hold.until_ns = deadline_after(time_ns, hold.ttl_ms);
		ticket->renewals++;
		tickets_push(cluster,
			&(struct event){
				.kind = EVENT_RENEW, .id = ticket->claim, .ttl_ms = TIME_NONE});
	}
	timer_set(&cluster->requests->timers, &ticket->timer,
		cluster->now.boot_ns + (hold.until_ns > time_ns ? hold.until_ns - time_ns : 0));
}

/* Rule "restart". */
void tickets_reconcile(struct cluster *cluster, uint64_t inherited)
{
	struct handles *handles = &cluster->requests->handles;
	uint64_t id = claim_id(cluster->own.number, 0), handle;
	struct ticket *ticket;

	if (handles->count)
		qsort(handles->at, handles->count, sizeof(handle), handle_compare);
	while ((id = host_claim_after(cluster->machine->engine, id, &handle)))
		claim_reconcile(cluster, id, handle);
	reports_advance(cluster);
	array_finish(handles);
	if (rules_of(cluster->machine)->withdrawals)
		leases_reconcile(cluster, inherited);
	tickets_each(ticket, cluster) {
		ticket->resent = false;
		if (ticket->state == TICKET_HOLDING)
			hold_reconcile(cluster, ticket);
	}
	outcomes_give(cluster);
}

/* A waiter with `latest` does not queue again, since it would replace a request that came after it.
 * Rules "fence" and "latest". */
static void ticket_outlive(struct cluster *cluster, struct ticket *ticket)
{
	if (ticket->state >= TICKET_HOLDING)
		ticket_lose(cluster, ticket);
	else if (event_needs_hold(ticket->kind) && ticket->relies)
		ticket_abort(cluster, ticket, ERR_LOST);
	else if (ticket->relies)
		ticket_abort(cluster, ticket,
			ticket->state == TICKET_QUEUED && !ticket->resent ? ERR_FENCED : ERR_LOG);
	else if (ticket->latest)
		ticket_abort(cluster, ticket, ERR_LOG);
	else if (ticket->queues || (ticket->state == TICKET_QUEUED && !ticket->resent))
		ticket_set_state(cluster, ticket, TICKET_QUEUED); /* in order of arrival */
	else
		ticket_abort(cluster, ticket, ticket->late);
}

/* Queued proposals about claims are dropped: after a restore another session may get the same number. */
void tickets_lose(struct cluster *cluster)
{
	struct ticket *ticket;

	tickets_each(ticket, cluster)
		ticket_outlive(cluster, ticket);
	list_each(item, following, &cluster->requests->queue) {
		ticket = container_of(item, struct ticket, line);
		if (!ticket->request && (ticket->claim || ticket->kind == EVENT_UNLOCK))
			ticket_destroy(cluster, ticket);
	}
	cluster->requests->batch_delay.due_ns = 0;
}
