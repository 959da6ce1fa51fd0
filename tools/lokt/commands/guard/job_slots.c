/* See job_slots.h. */
#include "job_slots.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/output.h"
#include "base/str.h"
#include "client/hold.h"
#include "client/mount/name.h"
#include "client/mount/request.h"
#include "client/view/view.h"
#include "core/base/spec.h"

static bool slot_is_named(const struct request *request, const char *pool, const char *slot)
{
	return names_have(request->names, str("%s.%s", pool, slot));
}

static void pool_add(struct job_slots *slots, const char *name, const char *list)
{
	const struct job_pool pool = {str("%s", name), str("%s", list)};

	array_add(slots, pool);
	memory_require(slots->failed ? nullptr : slots);
}

static bool pool_is_added(const struct job_slots *slots, const char *name)
{
	array_each(pool, slots)
		if (strcmp(pool->name, name) == 0)
			return true;
	return false;
}

static void names_add(
	struct job_slots *slots, const struct pool_slots *pool, const struct request *request)
{
	int64_t unnamed = (int64_t)MAX(request->take, 1);
	char list[SLOTS_TEXT] = "";

	view_each(slot, pool, slots)
		unnamed -= slot_is_named(request, pool->pool, slot->text);
	view_each(slot, pool, slots)
		if (slot_is_named(request, pool->pool, slot->text) || unnamed-- > 0)
			text_append(list, sizeof(list), "%s%s", *list ? "," : "", slot->text);
	pool_add(slots, pool->pool, list);
}

static void numbers_add(struct job_slots *slots, const struct party *hold, const char *name,
	const struct request *request)
{
	uint32_t numbers[SLOTS_MOST];
	const size_t count = slots_read(numbers, hold, name);
	char list[SLOTS_TEXT] = "";

	for (size_t i = 0; i < MIN(count, MAX(request->take, 1)); i++)
		text_append(list, sizeof(list), "%s%" PRIu32, i ? "," : "", numbers[i]);
	/* The mount numbers no holder of a lock with one slot, unless that is declared. */
	if (count > 0 || request->slots == 1)
		pool_add(slots, name, count > 0 ? list : "0");
}

void job_slots_add(struct job_slots *slots, const struct party *hold, const char *name,
	const struct request *request)
{
	char names[SPEC_MAX + 1] = "", each[NAME_MAX_LEN + 1];

	view_each(pool, hold, pools)
		if (names_use_pool(request->names, pool->pool) && !pool_is_added(slots, pool->pool))
			names_add(slots, pool, request);
	if (hold->pools)
		return;
	for (const char *rest = name ? name : request->names; names_next(&rest, each);)
		names_insert(names, each); /* sorts them */
	for (const char *rest = names; names_next(&rest, each);)
		numbers_add(slots, hold, each, request);
}

void job_slots_clear(struct job_slots *slots)
{
	array_finish(slots);
}

static const char *variable_of(const char *pool)
{
	static char variable[sizeof("LOKT_SLOT_") + NAME_MAX_LEN];
	char *at = stpcpy(variable, "LOKT_SLOT_");

	for (; *pool; pool++)
		*at++ = isalnum((unsigned char)*pool) ? *pool : '_';
	*at = '\0';
	return variable;
}

int job_slots_export(const struct job_slots *slots, const struct request *request)
{
	char all[SLOTS_TEXT] = "", name[NAME_MAX_LEN + 1];

	/* A hold with very many slots has no numbers. */
	for (const char *names = request->names; request->slots && names_next(&names, name);)
		unsetenv(variable_of(name));
	array_each(pool, slots) {
		if (setenv(variable_of(pool->name), pool->slots, 1) < 0)
			return errno;
		text_append(all, sizeof(all), "%s%s", *all ? " " : "", pool->slots);
	}
	return (*all ? setenv("LOKT_SLOT", all, 1) : unsetenv("LOKT_SLOT")) < 0 ? errno : 0;
}

const char *job_slots_outer(const char *pool)
{
	return getenv(variable_of(pool));
}
