/* See job_deed.h. */
#include "job_deed.h"

#include <string.h>

#include "core/view/jobs.h"

void ends(struct world *world, uint64_t id, uint32_t outcome)
{
	CHECK(got(world, id, OK));
	reports(world, id, outcome);
	closes_id(world, id);
}

void runs(struct world *world, const char *who, const char *spec, uint32_t outcome)
{
	ends(world, opens(world, who, spec), outcome);
}

/* The caller finishes the text. */
static struct text records_of(const struct world *world, const char *name)
{
	struct view view = world_view(world, world->engine);
	struct text text = {0};

	view.mount_uid = MOUNT_OWNER;
	view_jobs(&view, name, &text);
	text_add(&text, "", 1);
	CHECK(!text.failed);
	return text;
}

bool shows(const struct world *world, const char *name, const char *wanted)
{
	struct text text = records_of(world, name);
	const bool has = strstr(text.data, wanted);

	text_finish(&text);
	return has;
}

bool in_trouble(struct world *world, const char *name)
{
	struct text before = records_of(world, NULL);

	world_survive(world);
	CHECK(shows(world, NULL, before.data));
	world_checkpoint(world);
	world_survive(world);
	CHECK(shows(world, NULL, before.data));
	text_finish(&before);
	return shows(world, name, TROUBLE);
}
