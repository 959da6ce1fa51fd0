/* See parking.h. */
#include "parking.h"

static struct parked *parked_at(const struct list *item)
{
	return container_of(item, struct parked, link);
}

void parking_init(struct daemon *daemon)
{
	list_init(&daemon->parking.waiters);
}

void parked_init(struct parked *parked, const struct parked_type *type, uint64_t since_ns)
{
	*parked = (struct parked){.type = type, .since_ns = since_ns};
	list_init(&parked->link);
}

void parked_add(struct daemon *daemon, struct parked *parked)
{
	struct list *head = &daemon->parking.waiters, *next = head;

	while (next->prev != head && parked_at(next->prev)->since_ns > parked->since_ns)
		next = next->prev;
	list_add_before(next, &parked->link);
	daemon->parking.due |= host_standing(&daemon->host).joining;
}

void parked_end(struct daemon *daemon, struct parked *parked, enum err err)
{
	list_remove(&parked->link);
	parked->type->end(daemon, parked, err);
}

void parking_resume(struct daemon *daemon)
{
	if (list_empty(&daemon->parking.waiters) || (!daemon->parking.due && !daemon->stopping))
		return;
	const struct standing standing = host_standing(&daemon->host);
	const uint64_t unique = daemon->host.call.unique;

	if (standing.joining && !daemon->stopping)
		return;
	daemon->parking.due = false;
	list_each(item, following, &daemon->parking.waiters) {
		struct parked *parked = parked_at(item);

		if (daemon->stopping) {
			parked_end(daemon, parked, ERR_STOPPING);
		} else if (!parked->type->is_blocked(daemon, parked)) {
			list_remove(item);
			parked->type->ask(daemon, parked, standing.session);
		}
	}
	daemon->host.call.unique = unique;
}

size_t parked_count(const struct daemon *daemon, uint64_t file)
{
	size_t count = 0;

	list_each(item, following, &daemon->parking.waiters)
		count += parked_at(item)->type->wants(parked_at(item), file);
	return count;
}
