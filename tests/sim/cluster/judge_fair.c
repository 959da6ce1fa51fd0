/* Checks the order of the grants of fair names. It takes their holds from the audit lines, and their waiters from the commits.
 * See judge.h. */
#include <string.h>

#include "judge.h"

#include "fs/cluster/machine/machine.h"

static const char *const files[] = {"k@fair", "o@slots=3,fair"};

struct fair_hold {
	char name;
	uint32_t uid, take;
	uint64_t token;
	uint64_t ended; /* the last token that was granted before its end, or 0 */
};

static struct {
	ARRAY(struct fair_hold) holds;
	unsigned declared; /* a bit for each of `files` */
	uint64_t token;
} fair;

void fair_forget(void)
{
	fair.holds.count = fair.declared = 0;
}

const char *fair_missing(void)
{
	return fair.declared == 3 ? NULL : files[fair.declared & 1];
}

bool is_fair(const struct request *request)
{
	return acts_fair && KIND(request) == EVENT_ACQUIRE && !ON_FILE(request) &&
		strchr("ko", *request->spec.names);
}

void fair_judge_line(const struct record *line)
{
	for (size_t i = 0; line->kind == RECORD_CREATE && i < COUNT(files); i++)
		fair.declared |= (unsigned)(strcmp(line->change.at.name, files[i]) == 0) << i;
	if (line->kind == RECORD_ACQUIRE)
		fair.token = line->token;
	if (line->kind == RECORD_ACQUIRE && acts_fair && strchr("ko", *line->names))
		array_add(&fair.holds,
			((struct fair_hold){
				*line->names, line->uid, take_count(line->take), line->token, 0}));
	array_each(hold, &fair.holds)
		if (record_ends_hold(line->kind) && hold->token == line->token)
			hold->ended = fair.token;
}

static uint32_t uid_of(const struct request *request)
{
	return request->proposal.event.who.uid;
}

/* Returns how many slots of its name the user of a request held just before the grant of `token`. */
static uint32_t slots_held(const struct request *request, uint64_t token)
{
	uint32_t held = 0;

	array_each(hold, &fair.holds)
		if (hold->name == *request->spec.names && hold->uid == uid_of(request) &&
			hold->token < token && (!hold->ended || hold->ended >= token))
			held += hold->take;
	return held;
}

/* Returns true if a request has been in the queue since an earlier batch. */
static bool is_queued(const struct request *request)
{
	const struct fate *fate = &request->fates[store.restores];

	return !request->done && fate->order && !fate->decided && fate->sent < observer->count &&
		session_find(observer, fate->session);
}

/* Returns why `other` should have been granted before `granted`, or NULL. */
static const char *precedence(
	const struct request *other, const struct request *granted, uint64_t token)
{
	const struct fate *fate = &other->fates[store.restores];

	if (granted->process->steered & 2)
		return NULL;
	if (fate->put_first)
		return "was put first";
	if (uid_of(other) == uid_of(granted))
		return fate->order < granted->fates[store.restores].place
			? "is its user's earlier one"
			: NULL;
	if (slots_held(other, token) < slots_held(granted, token))
		return "is of a user who holds less";
	return fate->turn_after == 1 + uid_of(granted) ? "has the turn" : NULL;
}

bool fair_judge_grant(const struct request *granted, uint64_t token)
{
	if (!is_fair(granted))
		return false;
	processes_each(process) {
		struct request *other = process->last;

		/* A restore may have undone the declaration under a waiter. */
		if (!other || !is_fair(other) || !requests_meet(granted, other) ||
			!is_queued(other) || fair_missing() || store.restores)
			continue;
		const char *why = precedence(other, granted, token);

		must(!why, "#%u has passed #%u, which %s", TICKET(granted), TICKET(other), why);
		/* At the mutex, this user's next request joins behind it. */
		if (granted->spec.slots == 1)
			other->fates[store.restores].turn_after = 1 + uid_of(granted);
	}
	return true;
}

void fair_judge_outcome(const struct request *request, enum err err)
{
	struct request *waiter = request->target ? request->target->last : NULL;

	must(err != ERR_CANCELLED || (request->process->steered & 1),
		"#%u is cancelled, but nobody asked for that", TICKET(request));
	if (err != OK || !waiter || !is_fair(waiter) || !is_queued(waiter) || store.restores ||
		strcmp(waiter->spec.names, request->proposal.event.name) != 0)
		return;
	must(KIND(request) == EVENT_FIRST, "#%u was cancelled, and still waits", TICKET(waiter));
	waiter->fates[store.restores].put_first = true;
}
