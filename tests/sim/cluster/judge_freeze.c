/* Uses the audit log to check freezes, the option `ignore` that bypasses them, and the reasons that holders give for their
 * holds. See judge.h. */
#include "fs/cluster/machine/machine.h"
#include "judge.h"

struct seen {
	struct freeze_key key;
	uint32_t uid;
	bool stands;    /* no line has ended it */
	uint64_t until; /* the true time until which it must stand, unless it is lifted */
	/* The last token before its end, and the batch of that. Outcomes follow all lines of a step, also its thaws. */
	uint64_t last_token, last_batch;
};
static ARRAY(struct seen) freezes;
static uint64_t last_token; /* of the last grant in the log */

struct given {
	uint64_t token;
	char text[DETAIL_MAX + 1];
};
static ARRAY(struct given) reasons;

void freezes_forget(void)
{
	freezes.count = reasons.count = 0;
	last_token = 0;
}

static struct seen *seen_get(const char *name, const char *label)
{
	struct seen fresh = {0};

	array_each(seen, &freezes)
		if (strcmp(seen->key.name, name) == 0 && strcmp(seen->key.label, label) == 0)
			return seen;
	strcpy(fresh.key.name, name);
	strcpy(fresh.key.label, label);
	array_add(&freezes, fresh);
	return &freezes.at[freezes.count - 1];
}

static const char *reason_of(uint64_t token)
{
	array_each(given, &reasons)
		if (given->token == token)
			return given->text;
	return NULL;
}

static void reason_note(const struct record *line)
{
	struct given given = {.token = line->token};

	must(!reason_of(line->token), "token %llu gets a second reason",
		(unsigned long long)line->token);
	strcpy(given.text, line->detail);
	array_add(&reasons, given);
}

void freezes_judge_line(const struct record *line)
{
	if (line->kind == RECORD_ACQUIRE)
		last_token = line->token;
	if (line->kind == RECORD_REASON)
		reason_note(line);
	if (line->kind != RECORD_FREEZE && line->kind != RECORD_UNFREEZE &&
		line->kind != RECORD_THAW)
		return;
	struct seen *seen = seen_get(line->names, line->label);

	must(seen->stands || line->kind == RECORD_FREEZE, "%s was not frozen", line->names);
	seen->stands = line->kind == RECORD_FREEZE;
	seen->last_token = last_token;
	seen->last_batch = observer->count;
	if (line->kind == RECORD_FREEZE)
		seen->uid = line->uid;
	if (line->kind != RECORD_THAW)
		seen->until = 0;
}

/* Names are single letters, but for named slots. A freeze of one covers only a request that names it. */
static bool covers(const struct seen *seen, const struct request *request)
{
	const char *pattern = seen->key.name;

	if (strcmp(pattern, "@all") == 0 || strcmp(pattern, "*") == 0)
		return true;
	if (pattern[1] == '.')
		return names_have(request->spec.names, pattern);
	return (!pattern[1] || pattern[1] == '*') && strchr(request->spec.names, *pattern);
}

/* Only a story has members of a group, and there they may freeze what they ask for. */
static bool opens(const struct seen *seen, const struct request *request)
{
	const struct actor *who = &request->proposal.event.who;

	return request->fates[store.restores].has_pass &&
		strcmp(request->spec.ignore, seen->key.label) == 0 &&
		(who->privileged || who->uid == seen->uid || who->group.member);
}

/* Returns true if a freeze stood at the grant of a token. For 0 any moment of this batch will do. */
static bool stood(const struct seen *seen, uint64_t token)
{
	return seen->stands || (seen->last_batch == observer->count && seen->last_token >= token);
}

/* Returns true if a request then met a freeze that its pass opens, or with `opened` false one that it does not. */
static bool meets(const struct request *request, uint64_t token, bool opened)
{
	array_each(seen, &freezes)
		if (stood(seen, token) && covers(seen, request) && opens(seen, request) == opened)
			return true;
	return false;
}

bool meets_freeze(const struct request *request, uint64_t token)
{
	return meets(request, token, false);
}

bool may_overtake(const struct request *granted, const struct request *waiter)
{
	const uint64_t token = granted->fates[store.restores].value;

	return meets(granted, token, true) && meets(waiter, token, false);
}

void freezes_judge_grant(const struct request *request)
{
	const uint64_t token = request->fates[store.restores].value;

	if (ON_FILE(request))
		return;
	array_each(seen, &freezes)
		must((!stood(seen, token) && world.now >= seen->until) || !covers(seen, request) ||
				opens(seen, request),
			"#%u gets a frozen name", TICKET(request));
}

static void freeze_check(const struct request *request)
{
	struct freeze_key key;

	freeze_key_parse(request->spec.names, &key);
	if (!store.restores)
		seen_get(key.name, key.label)->until =
			request->asked + term_of(request->spec.ttl_ms);
}

/* After a restore a token may stand for another hold. */
static void reason_check(const struct request *request, enum err err)
{
	const char *text = reason_of(request->under->answer.token);

	must(store.restores || (err != OK && err != ERR_EXISTS) ||
			(text && (strcmp(text, request->proposal.event.why) == 0) == (err == OK)),
		"#%u gives a reason with error %d", TICKET(request), err);
}

void freezes_judge_outcome(const struct request *request, enum err err)
{
	must(err != ERR_FROZEN || ON_FILE(request) || meets(request, 0, false) ||
			named_is_refused(request),
		"#%u is refused, but no freeze keeps it out", TICKET(request));
	if (KIND(request) == EVENT_FREEZE && err == OK)
		freeze_check(request);
	if (KIND(request) == EVENT_REASON)
		reason_check(request, err);
}
