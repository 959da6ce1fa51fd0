/* Checks pools with named slots. It takes their state from the audit lines, and the order of their waiters from the commits,
 * so it shares no code with the engine's queue. See judge.h.
 *
 * A set of slots is a mask, with a bit for each row of `files`. */
#include "core/state/node.h"
#include "core/state/state.h"
#include "fs/cluster/machine/machine.h"
#include "judge.h"

#define POOLS 2

static const char *const pools[POOLS] = {"w", "z"};
static const char *const files[] = {
	"w@slots=named", "z@slots=named", "w.1", "w.2", "z.1", "w.3", "z.2", RESTRICTED};

/* The slots at one line of the log. */
struct slots {
	unsigned declared, frozen, held;
};

static struct known_slots {
	struct slots now;
	uint64_t holders[COUNT(files)]; /* tokens */
} known;

struct grant {
	uint64_t token;
	unsigned got;
	struct slots before;
};
static ARRAY(struct grant) grants;

/* The requests for a pool or a slot that are committed, and may be undecided. */
static ARRAY(struct request *) asked;

void named_forget(void)
{
	known = (struct known_slots){0};
	grants.count = asked.count = 0;
}

bool is_in_pool(const char *name)
{
	return acts_named && (*name == *pools[0] || *name == *pools[1]);
}

static unsigned mask_of(const char *names)
{
	unsigned mask = 0;

	for (size_t i = 0; i < COUNT(files); i++)
		mask |= (unsigned)names_have(names, files[i]) << i;
	return mask;
}

static unsigned slots_of(int pool)
{
	unsigned mask = 0;

	for (size_t i = POOLS; i < COUNT(files); i++)
		mask |= (unsigned)(*files[i] == *pools[pool]) << i;
	return mask;
}

static int size_of(unsigned mask)
{
	return __builtin_popcount(mask);
}

static unsigned in_service(struct slots slots)
{
	return slots.declared & ~slots.frozen & ~mask_of(RESTRICTED);
}

/* Returns how many slots of a pool a request needs besides those that it names. */
static int need_of(const struct request *request, int pool)
{
	const int named = size_of(mask_of(request->spec.names) & slots_of(pool));
	const int take = (int)take_count(request->spec.take);

	return (named || names_have(request->spec.names, pools[pool])) && take > named
		? take - named
		: 0;
}

static bool is_for_pool(const struct request *request)
{
	return acts_named && IS_CLAIM(request) && !ON_FILE(request) &&
		(mask_of(request->spec.names) || need_of(request, 0) || need_of(request, 1));
}

static bool is_short(const struct request *request, struct slots slots)
{
	const unsigned named = mask_of(request->spec.names);

	for (int pool = 0; pool < POOLS; pool++)
		if (need_of(request, pool) > size_of(in_service(slots) & slots_of(pool) & ~named))
			return true;
	return named & ~slots.declared;
}

bool named_are_declared(void)
{
	return size_of(known.now.declared & ~slots_of(0) & ~slots_of(1)) == POOLS;
}

const char *named_missing(void)
{
	for (size_t i = 0; i < COUNT(files); i++)
		if (!(known.now.declared >> i & 1))
			return files[i];
	return NULL;
}

static void grant_note(const struct record *line)
{
	const struct grant grant = {line->token, mask_of(line->names), known.now};

	must(!(grant.got & known.now.held), "%s has a slot that is held", line->names);
	known.now.held |= grant.got;
	for (size_t i = 0; i < COUNT(files); i++)
		if (grant.got >> i & 1)
			known.holders[i] = line->token;
	array_add(&grants, grant);
}

void named_judge_line(const struct record *line)
{
	const unsigned file = (line->kind == RECORD_CREATE || line->kind == RECORD_REMOVE) &&
			line->change.at.folder == NODE_DECLARED
		? mask_of(line->change.at.name)
		: 0;

	switch (line->kind) {
	case RECORD_CREATE: known.now.declared |= file; break;
	case RECORD_REMOVE: known.now.declared &= ~file; break;
	case RECORD_FREEZE: known.now.frozen |= mask_of(line->names); break;
	case RECORD_UNFREEZE:
	case RECORD_THAW: known.now.frozen &= ~mask_of(line->names); break;
	case RECORD_ACQUIRE: grant_note(line); break;
	case RECORD_RELEASE:
	case RECORD_STALE_BREAK:
	case RECORD_FORCE_BREAK:
	case RECORD_AUTO_PRUNE:
		for (size_t i = 0; i < COUNT(files); i++)
			if (known.holders[i] == line->token)
				known.now.held &= ~(1U << i);
		break;
	default: break;
	}
}

void named_judge_proposal(struct request *request)
{
	array_each(each, &asked)
		if (*each == request)
			return;
	if (is_for_pool(request))
		array_add(&asked, request);
}

bool named_is_refused(const struct request *request)
{
	return is_for_pool(request) && is_short(request, known.now);
}

static const struct fate *fate_of(const struct request *request)
{
	return &request->fates[store.restores];
}

static bool waits(const struct request *request)
{
	return !fate_of(request)->decided && session_find(observer, fate_of(request)->session);
}

/* Returns true if a freeze may cover a waiter at the grant of `token`, or too few slots are in service for it. */
static bool is_frozen(const struct request *request, struct slots slots, uint64_t token)
{
	return is_short(request, slots) || meets_freeze(request, token);
}

/* A grant must leave each earlier waiter the slots that it names, and as many free ones as it needs. */
static void earlier_check(const struct request *request, const struct grant *grant, int pool)
{
	unsigned left = in_service(grant->before) & slots_of(pool) & ~grant->before.held;
	int needs = 0;

	array_each(other, &asked) {
		if (!waits(*other) || fate_of(*other)->order >= fate_of(request)->place ||
			is_frozen(*other, grant->before, grant->token))
			continue;
		must(!(mask_of((*other)->spec.names) & grant->got),
			"#%u gets the slot for which #%u waits", TICKET(request), TICKET(*other));
		left &= ~mask_of((*other)->spec.names);
		needs += need_of(*other, pool);
	}
	must(!(left & grant->got) || size_of(left & ~grant->got) >= needs,
		"#%u leaves too few slots for earlier waiters", TICKET(request));
}

static void grant_check(const struct request *request, const struct grant *grant)
{
	const unsigned named = mask_of(request->spec.names), chosen = grant->got & ~named;

	must(!(named & ~grant->got), "#%u lacks a slot that it names", TICKET(request));
	must(!(chosen & ~in_service(grant->before)) &&
			!(named & (grant->before.frozen | ~grant->before.declared)),
		"#%u gets a slot that is out of service", TICKET(request));
	for (int pool = 0; pool < POOLS; pool++) {
		must(size_of(chosen & slots_of(pool)) == need_of(request, pool),
			"#%u gets the wrong number of slots", TICKET(request));
		earlier_check(request, grant, pool);
	}
}

void named_judge_grant(const struct request *request)
{
	array_each(grant, &grants)
		if (grant->token == fate_of(request)->value && is_for_pool(request))
			grant_check(request, grant);
}

/* Returns true if a pool has the slots for a waiter, after all that the waiters before it may hold back. */
static bool has_room(const struct request *request, int pool)
{
	const unsigned named = mask_of(request->spec.names) & slots_of(pool);
	const int demand = need_of(request, pool) + size_of(named & in_service(known.now));
	unsigned free = slots_of(pool) & ~known.now.held;
	int needs = 0;

	array_each(other, &asked) {
		if (*other == request || fate_of(*other)->place > fate_of(request)->order)
			continue;
		free &= ~mask_of((*other)->spec.names);
		needs += is_short(*other, known.now) ? 0 : need_of(*other, pool);
	}
	return !(named & ~free) &&
		(!demand || size_of(free & in_service(known.now)) >= needs + demand);
}

/* Returns true if something other than its pools may keep a request waiting: a plain lock, or a lease with its label. */
static bool has_other_cause(const struct request *request)
{
	return names_have(request->spec.names, "y") ||
		(request->label && request->label->tokens[store.restores]);
}

void named_judge_batch(void)
{
	size_t left = 0;

	array_each(each, &asked)
		if (waits(*each))
			asked.at[left++] = *each;
	asked.count = left;
	grants.count = 0;
	array_each(each, &asked) {
		must((*each)->spec.frozen_wait || !is_short(*each, known.now),
			"#%u waits although too few slots are in service", TICKET(*each));
		must(has_other_cause(*each) || is_frozen(*each, known.now, 0) ||
				!has_room(*each, 0) || !has_room(*each, 1),
			"#%u waits although nobody before it needs its slots", TICKET(*each));
	}
}

/* Returns the slots that the host of a new hold shows for its token. */
static unsigned shown_for(const struct request *hold)
{
	const struct engine *engine = cluster_engine(hold->process->host->cluster);
	unsigned mask = 0;

	for (size_t i = POOLS; i < COUNT(files); i++)
		if (lock_hold(lock_find(engine, files[i]), hold->answer.token))
			mask |= 1U << i;
	return mask;
}

void named_judge_hold(struct request *hold)
{
	if (!is_for_pool(hold))
		return;
	hold->slots = shown_for(hold);
	if (!is_relied_on(hold))
		return;
	processes_each(process) {
		const struct request *other = process->hold;

		must(!other || other == hold || !(other->slots & hold->slots) ||
				(hold->label && other->label == hold->label) ||
				!is_relied_on(other),
			"#%u gets a slot while #%u has it", TICKET(hold), TICKET(other));
	}
}
