/* See any_change.h. */
#include "any_change.h"

#include <stdio.h>

#include "check.h"
#include "core/state/node.h"
#include "deed.h"

#define NAMES 8 /* few, so that changes often meet */

/* Returns a place for a change, mostly in an existing folder. */
static struct location any_place(const struct engine *engine, uint64_t *seed)
{
	const struct node *node = node_after(engine, check_random(seed) % node_next(engine));
	const bool folder = node && node->type == NODE_FOLDER;
	struct location place = {
		.folder = folder ? node->number : NODE_RUN + check_random(seed) % 2};

	snprintf(place.name, sizeof(place.name), "n%d", (int)(check_random(seed) % NAMES));
	return place;
}

enum record_kind any_change(const struct engine *engine, uint64_t *seed, struct change *change)
{
	static const enum record_kind kinds[] = {RECORD_CREATE, RECORD_CREATE, RECORD_CREATE,
		RECORD_LINK, RECORD_REMOVE, RECORD_RENAME, RECORD_RENAME, RECORD_CHANGE,
		RECORD_WRITE, RECORD_FORGET};
	const enum record_kind kind = kinds[check_random(seed) % 10];

	*change = (struct change){.node = check_random(seed) % node_next(engine),
		.type = check_random(seed) % 3,
		.mode = check_random(seed) % 07777,
		.owner = 1000 + check_random(seed) % 3,
		.size = check_random(seed) % 5000,
		.atime_ns = (int64_t)check_random(seed),
		.mtime_ns = (int64_t)check_random(seed),
		.exchange = check_random(seed) % 4 == 0,
		.keep = check_random(seed) % 4 == 0,
		.at = any_place(engine, seed),
		.to = any_place(engine, seed)};
	if (kind == RECORD_REMOVE || kind == RECORD_RENAME)
		change->open = check_random(seed) % 4 == 0;
	return kind;
}

void changes_any(struct world *w, const char *who, uint64_t seed)
{
	char owner[OWNER_MAX + 1];
	struct change change;
	struct event event = {.record = any_change(w->engine, &seed, &change),
		.who = actor_of(who, owner),
		.change = &change};

	event.kind = event.record == RECORD_WRITE ? EVENT_WRITE : EVENT_CHANGE;
	event.id = request_add(w, &event, who, "file");
	world_step(w, &event);
}
