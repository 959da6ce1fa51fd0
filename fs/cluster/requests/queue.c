/* From a request to its place in a batch. See ticket.h. */
#include <stdlib.h>

#include "core/rules/deadlock.h"
#include "core/rules/file_lock.h"
#include "fs/cluster/requests/ticket.h"

/* A batch is capped, so that one host does not keep the others waiting. One write of 1 MiB still fits into etcd's 1.5. */
#define BATCH_PROPOSALS 512
#define BATCH_BYTES (256 << 10)
#define LENGTH_BYTES 4 /* at most, before each proposal */

/* A release that nobody waits for may share the commit of the next request. */
#define LAZY_NS 300000
/* The log gets so long to report a timeout, and a reader to see its own changes. */
#define LATE_MS 250
/* The same for an interrupted request that may not have to wait at all. */
#define INTERRUPT_NS (50 * MS)

static int ticket_compare(const void *number, const struct tree_node *node)
{
	uint64_t a = *(const uint64_t *)number,
		 b = container_of(node, const struct ticket, by_number)->number;

	return a < b ? -1 : a > b;
}

void tickets_init(struct cluster *cluster)
{
	tree_init(&cluster->tickets.by_number, ticket_compare);
	list_init(&cluster->tickets.queue);
	list_init(&cluster->tickets.decided);
	timers_init(&cluster->tickets.timers);
}

void tickets_finish(struct cluster *cluster)
{
	struct ticket *ticket;

	tickets_each(ticket, cluster)
		ticket_destroy(cluster, ticket);
	list_each(item, following, &cluster->tickets.queue)
		ticket_destroy(cluster, container_of(item, struct ticket, line));
	array_finish(&cluster->tickets.handles);
	text_finish(&cluster->tickets.scratch);
}

struct ticket *ticket_after(const struct cluster *cluster, uint64_t number)
{
	const uint64_t from = number + 1;
	struct tree_node *node = tree_from(&cluster->tickets.by_number, &from);

	return node ? container_of(node, struct ticket, by_number) : NULL;
}

struct ticket *ticket_find(const struct cluster *cluster, uint64_t number)
{
	struct tree_node *node = tree_find(&cluster->tickets.by_number, &number);

	return node ? container_of(node, struct ticket, by_number) : NULL;
}

struct ticket *ticket_of_hold(const struct cluster *cluster, uint64_t id)
{
	struct ticket *ticket = ticket_find(cluster, claim_number(id));

	return ticket && ticket->state >= TICKET_HOLDING && ticket->claim == id ? ticket : NULL;
}

void ticket_set_state(struct cluster *cluster, struct ticket *ticket, enum ticket_state state)
{
	if (ticket->queues)
		cluster->tickets.waiting +=
			(unsigned)((state == TICKET_SENT) - (ticket->state == TICKET_SENT));
	list_remove(&ticket->line);
	if (state == TICKET_QUEUED)
		list_add_before(&cluster->tickets.queue, &ticket->line);
	if (state == TICKET_DECIDED)
		list_add_before(&cluster->tickets.decided, &ticket->line);
	if (state >= TICKET_HOLDING)
		timer_set(&cluster->tickets.timers, &ticket->timer, NEVER);
	ticket->state = state;
}

struct ticket *ticket_create(struct cluster *cluster, const struct proposal *proposal)
{
	struct text *bytes = &cluster->tickets.scratch;
	const struct event *event = &proposal->event;
	struct ticket *ticket;

	bytes->len = 0;
	bytes->failed = false;
	proposal_write(proposal, bytes);
	if (bytes->failed || !(ticket = malloc(sizeof(*ticket) + bytes->len)))
		return NULL;
	*ticket = (struct ticket){.kind = event->kind,
		.on_file = hold_is_on_file(event->hold),
		.queues = event_queues(event),
		.latest = event_is_claim(event) && event->spec->latest,
		.rules = event_rules(event),
		.resent = proposal->resent,
		.number = proposal->ticket,
		.claim = event->id,
		.request = event->request,
		.len = bytes->len};
	memcpy(ticket->bytes, bytes->data, bytes->len);
	timer_init(&ticket->timer);
	list_add_before(&cluster->tickets.queue, &ticket->line);
	if (ticket->request)
		tree_insert(&cluster->tickets.by_number, &ticket->number, &ticket->by_number);
	else
		cluster->tickets.silent++;
	return ticket;
}

void ticket_silence(struct cluster *cluster, struct ticket *ticket)
{
	if (!ticket->request)
		return;
	tree_remove(&cluster->tickets.by_number, &ticket->by_number);
	timer_set(&cluster->tickets.timers, &ticket->timer, NEVER);
	ticket->request = NULL;
	cluster->tickets.silent++;
}

void ticket_destroy(struct cluster *cluster, struct ticket *ticket)
{
	struct ticket *hold =
		ticket->kind == EVENT_RENEW ? ticket_of_hold(cluster, ticket->claim) : NULL;

	if (hold && hold->renewals)
		hold->renewals--;
	ticket_set_state(cluster, ticket, TICKET_LOST);
	ticket_silence(cluster, ticket);
	cluster->tickets.silent--;
	free(ticket);
}

/* Such a proposal ends a claim. Without memory for it the whole session has to end, or that claim would stay for ever. */
void tickets_push(struct cluster *cluster, const struct event *event)
{
	struct ticket *ticket = ticket_create(cluster, &(struct proposal){.event = *event});

	if (!ticket) {
		cluster->tickets.starved = true;
		return;
	}
	list_remove(&ticket->line);
	list_add_before(cluster->tickets.queue.next, &ticket->line);
	cluster->tickets.due_ns = 0;
}

size_t tickets_size(const struct cluster *cluster)
{
	size_t size = 0, count = 0;

	list_each(item, following, &cluster->tickets.queue) {
		const size_t len = LENGTH_BYTES + container_of(item, struct ticket, line)->len;

		if (count == BATCH_PROPOSALS || (count > 0 && size + len > BATCH_BYTES))
			break;
		size += len;
		count++;
	}
	return size;
}

void tickets_take(struct cluster *cluster, size_t size, struct text *proposals)
{
	while (size > 0) {
		struct ticket *ticket =
			container_of(cluster->tickets.queue.next, struct ticket, line);

		size -= LENGTH_BYTES + ticket->len;
		pack_bytes(&(struct pack){.out = proposals},
			&(struct bytes){ticket->bytes, ticket->len});
		cluster->flight.silent |= !ticket->request;
		if (ticket->request)
			ticket_set_state(cluster, ticket, TICKET_SENT);
		else
			ticket_destroy(cluster, ticket);
	}
}

/* Sets how long a request waits for the log, and its answer after that. The kernel blocks a folder during a change, so waits
 * in vain would add up. A renewal keeps its hold while it waits, and a request of the previous server may have an outcome. */
static void patience_set(struct cluster *cluster, struct ticket *ticket, const struct event *event)
{
	uint64_t ms = event->kind == EVENT_TICK ? LATE_MS : CLUSTER_PATIENCE_MS;

	if (commit_is_stuck(cluster) && !ticket->resent && event->kind != EVENT_RENEW &&
		event->kind != EVENT_RENEW_NAME)
		ms = 0;
	ticket->late = ERR_LOG;
	if (event_is_claim(event) && event->spec->timeout_ms > 0) {
		ms = event->spec->timeout_ms == TIME_NONE ? TIME_NONE
							  : event->spec->timeout_ms + LATE_MS;
		ticket->late = ERR_TIMEOUT;
	}
	timer_set(
		&cluster->tickets.timers, &ticket->timer, deadline_after(cluster->now.boot_ns, ms));
}

/* The next cluster_run() answers a waiter. A killed process must not hang while etcd is away. Other requests
 * cannot be withdrawn, and a process would repeat them after EINTR. */
static void interrupt_note(struct cluster *cluster, uint64_t number)
{
	struct ticket *ticket = ticket_find(cluster, number);
	const bool waits =
		engine_waits(cluster->machine->engine, claim_id(cluster->own.number, number));
	const uint64_t due_ns = cluster->now.boot_ns + (waits ? 0 : INTERRUPT_NS);

	if (!ticket || !ticket->queues || ticket->state >= TICKET_HOLDING ||
		ticket->timer.deadline_ns < due_ns)
		return;
	ticket->late = ERR_INTERRUPTED;
	timer_set(&cluster->tickets.timers, &ticket->timer, due_ns);
}

static bool is_lazy(const struct cluster *cluster, const struct event *event)
{
	const struct engine *engine = cluster->machine->engine;

	if (event->kind == EVENT_UNLOCK)
		return !event->request && !file_contended(engine, event->locker.file);
	return event->kind == EVENT_CLOSE && !engine_waited_for(engine, event->id);
}

/* Returns true if a proposal makes the files larger. */
static bool takes_room(const struct proposal *proposal)
{
	return proposal->data.len > 0 || (proposal->edit == EDIT_TRUNCATE && proposal->offset > 0);
}

/* Returns true if the previous server may have committed a request that must not happen twice. */
static bool is_in_doubt(const struct proposal *proposal)
{
	const struct event *event = &proposal->event;

	return proposal->resent && event->request &&
		(!event_queues(event) || event->spec->latest) && event->kind != EVENT_UNLOCK &&
		event->kind != EVENT_CATCH_UP;
}

/* Returns the error for a proposal that this host refuses by itself, or OK. */
static enum err proposal_check(const struct cluster *cluster, const struct proposal *proposal)
{
	const enum event_kind kind = proposal->event.kind;

	if (kind == EVENT_RENEW && ticket_of_hold(cluster, proposal->event.id) &&
		!cluster_holds(cluster, proposal->event.id))
		return ERR_LOST;
	if (kind == EVENT_WRITE && proposal->relies && proposal->relies != cluster_session(cluster))
		return ERR_FENCED;
	if (cluster->leaving && (kind == EVENT_ACQUIRE || kind == EVENT_LEASE_TAKE))
		return ERR_STOPPING;
	/* The outcomes of a lost session are gone, and its requests must not happen twice. */
	if (cluster->own.phase == PHASE_ENDED ||
		(is_in_doubt(proposal) && cluster->own.phase != PHASE_FENCING))
		return ERR_LOG;
	return takes_room(proposal) && !proposal->resent && quota_is_tight(cluster) ? ERR_FULL : OK;
}

static enum err proposal_queue(
	struct cluster *cluster, const struct proposal *proposal, struct ticket *hold)
{
	const struct event *event = &proposal->event;
	const bool first = list_empty(&cluster->tickets.queue);
	struct ticket *ticket = ticket_create(cluster, proposal);

	if (!ticket)
		return ERR_NO_MEMORY;
	ticket->relies = hold ||
		(proposal->relies && proposal->relies == cluster->membership->ordinal &&
			cluster->membership->deadline_ns);
	if (ticket->request)
		patience_set(cluster, ticket, event);
	if (hold && event->kind == EVENT_RENEW)
		hold->renewals++;
	if (!is_lazy(cluster, event))
		cluster->tickets.due_ns = 0;
	else if (first)
		cluster->tickets.due_ns = cluster->now.boot_ns + LAZY_NS;
	return OK;
}

enum err cluster_propose(struct cluster *cluster, const struct proposal *proposal)
{
	const struct event *event = &proposal->event;
	struct ticket *hold = ticket_of_hold(cluster, event->id);
	enum err err;

	clocks_read(cluster);
	if (event->kind == EVENT_INTERRUPT) {
		interrupt_note(cluster, claim_number(event->id));
		return OK;
	}
	if (event->kind == EVENT_SUSPECT && rules_of(cluster->machine)->quiet_waiters &&
		suspect_is_harmless(cluster->machine->engine, event))
		return OK;
	if ((err = proposal_check(cluster, proposal)) == OK)
		err = event->kind == EVENT_CATCH_UP && !event->commits
			? catch_up_add(cluster, event->request)
			: proposal_queue(cluster, proposal, hold);
	if (hold && err != ERR_NO_MEMORY && event->kind == EVENT_CLOSE)
		ticket_destroy(cluster, hold);
	else if (hold && err != ERR_NO_MEMORY && event->kind == EVENT_PRUNE)
		ticket_lose(cluster, hold);
	return err != OK && err != ERR_LOST && is_in_doubt(proposal) ? ERR_LOG : err;
}
