/* Checks pools with named slots, by counting sets of slots. A set has a bit for each of named_names. See named.h. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "entry.h"
#include "fair.h"
#include "judge.h"
#include "named.h"
#include "people.h"
#include "story.h"

#define pools_each(pool, wish)                                                                     \
	for (const char *const *pool = named_names + NAMED_SLOTS; pool < named_names + NAMED_ALL;  \
		pool++)                                                                            \
		if (wish_index(wish, *pool) >= 0)

static unsigned bit_of(const char *name)
{
	for (unsigned i = 0; i < NAMED_ALL && (*name == 'p' || *name == 'q'); i++)
		if (strcmp(named_names[i], name) == 0)
			return 1U << i;
	return 0;
}

static bool is_pool(const char *name)
{
	return bit_of(name) >> NAMED_SLOTS;
}

static int count(unsigned set)
{
	return __builtin_popcount(set);
}

/* Returns the slots that a wish names: those of one pool, or with NULL of all. */
static unsigned slots_named(const struct wish *wish, const char *pool)
{
	unsigned set = 0;

	for (unsigned i = 0; i < wish->n_names; i++)
		if (!is_pool(wish->names[i]) && (!pool || *wish->names[i] == *pool))
			set |= bit_of(wish->names[i]);
	return set;
}

/* Returns how many slots a wish needs of a pool, besides those that it names. */
static int need_of(const struct wish *wish, const char *pool)
{
	const int need = (int)wish->take - count(slots_named(wish, pool));

	return need > 0 && wish_index(wish, pool) >= 0 ? need : 0;
}

/* Returns the slots of a pool that are in service. With `vacant`, it leaves out those that are held. */
static unsigned in_service(const char *pool, bool vacant)
{
	const struct declared *declared = &world->judge.declared;
	unsigned set = 0;

	for (unsigned i = 0; i < NAMED_SLOTS; i++) {
		struct wish slot;

		wish_parse(named_names[i], &slot);
		if (*named_names[i] == *pool && !freezes_bar(&slot) &&
			!(vacant && holds_bar(&slot)))
			set |= 1U << i;
	}
	return set & declared->there & ~declared->restricted;
}

void wish_complete(struct wish *wish)
{
	for (unsigned i = NAMED_SLOTS; i < NAMED_ALL; i++)
		if (slots_named(wish, named_names[i]) && wish_index(wish, named_names[i]) < 0)
			wish_add(wish, named_names[i], 1);
}

bool wishes_clash(const struct wish *a, const struct wish *b)
{
	for (unsigned i = 0; i < a->n_names; i++)
		if (wish_index(b, a->names[i]) >= 0 && !is_pool(a->names[i]))
			return true;
	return false;
}

bool wish_answered_by(const struct wish *wish, const struct wish *held)
{
	int chosen = 0;

	pools_each(pool, wish)
	{
		if (count(slots_named(held, *pool) & ~slots_named(wish, *pool)) !=
			need_of(wish, *pool))
			return false;
		chosen += need_of(wish, *pool);
	}
	if (!slots_named(held, NULL))
		return !chosen && same_wish(wish, held);
	return wish_includes(held, wish) && held->n_names == wish->n_names + (unsigned)chosen;
}

bool wish_is_short(const struct wish *wish)
{
	pools_each(pool, wish) if (count(in_service(*pool, false) & ~slots_named(wish, *pool)) <
		need_of(wish, *pool)) return true;
	return slots_named(wish, NULL) & ~world->judge.declared.there;
}

bool named_forbids(const struct wish *wish)
{
	return wish->uid != 0 && (slots_named(wish, NULL) & world->judge.declared.restricted);
}

/* Returns true if a request can have `wanted` of the `free` slots of a pool. A waiter before it holds back the slots that it
 * names, and as many free ones as it needs, unless it is frozen. */
static bool leaves(const struct request *request, const char *pool, int wanted, unsigned free,
	precedes_fn *precedes)
{
	int held_back = 0;

	for (size_t i = 0; i < world->kernel.n_requests; i++) {
		const struct request *other = &world->kernel.requests[i];

		if (!other->used || !other->waits || other->granted || other == request ||
			!precedes(other, request))
			continue;
		free &= ~slots_named(&other->wish, pool);
		held_back += freezes_bar(&other->wish) ? 0 : need_of(&other->wish, pool);
	}
	return wanted == 0 || count(free) - held_back >= wanted;
}

/* A label has one lease for any slot of a pool. */
static bool label_has_lease(const struct wish *wish, const char *pool)
{
	for (unsigned i = 0; wish->lease && i < world->judge.n_holds; i++) {
		const struct hold *hold = &world->judge.holds[i];

		if (hold->lease && !hold->ended && hold->uid == wish->uid &&
			same_label(wish->uid, wish, hold) && wish_index(&hold->wish, pool) >= 0)
			return true;
	}
	return false;
}

bool named_bars(const struct request *request, precedes_fn *precedes)
{
	const struct wish *wish = &request->wish;

	pools_each(pool, wish)
	{
		const int need = need_of(wish, *pool);
		const int named = count(slots_named(wish, *pool) & in_service(*pool, false));

		if (!leaves(request, *pool, need + named, in_service(*pool, true), precedes) ||
			(need && label_has_lease(wish, *pool)))
			return true;
	}
	return false;
}

void named_granted(const struct request *request, const struct hold *hold, precedes_fn *precedes)
{
	pools_each(pool, &hold->wish)
	{
		const unsigned got = slots_named(&hold->wish, *pool);
		const unsigned serving = in_service(*pool, false);

		if (got & ~slots_named(&request->wish, *pool) & ~serving)
			fail("the %s was given a slot that is out of service", hold_shown(hold));
		if (!request->returning &&
			!leaves(request, *pool, count(got & serving),
				in_service(*pool, true) | (got & serving), precedes))
			fail("the %s has a slot that an earlier waiter needs", hold_shown(hold));
	}
}

void named_read(
	const struct process *process, const struct hold *hold, const char *data, size_t len)
{
	pools_each(pool, &hold->wish)
	{
		char text[TEXT];
		int at = sprintf(text, "\"%s\":[", *pool);

		for (unsigned i = 0; i < NAMED_SLOTS; i++)
			if (slots_named(&hold->wish, *pool) >> i & 1)
				at += sprintf(text + at, "\"%s\",", named_names[i] + 2);
		text[at - 1] = ']';
		if (!hold->ended && !log_failed(0) && !memmem(data, len, text, (size_t)at))
			fail("%d has the %s and reads other slots", process->pid, hold_shown(hold));
	}
}

void declared_logged(const struct log_entry *entry)
{
	struct declared *declared = &world->judge.declared;
	struct wish file;
	enum op op = OP_UNLINK;

	wish_parse(strchr(entry->path, '/') + 1, &file);
	const unsigned fair_bit = *file.names[0] == 't' ? FAIR_T : FAIR_U;
	const unsigned bit = wish_is_fair(&file) ? fair_bit : bit_of(file.names[0]);

	declared->there &= ~bit;
	declared->restricted &= ~bit;
	if (strcmp(entry->event, "remove") != 0) {
		op = strcmp(entry->event, "create") == 0 ? OP_OPEN : OP_TOUCH;
		declared->there |= bit;
		declared->restricted |= entry->mode == 0666 ? 0 : bit;
	}
	call_logged(entry->pid, op, AT_DECLARED, entry->seq);
}

/* A slot may be changed while it is in use. */
void declared_answered(const struct process *process, const struct thread *thread, int err)
{
	const bool disk = world->faults.filled || log_failed(thread->asked_ns);

	if (err == 0 && !thread->logged_seq)
		fail("%d is told that it is done, but the log does not say so", process->pid);
	if (err && err != EINTR && err != ECONNABORTED && !((err == EIO || err == ENOSPC) && disk))
		fail("%d changes declared/%s and is told '%s'", process->pid, thread->text,
			strerror(err));
}
