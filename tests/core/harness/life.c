/* See life.h. */
#include "life.h"

#include <stdio.h>
#include <string.h>

#include "declared_deed.h"
#include "deed.h"

#define PEOPLE 6
#define NAMES 5
#define CROWD 16 /* who wait at a time: more, and hardly anybody ever holds */
#define NEWEST 2000

static const char *const options[] = {"", "", "@try", "@timeout=30ms", "@timeout=200ms,ttl=100ms",
	"@ttl=50ms", "@ttl=1s", "@frozen=wait", "@frozen=wait,timeout=100ms", "@bind=pid",
	"@shared", "@shared,try", "@shared,ttl=80ms", "@shared,timeout=150ms",
	"@shared,frozen=wait", "@every=60ms", "@every=300ms,try",
	"@shared,every=40ms,timeout=200ms", "@latest", "@latest,frozen=wait,every=20ms",
	"@every=900ms,retry=40ms", "@every=700ms,retry=90ms,try",
	"@shared,every=500ms,retry=25ms,timeout=300ms"};
static const char *const slots_options[] = {"@slots=3", "@slots=3,try", "@slots=3,ttl=70ms",
	"@slots=3,timeout=100ms", "@slots=3,frozen=wait", "@slots=2", "@slots=3,every=50ms",
	"@slots=3,latest", "@slots=3,take=2", "@slots=3,take=2,try",
	"@slots=3,take=3,timeout=150ms", "@slots=3,take=2,every=90ms,latest",
	"@slots=3,every=800ms,retry=60ms"};
static const char *const lease_options[] = {"@timeout=150ms", "@timeout=none,owner=ci", "@shared",
	"@shared,timeout=100ms,owner=ci", "@timeout=1s,frozen=wait", "@every=100ms",
	"@every=600ms,retry=50ms,timeout=400ms", "@timeout=300ms,latest", "@reenter,ttl=90ms",
	"@reenter,ttl=90ms,timeout=1s", "@reenter,ttl=90ms,timeout=1s,shared,every=50ms",
	"@reenter,ttl=90ms,timeout=1s,latest"};
static const char *const lease_slots_options[] = {"@slots=3", "@slots=3,timeout=200ms,owner=ci",
	"@slots=3,timeout=1s,reenter,ttl=90ms", "@slots=3,timeout=100ms,every=30ms",
	"@slots=3,take=2,timeout=1s,reenter,ttl=90ms", "@slots=3,take=3"};
static const uint32_t outcomes[] = {
	OUTCOME_NONE, OUTCOME_NONE, OUTCOME_EXIT, OUTCOME_EXIT + 3, OUTCOME_SIGNAL + 15};
static const char *const ttls[] = {"20ms", "100ms", "1500ms", NULL};

/* How often each kind is chosen, of a hundred. */
static const unsigned chances[ACTS] = {
	[ACT_OPEN] = 22,
	[ACT_CLOSE] = 18,
	[ACT_DIE] = 3,
	[ACT_PRUNE] = 1,
	[ACT_RENEW] = 4,
	[ACT_RENEW_NAME] = 2,
	[ACT_REASON] = 2,
	[ACT_INTERRUPT] = 6,
	[ACT_BREAK] = 3,
	[ACT_CLEAR] = 1,
	[ACT_TAKE] = 8,
	[ACT_TOUCH] = 2,
	[ACT_REOPEN] = 1,
	[ACT_REMOVE] = 2,
	[ACT_FREEZE] = 2,
	[ACT_UNFREEZE] = 3,
	[ACT_ADVANCE] = 17,
	[ACT_STALL] = 2,
	[ACT_SUSPEND] = 1,
};

/* A number below `limit`; never two in one call: compilers differ in which comes first. */
static uint64_t below(struct life *life, uint64_t limit)
{
	return check_random(&life->seed) % limit;
}

#define ANY(life, table) (table)[below(life, sizeof(table) / sizeof((table)[0]))]

static const char *name_choose(struct life *life)
{
	static const char *const names[NAMES] = {"lock0", "lock1", "lock2", "lock3", "lock4"};

	return names[below(life, NAMES)];
}

static enum act_kind kind_choose(struct life *life, const struct world *world)
{
	uint64_t n = below(life, 100);
	enum act_kind kind = 0;

	while (n >= chances[kind])
		n -= chances[kind++];
	return kind == ACT_OPEN && world->pending > CROWD ? ACT_CLOSE : kind;
}

/* Whether this can happen to the request: a descriptor is there, or a wait. */
static bool can_be(const struct world *world, uint64_t id, enum act_kind kind)
{
	const struct request *request = &world->requests[id - 1];

	if (!request->acquire || hold_is_on_file(request->hold) ||
		(request->lease && (kind == ACT_DIE || kind == ACT_PRUNE)))
		return false;
	if (kind == ACT_INTERRUPT)
		return !request->answered;
	if (kind == ACT_CLEAR)
		return request->token && strstr(request->spec, "every");
	if (kind == ACT_PRUNE && !strstr(request->spec, "bind=pid"))
		return false; /* nobody looks after the opener's process */
	return request->answered && request->err == OK && !request->closed;
}

/* A request that this can happen to, if there is any among the newest; else 0. */
static uint64_t request_choose(struct life *life, const struct world *world, enum act_kind kind)
{
	const size_t newest = world->n_requests < NEWEST ? world->n_requests : NEWEST;
	const size_t first = newest && kind != ACT_CLEAR ? below(life, newest) : 0;

	for (size_t i = 0; i < newest; i++) {
		const uint64_t id = world->n_requests - (first + i) % newest;

		if (can_be(world, id, kind))
			return id;
	}
	return 0;
}

/* A name, sometimes several: in any order, each once. The last two are those with slots. */
static void names_choose(struct life *life, char spec[SPEC_ROOM])
{
	static const char *const groups[] = {"lock0+lock1", "lock1+lock0", "lock2+lock1+lock0",
		"lock0+lock2", "lock2+lock3", "lock4+lock3", "lock1+lock4"};
	uint64_t n = below(life, 3 * sizeof(groups) / sizeof(groups[0]));

	if (n < sizeof(groups) / sizeof(groups[0]))
		strcpy(spec, groups[n]);
	else
		strcpy(spec, name_choose(life));
}

static void options_choose(struct life *life, char spec[SPEC_ROOM], bool lease)
{
	const bool many = spec[4] >= '3' && below(life, 4);

	if (many)
		strcat(spec, lease ? ANY(life, lease_slots_options) : ANY(life, slots_options));
	else
		strcat(spec, lease ? ANY(life, lease_options) : ANY(life, options));
}

/* Lets some requests ask to pass a label. Most of those are root's, since few others have the right. */
static void pass_choose(struct life *life, struct act *act)
{
	if (below(life, 4))
		return;
	strcat(strcat(act->spec, strchr(act->spec, '@') ? "," : "@"), "ignore=x");
	if (below(life, 3))
		snprintf(act->who, sizeof(act->who), "root/%u", 1 + (unsigned)below(life, 4));
}

/* Turns the name of a freeze into its key. */
static void key_choose(struct life *life, char spec[SPEC_ROOM])
{
	static const char *const wide[] = {"@all", "lock*", "lock3*"};
	static const char *const labels[] = {
		"", "", "@label=x", "@label=x", "@label=x", "@label=y"};

	if (spec[0] == '@')
		strcpy(spec, ANY(life, wide));
	strcat(spec, ANY(life, labels));
}

/* Repeats a request. */
static void again_choose(const struct request *request, struct act *act)
{
	act->kind = request->lease ? ACT_TAKE : ACT_OPEN;
	strcpy(act->who, request->who);
	strcpy(act->spec, request->spec);
	act->ttl = ttls[0];
	for (size_t i = 0; ttls[i]; i++)
		if (ttl_of(ttls[i]) == request->ttl_ms)
			act->ttl = ttls[i];
}

/* Returns a request that waits with `latest` or `reenter`, or 0. Those options matter only when the same user asks twice. */
static uint64_t twin_find(const struct world *world)
{
	for (uint64_t id = world->n_requests; id > 0 && id + 50 > world->n_requests; id--) {
		const char *spec = world->requests[id - 1].spec;

		if (world->requests[id - 1].acquire && pending(world, id) &&
			(strstr(spec, "latest") || strstr(spec, "reenter")))
			return id;
	}
	return 0;
}

/* Makes a request one for named slots. A few of the options do not suit those. */
static void slots_choose(struct life *life, char spec[SPEC_ROOM], bool lease)
{
	static const char *const names[] = {"rig", "rig", "rig", "rig", "rig.a", "rig.a", "rig.b",
		"rig.c", "rig.a+rig.c", "db", "db.a", "db+rig", "rig+db.b", "rig+lock0",
		"lock1+rig.b", "db+lock0+rig"};
	static const char *const of_open[] = {"", "", "@try", "@timeout=200ms,ttl=100ms",
		"@ttl=50ms", "@frozen=wait,timeout=900ms", "@frozen=wait,ttl=70ms", "@bind=pid",
		"@latest", "@take=2", "@take=2,ttl=60ms", "@take=2,try",
		"@take=2,frozen=wait,timeout=500ms", "@take=3,timeout=300ms", "@shared,try"};
	static const char *const of_lease[] = {"", "@owner=ci", "@timeout=150ms",
		"@timeout=1s,frozen=wait", "@timeout=300ms,latest", "@reenter,ttl=90ms",
		"@reenter,ttl=90ms,timeout=1s", "@reenter,ttl=90ms,timeout=1s,take=2"};

	strcpy(spec, ANY(life, names));
	strcat(spec, lease ? ANY(life, of_lease) : ANY(life, of_open));
}

/* Keeps only the first name of a group that has a fair one. */
static void group_undo(char spec[SPEC_ROOM])
{
	const char *rest = spec + strcspn(spec, "@");

	if (!strstr(spec, "rig.a+rig.c") &&
		(strstr(spec, "rig") || strstr(spec, "lock2") || strstr(spec, "lock3")))
		memmove(spec + strcspn(spec, "+@"), rest, strlen(rest) + 1);
}

/* Chooses the names and the options of a request. */
static void spec_choose(struct life *life, struct act *act, bool lease)
{
	if (life->named && below(life, 4)) {
		slots_choose(life, act->spec, lease);
	} else {
		names_choose(life, act->spec);
		options_choose(life, act->spec, lease);
	}
	if (life->fair && !life->fair_groups)
		group_undo(act->spec);
	pass_choose(life, act);
}

/* Somebody asks for something; or, rather often, who was interrupted asks again. */
static void open_choose(struct life *life, const struct world *world, struct act *act)
{
	if (life->again && below(life, 2)) {
		again_choose(&world->requests[life->again - 1], act);
		life->again = 0;
		return;
	}
	if (below(life, 8) == 0 && twin_find(world)) {
		again_choose(&world->requests[twin_find(world) - 1], act);
		return;
	}
	const unsigned person = (unsigned)below(life, PEOPLE), thread = (unsigned)below(life, 5);

	snprintf(act->who, sizeof(act->who), "u%u/%u", person, thread);
	spec_choose(life, act, false);
}

/* Somebody wants something of a lease: mostly of one that is his. */
static void lease_choose(struct life *life, const struct world *world, struct act *act)
{
	const uint64_t id = request_choose(life, world, ACT_RENEW);

	strcpy(act->spec, name_choose(life));
	if (below(life, 3) == 0)
		strcat(act->spec, "@owner=ci");
	if (act->kind == ACT_TAKE) {
		act->ttl = ttls[below(life, 3)];
		if (world->pending > CROWD || below(life, 3) == 0)
			return;
		spec_choose(life, act, true);
	} else if (id && world->requests[id - 1].lease && below(life, 4)) {
		strcpy(act->spec, world->requests[id - 1].spec);
		if (below(life, 4))
			strcpy(act->who, world->requests[id - 1].who);
	}
}

static void break_choose(struct life *life, const struct world *world, struct act *act)
{
	uint64_t id = request_choose(life, world, act->kind == ACT_CLEAR ? ACT_CLEAR : ACT_CLOSE);

	strcpy(act->spec, id ? world->requests[id - 1].name : "lock0");
	act->token = id && below(life, 4) ? world->requests[id - 1].token : below(life, 9);
	if (below(life, 2))
		act->spec[strcspn(act->spec, "+")] = '\0'; /* one of its names is enough */
}

/* Lets some threads ask for a watch or be a guard. Turns some thaws into commands about a job, and some renewals into outcomes.
 * A thread always asks for the same watch, so that it is recognized when it comes back. */
static void job_choose(struct act *act)
{
	char *thread = &act->who[strlen(act->who) - 1];
	const char last = *thread;
	const size_t len = strlen(act->spec);

	if ((act->kind == ACT_OPEN || act->kind == ACT_TAKE) && (last == '1' || last == '2') &&
		!strstr(act->spec, "overdue"))
		snprintf(act->spec + len, SPEC_ROOM - len, "%coverdue=%cs",
			strchr(act->spec, '@') ? ',' : '@', last);
	if ((act->kind == ACT_UNFREEZE || act->kind == ACT_REOPEN) && act->ms % 2 &&
		!strpbrk(act->spec, "@+*"))
		act->kind = act->ms % 4 == 1 ? ACT_FORGET : ACT_ACK;
	if (act->kind == ACT_OPEN && last == '3' && thread[-1] == '/')
		*thread = 'g';
	if (act->kind == ACT_RENEW && act->ms % 2 && act->outcome != OUTCOME_NONE)
		act->kind = ACT_OUTCOME;
}

/* Returns an act with all that most kinds need. */
static struct act act_begin(struct life *life, const struct world *world)
{
	struct act act = {.kind = kind_choose(life, world)};

	snprintf(act.who, sizeof(act.who), "u%u", (unsigned)below(life, PEOPLE));
	if (below(life, 3))
		strcpy(act.who, "root");
	snprintf(act.parent, sizeof(act.parent), "u%u", (unsigned)below(life, PEOPLE));
	strcpy(act.spec, name_choose(life));
	if (below(life, 8) == 0)
		strcpy(act.spec, "@all");
	act.ttl = ttls[below(life, 4)];
	act.ms = below(life, 40);
	act.reason = act.ms % 2 ? "backup" : "restore";
	act.outcome = ANY(life, outcomes);
	return act;
}

/* Lets root add, restrict or retire a slot, or make or unmake the pool `db`. Returns false if something else is to happen. */
static bool declare_choose(struct life *life, struct act *act)
{
	static const char *const files[] = {
		"rig@slots=named", "db@slots=named", "db.a", "db.b", "rig.a", "rig.b", "rig.c"};
	static const uint32_t modes[] = {0, 0644, 0666, 0666, 0666, 0666, 0666, 0666};
	const size_t count = sizeof(files) / sizeof(files[0]);
	const bool begins = life->declared < count;

	if (!begins && below(life, 25))
		return false;
	*act = (struct act){.kind = ACT_DECLARE, .mode = begins ? 0666 : ANY(life, modes)};
	strcpy(act->spec, files[begins ? life->declared++ : 1 + below(life, count - 1)]);
	if (strchr(act->spec, '@') && act->mode != 0666)
		act->mode = 0;
	if (life->fair && strcmp(act->spec, files[0]) == 0)
		strcat(act->spec, ",fair");
	return true;
}

/* Declares the other fair names, or lets somebody steer a waiter. Returns false if something else is to happen. */
static bool steer_choose(struct life *life, const struct world *world, struct act *act)
{
	if (world->n_requests < 2) {
		*act = (struct act){.kind = ACT_DECLARE, .mode = 0666};
		strcpy(act->spec, world->n_requests ? "lock3@fair" : "lock2@fair");
		return true;
	}
	const uint64_t id = below(life, 16) ? 0 : request_choose(life, world, ACT_INTERRUPT);

	if (!id)
		return false;
	const struct request *waiter = &world->requests[id - 1];

	act->kind = below(life, 2) ? ACT_FIRST : ACT_CANCEL;
	snprintf(act->parent, sizeof(act->parent), "%.*s", (int)strcspn(waiter->who, "/"),
		waiter->who);
	snprintf(act->spec, sizeof(act->spec), "%.*s", (int)strcspn(waiter->spec, "+@"),
		waiter->spec);
	return true;
}

/* Fits an act to the fair names. Only root freezes those, since they are declared. One thread of each user gives a reason. */
static void fair_choose(struct act *act)
{
	if (act->kind == ACT_FREEZE || act->kind == ACT_UNFREEZE)
		strcpy(act->who, "root");
	if (act->kind == ACT_OPEN && strstr(act->who, "/4") && !strstr(act->spec, "reason"))
		strcat(act->spec, strchr(act->spec, '@') ? ",reason=backup" : "@reason=backup");
}

/* Turns an act that has just a name to a pool or a slot. Only root freezes those, since they are declared. */
static void target_choose(struct life *life, struct act *act)
{
	static const char *const names[] = {"rig", "rig.a", "rig.b", "rig.c", "db", "db.a"};
	static const char *const wide[] = {"rig.*", "db*"};

	strcpy(act->spec, ANY(life, names));
	if (act->kind != ACT_FREEZE && act->kind != ACT_UNFREEZE)
		return;
	strcpy(act->who, "root");
	if (below(life, 8) == 0)
		strcpy(act->spec, ANY(life, wide));
}

struct act life_choose(struct life *life, const struct world *world)
{
	struct act act = act_begin(life, world);

	if ((life->fair && steer_choose(life, world, &act)) ||
		(life->named && declare_choose(life, &act)))
		return act;
	switch (act.kind) {
	case ACT_OPEN: open_choose(life, world, &act); break;
	case ACT_CLOSE:
	case ACT_DIE:
	case ACT_PRUNE:
	case ACT_RENEW:
	case ACT_REASON:
	case ACT_INTERRUPT:
		if (!(act.id = request_choose(life, world, act.kind)))
			act.kind = ACT_ADVANCE;
		else if (act.kind == ACT_INTERRUPT)
			life->again = act.id;
		break;
	case ACT_RENEW_NAME: strcpy(act.spec, name_choose(life)); break;
	case ACT_CLEAR:
	case ACT_BREAK: break_choose(life, world, &act); break;
	case ACT_TAKE:
	case ACT_TOUCH:
	case ACT_REOPEN:
	case ACT_REMOVE: lease_choose(life, world, &act); break;
	case ACT_FREEZE: act.ttl = ttls[below(life, 3)]; break;
	case ACT_SUSPEND: act.ms *= 20; break;
	default: break;
	}
	if (life->named &&
		(act.kind == ACT_FREEZE || act.kind == ACT_UNFREEZE ||
			act.kind == ACT_RENEW_NAME) &&
		below(life, 3))
		target_choose(life, &act);
	if (act.kind == ACT_FREEZE || act.kind == ACT_UNFREEZE)
		key_choose(life, act.spec);
	if (life->fair)
		fair_choose(&act);
	if (!life->watchless)
		job_choose(&act);
	return act;
}

static void lease_remove(struct world *world, const struct act *act)
{
	char spec[SPEC_ROOM + 16];
	const int len = snprintf(spec, sizeof(spec), "%s", act->spec);

	if (act->outcome != OUTCOME_NONE)
		snprintf(spec + len, sizeof(spec) - (size_t)len, "%c%s=%u",
			strchr(act->spec, '@') ? ',' : '@', outcome_word(act->outcome),
			outcome_number(act->outcome));
	removes(world, act->who, spec);
}

static void declare(struct world *world, const struct act *act)
{
	const bool exists = entry_find(node_find(world->engine, NODE_DECLARED), act->spec);

	if (!act->mode)
		undeclares(world, act->spec);
	else if (exists)
		gives(world, act->spec, "root", act->mode);
	else
		declares(world, act->spec, act->mode);
}

void life_do(struct world *world, const struct act *act)
{
	if (act->kind == ACT_CLOSE || act->kind == ACT_DIE || act->kind == ACT_PRUNE)
		reports(world, act->id, act->outcome);
	switch (act->kind) {
	case ACT_OPEN: opens(world, act->who, act->spec); break;
	case ACT_CLOSE: closes_id(world, act->id); break;
	case ACT_DIE: dies_id(world, act->id, act->ms % 2 ? 9 : 0); break;
	case ACT_PRUNE: survived_id(world, act->id, act->ms % 2 ? 9 : 0); break;
	case ACT_RENEW: renews_id(world, act->id, act->ttl); break;
	case ACT_RENEW_NAME: renews_name(world, act->who, act->parent, act->spec, act->ttl); break;
	case ACT_REASON: explains(world, act->id, act->reason); break;
	case ACT_INTERRUPT: interrupted_id(world, act->id); break;
	case ACT_BREAK: breaks(world, act->who, act->spec, act->token); break;
	case ACT_CLEAR: clears(world, act->who, act->spec, act->token); break;
	case ACT_TAKE: takes(world, act->who, act->spec, act->ttl); break;
	case ACT_TOUCH: touches(world, act->who, act->spec, act->ttl); break;
	case ACT_REOPEN: reopens(world, act->who, act->spec); break;
	case ACT_REMOVE: lease_remove(world, act); break;
	case ACT_FREEZE: freezes(world, act->who, act->spec, act->ttl); break;
	case ACT_UNFREEZE: unfreezes(world, act->who, act->spec); break;
	case ACT_FORGET: forgets(world, act->who, act->spec); break;
	case ACT_ACK: acks(world, act->who, act->spec); break;
	case ACT_OUTCOME: concludes(world, act->id, act->outcome); break;
	case ACT_DECLARE: declare(world, act); break;
	case ACT_CANCEL: cancels(world, act->who, act->spec, act->parent); break;
	case ACT_FIRST: promotes(world, act->who, act->spec, act->parent); break;
	case ACT_ADVANCE: advance(world, act->ms); break;
	case ACT_STALL: stall(world, act->ms); break;
	case ACT_SUSPEND: suspended(world, act->ms); break;
	case ACTS: break;
	}
}
