/* See denial.h. */
#include "denial.h"

#include <stdlib.h>
#include <string.h>

#include "health.h"
#include "state.h"

#define WINDOW_MS 1000

struct key {
	const char *names;
	uint32_t uid;
	enum reason reason;
	uint64_t cooldown; /* as record::cooldown */
	bool visitor;      /* a visitor's denials are counted apart from those of the job */
};

struct denial {
	struct tree_node by_key; /* engine::denials */
	struct timer timer;      /* engine::quiets */
	struct key key;          /* its names are those below */
	uint64_t count;          /* since the last line */
	uint64_t waited_ms;      /* the longest of those counted */
	int32_t pid;             /* of the last one counted */
	uint32_t host;           /* of `pid`, as process_id::host */
	char owner[OWNER_MAX + 1];
	char names[];
};

int denial_compare(const void *key, const struct tree_node *node)
{
	const struct key *a = key, *b = &container_of(node, const struct denial, by_key)->key;

	if (a->uid != b->uid)
		return a->uid < b->uid ? -1 : 1;
	if (a->reason != b->reason)
		return a->reason < b->reason ? -1 : 1;
	if (a->cooldown != b->cooldown)
		return a->cooldown < b->cooldown ? -1 : 1;
	if (a->visitor != b->visitor)
		return a->visitor ? 1 : -1;
	return strcmp(a->names, b->names);
}

/* Starts to count denials like the one just logged, until `end_ns`. Returns NULL without memory; the next denial then
 * gets a line of its own. */
static struct denial *denial_create(struct engine *engine, const struct key *key, uint64_t end_ns)
{
	size_t len = strlen(key->names) + 1;
	struct denial *denial = engine_alloc(engine, sizeof(*denial) + len);

	if (!denial)
		return NULL;
	*denial = (struct denial){.key = *key};
	denial->key.names = denial->names;
	memcpy(denial->names, key->names, len);
	timer_init(&denial->timer);
	timer_set(&engine->quiets, &denial->timer, end_ns);
	tree_insert(&engine->denials, &denial->key, &denial->by_key);
	return denial;
}

static void denial_destroy(struct engine *engine, struct denial *denial)
{
	timer_set(&engine->quiets, &denial->timer, NEVER);
	tree_remove(&engine->denials, &denial->by_key);
	free(denial);
}

static struct record *denial_record(
	const struct engine *engine, const struct key *key, struct effects *fx)
{
	struct record *record = effects_record(fx, RECORD_DENY, engine->now.wall_ms);

	strcpy(record->names, key->names);
	record->uid = key->uid;
	record->reason = key->reason;
	record->cooldown = key->cooldown;
	if (key->visitor)
		jobs_no_run_of(engine, key->names, key->uid, record->no_run_of);
	if (key->reason == REASON_FROZEN && settings_have_version_6(&engine->settings))
		record->running = jobs_are_running(engine, key->names, key->uid);
	return record;
}

static bool is_visitor(const struct engine *engine, const char *names, uint32_t uid)
{
	char no_run_of[SPEC_MAX + 1];

	jobs_no_run_of(engine, names, uid, no_run_of);
	return *no_run_of != '\0';
}

bool deny_for(struct engine *engine, const char *names, const struct actor *who, enum reason reason,
	struct denial_note note, const char *more, struct effects *fx)
{
	const bool visitor = note.may_be_visitor && is_visitor(engine, names, who->uid);
	struct key key = {names, who->uid, reason, note.cooldown, visitor};
	struct tree_node *node = tree_find(&engine->denials, &key);

	engine->counters.denials[reason]++;
	if (node) {
		struct denial *denial = container_of(node, struct denial, by_key);

		denial->count++;
		if (note.waited_ms > denial->waited_ms)
			denial->waited_ms = note.waited_ms;
		denial->pid = who->process.pid;
		denial->host = who->process.host;
		strcpy(denial->owner, who->owner);
		return false;
	}
	struct record *record = denial_record(engine, &key, fx);

	strcpy(record->owner, who->owner);
	record->pid = who->process.pid;
	record->host = who->process.host;
	record->waited_ms = note.waited_ms;
	record->more = more;
	if (reason != REASON_SUPERSEDED) /* each of those is a job that will never run */
		denial_create(engine, &key, deadline_after(engine->now.mono_ns, WINDOW_MS));
	return true;
}

bool deny(struct engine *engine, const char *names, const struct actor *who, enum reason reason,
	const char *more, struct effects *fx)
{
	return deny_for(engine, names, who, reason, (struct denial_note){0}, more, fx);
}

void denial_quiet(struct engine *engine, struct timer *timer, struct effects *fx)
{
	struct denial *denial = container_of(timer, struct denial, timer);

	if (denial->count == 0) {
		denial_destroy(engine, denial);
		return;
	}
	struct record *record = denial_record(engine, &denial->key, fx);

	strcpy(record->owner, denial->owner);
	record->pid = denial->pid;
	record->host = denial->host;
	record->count = denial->count;
	record->waited_ms = denial->waited_ms;
	denial->count = denial->waited_ms = 0;
	timer_set(&engine->quiets, timer, deadline_after(engine->now.mono_ns, WINDOW_MS));
}

void denials_end(struct engine *engine)
{
	for (struct tree_node *n = tree_first(&engine->denials); n; n = tree_next(n))
		timer_set(&engine->quiets, &container_of(n, struct denial, by_key)->timer, 0);
}

void denials_write(const struct engine *engine, struct text *text)
{
	for (struct tree_node *n = tree_first(&engine->quiets.armed); n; n = tree_next(n)) {
		const struct denial *denial = container_of(n, struct denial, timer.node);
		struct record part = record_new(PART_DENIAL, 0);

		strcpy(part.names, denial->names);
		strcpy(part.owner, denial->owner);
		part.uid = denial->key.uid;
		part.reason = denial->key.reason;
		part.cooldown = denial->key.cooldown;
		if (denial->key.visitor)
			strcpy(part.no_run_of, denial->names);
		part.count = denial->count;
		part.waited_ms = denial->waited_ms;
		part.pid = denial->pid;
		part.host = denial->host;
		part.until_ns = denial->timer.deadline_ns;
		record_write_part(&part, text);
	}
}

int denial_restore(struct engine *engine, const struct record *part)
{
	const struct key key = {
		part->names, part->uid, part->reason, part->cooldown, *part->no_run_of != '\0'};
	struct denial *denial;

	if (part->until_ns == NEVER || tree_find(&engine->denials, &key))
		return ERR_CORRUPT;
	if (!(denial = denial_create(engine, &key, part->until_ns)))
		return ERR_NO_MEMORY;
	denial->count = part->count;
	denial->waited_ms = part->waited_ms;
	denial->pid = part->pid;
	denial->host = part->host;
	strcpy(denial->owner, part->owner);
	return OK;
}

void denials_hosts(
	const struct engine *engine, void (*use)(void *context, uint32_t host), void *context)
{
	for (struct tree_node *n = tree_first(&engine->denials); n; n = tree_next(n))
		use(context, container_of(n, struct denial, by_key)->host);
}

void denials_finish(struct engine *engine)
{
	struct tree_node *node;

	while ((node = tree_first(&engine->denials)))
		denial_destroy(engine, container_of(node, struct denial, by_key));
}
