/* See declared_deed.h. */
#include "declared_deed.h"

#include <string.h>

#include "deed.h"

static void (*next_step)(struct engine *engine, const struct event *event, struct effects *fx);

static void wary_step(struct engine *engine, const struct event *event, struct effects *fx)
{
	struct event noted = *event;

	noted.who.barred = event->spec != NULL;
	noted.who.group = (struct group_note){
		.gid = TEAM, .known = true, .member = event->who.uid % 100 == 1 + 'm' - 'a'};
	next_step(engine, &noted, fx);
}

struct world *world_wary(struct world *world)
{
	next_step = world->step;
	world->step = wary_step;
	return world;
}

enum err changes_as(
	struct world *world, const char *who, enum record_kind kind, struct change change)
{
	char owner[OWNER_MAX + 1];
	struct event event = {.kind = EVENT_CHANGE,
		.record = kind,
		.change = &change,
		.who = actor_of(who, owner)};

	event.id = request_add(world, &event, who, "file");
	world_step(world, &event);
	CHECK(!pending(world, event.id));
	return world->requests[event.id - 1].err;
}

struct location in_declared(const char *file)
{
	struct location place = {.folder = NODE_DECLARED};

	strcpy(place.name, file);
	return place;
}

enum err declares(struct world *world, const char *file, uint32_t mode)
{
	return changes_as(world, "root", RECORD_CREATE,
		(struct change){.mode = mode, .gid = TEAM, .at = in_declared(file)});
}

enum err redeclares(struct world *world, const char *from, const char *to)
{
	return changes_as(world, "root", RECORD_RENAME,
		(struct change){.at = in_declared(from), .to = in_declared(to)});
}

enum err undeclares(struct world *world, const char *file)
{
	return changes_as(world, "root", RECORD_REMOVE, (struct change){.at = in_declared(file)});
}

enum err gives(struct world *world, const char *file, const char *whom, uint32_t mode)
{
	const struct dentry *entry = entry_find(node_find(world->engine, NODE_DECLARED), file);
	char owner[OWNER_MAX + 1];

	if (!entry)
		return ERR_ABSENT;
	return changes_as(world, "root", RECORD_CHANGE,
		(struct change){.node = entry->node->number,
			.owner = actor_of(whom, owner).uid,
			.gid = entry->node->gid,
			.mode = mode});
}

const char *governor_of(const struct world *world, const char *name)
{
	struct declaration found;

	return declaration_of(world->engine, name, &found) ? found.entry->name : "";
}
