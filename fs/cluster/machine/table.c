/* Looks up sessions in the table machine::sessions, through an index. See machine.h.
 *
 * The index is rebuilt from the table, so checkpoints do not save it. Each link in it is a position in the table plus
 * 1, and 0 ends a list. */
#include "machine.h"

#define SPREAD 0x9e3779b97f4a7c15 /* any large odd number */

static struct session *linked(const struct machine *machine, uint32_t link)
{
	return link ? &machine->sessions.at[link - 1] : NULL;
}

static uint32_t link_to(const struct machine *machine, const struct session *session)
{
	return session ? (uint32_t)(session - linked(machine, 1)) + 1 : 0;
}

static size_t bucket_of(uint64_t key)
{
	return (key * SPREAD >> 32) % BUCKETS;
}

static uint64_t key_of(const struct session *session, enum session_index by)
{
	return by == BY_NUMBER   ? session->number
		: by == BY_MOUNT ? session->id.mount
				 : session->card.id;
}

void table_link(struct machine *machine, struct session *session)
{
	struct table_index *index = &machine->index;
	struct session *last = linked(machine, index->last_live);
	const uint32_t link = link_to(machine, session);

	for (enum session_index by = 0; by < SESSION_INDEXES; by++) {
		uint32_t *newest = &index->newest[by][bucket_of(key_of(session, by))];

		session->older[by] = *newest;
		*newest = link;
	}
	session->next_live = 0;
	if (!session->ended)
		index->last_live = *(last ? &last->next_live : &index->first_live) = link;
}

/* Leaves session->next_live as it is, so that a sessions_each() loop can end its current session and continue. */
void table_unlink(struct machine *machine, const struct session *session)
{
	struct table_index *index = &machine->index;
	struct session *before = NULL;

	sessions_each(live, machine)
		if (live < session)
			before = live;
	*(before ? &before->next_live : &index->first_live) = session->next_live;
	if (!session->next_live)
		index->last_live = link_to(machine, before);
}

void table_index(struct machine *machine)
{
	memset(&machine->index, 0, sizeof(machine->index));
	sessions_all(session, machine)
		table_link(machine, session);
}

struct session *session_next(const struct machine *machine, const struct session *session)
{
	const uint32_t link = link_to(machine, session);

	return link < machine->sessions.count ? linked(machine, link + 1) : NULL;
}

struct session *session_after(const struct machine *machine, const struct session *session)
{
	struct session *next =
		linked(machine, session ? session->next_live : machine->index.first_live);

	while (next && next->ended)
		next = linked(machine, next->next_live);
	return next;
}

struct session *session_with(const struct machine *machine, enum session_index by, uint64_t key,
	const struct session *newer)
{
	struct session *session = linked(
		machine, newer ? newer->older[by] : machine->index.newest[by][bucket_of(key)]);

	while (session && key_of(session, by) != key)
		session = linked(machine, session->older[by]);
	return session;
}

struct session *session_find(const struct machine *machine, struct session_id id)
{
	sessions_with(session, machine, BY_MOUNT, id.mount)
		if (!session->ended && session->id.ordinal == id.ordinal)
			return session;
	return NULL;
}

struct session *session_numbered(const struct machine *machine, uint32_t number)
{
	return session_with(machine, BY_NUMBER, number, NULL);
}

bool card_same_host(const struct host_card *a, const struct host_card *b)
{
	return a->id == b->id && strcmp(a->name, b->name) == 0;
}

/* The join of a dead mount may be committed late. The session that it begins never gets a second batch, and must not
 * replace the host's live session (rule "serial" in ../README.md). */
bool session_is_superseded(const struct machine *machine, const struct session *session)
{
	sessions_with(later, machine, BY_HOST, session->card.id) {
		if (later <= session)
			break;
		if (card_same_host(&later->card, &session->card) &&
			(session->ended || later->serial > 1))
			return true;
	}
	return false;
}
