/* See parking.h. */
#include "parking.h"

static struct parked *parked_at(const struct list *item)
{
	return container_of(item, struct parked, link);
}

void parking_init(struct daemon *daemon)
{
	list_init(&daemon->parking.waiters);
	timers_init(&daemon->parking.timers);
}

void parked_init(struct parked *parked, const struct parked_type *type, uint64_t since_ns)
{
	*parked = (struct parked){.type = type, .since_ns = since_ns};
	list_init(&parked->link);
	timer_init(&parked->timer);
}

void parked_add(struct daemon *daemon, struct parked *parked, uint64_t until_ns)
{
	struct list *head = &daemon->parking.waiters, *next = head;

	while (next->prev != head && parked_at(next->prev)->since_ns > parked->since_ns)
		next = next->prev;
	list_add_before(next, &parked->link);
	timer_set(&daemon->parking.timers, &parked->timer, until_ns);
	daemon->parking.due |= host_standing(&daemon->host).joining;
}

static void parked_remove(struct daemon *daemon, struct parked *parked)
{
	list_remove(&parked->link);
	timer_set(&daemon->parking.timers, &parked->timer, NEVER);
}

void parked_end(struct daemon *daemon, struct parked *parked, enum err err)
{
	parked_remove(daemon, parked);
	parked->type->end(daemon, parked, err);
}

uint64_t parking_deadline(const struct daemon *daemon)
{
	return timers_next(&daemon->parking.timers);
}

/* Returns a number that grows when a hold or a freeze begins or ends, and with each change in declared/. It is never 0. */
static uint64_t turns_of(const struct engine *engine)
{
	const struct counters *counters = engine_counters(engine);
	const struct totals totals = engine_totals(engine);
	const uint64_t holds = 2 * counters->grants - totals.holders,
		       freezes = 2 * counters->freezes - totals.freezes;

	return (holds + freezes + engine_redeclared(engine)) * 2 + 1;
}

void parking_watch(struct daemon *daemon)
{
	if (!daemon->parking.turns)
		daemon->parking.turns = turns_of(daemon->host.engine);
}

/* Fails the parked waiters that have timed out. Returns true if the remaining ones must be checked again. */
static bool parking_is_due(struct daemon *daemon)
{
	const uint64_t turns = daemon->parking.turns;
	struct timer *timer;

	while ((timer = timers_due(&daemon->parking.timers, clock_mono())))
		parked_end(daemon, container_of(timer, struct parked, timer), ERR_TIMEOUT);
	return daemon->parking.due || daemon->stopping ||
		(turns && turns != turns_of(daemon->host.engine));
}

void parking_resume(struct daemon *daemon)
{
	if (list_empty(&daemon->parking.waiters) || !parking_is_due(daemon))
		return;
	const struct standing standing = host_standing(&daemon->host);
	const uint64_t unique = daemon->host.call.unique;
	const uint32_t relies = daemon->host.call.relies;

	if (standing.joining && !daemon->stopping)
		return;
	daemon->parking.due = false;
	daemon->parking.turns = 0;
	list_each(item, following, &daemon->parking.waiters) {
		struct parked *parked = parked_at(item);

		if (daemon->stopping) {
			parked_end(daemon, parked, ERR_STOPPING);
		} else if (!parked->type->is_blocked(daemon, parked)) {
			parked_remove(daemon, parked);
			parked->type->ask(daemon, parked, standing.session);
		}
	}
	daemon->host.call.unique = unique;
	daemon->host.call.relies = relies;
}

size_t parked_count(const struct daemon *daemon, uint64_t file)
{
	size_t count = 0;

	list_each(item, following, &daemon->parking.waiters)
		count += parked_at(item)->type->wants(parked_at(item), file);
	return count;
}
