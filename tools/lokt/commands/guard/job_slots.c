/* See job_slots.h. */
#include "job_slots.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/json.h"
#include "base/output.h"
#include "base/str.h"
#include "client/hold.h"
#include "client/mount/name.h"
#include "client/mount/request.h"
#include "core/base/spec.h"

static bool slot_is_named(const struct request *request, const cJSON *pool, const cJSON *slot)
{
	return names_have(request->names, str("%s.%s", pool->string, cJSON_GetStringValue(slot)));
}

/* `pool` is a member of "slot_names". */
static void names_add(cJSON *slots, const cJSON *pool, const struct request *request)
{
	int64_t unnamed = (int64_t)MAX(request->take, 1);
	char list[SLOTS_TEXT] = "";

	json_each_in(slot, pool)
		unnamed -= slot_is_named(request, pool, slot);
	json_each_in(slot, pool)
		if (slot_is_named(request, pool, slot) || unnamed-- > 0)
			text_append(list, sizeof(list), "%s%s", *list ? "," : "",
				cJSON_GetStringValue(slot));
	memory_require(cJSON_AddStringToObject(slots, pool->string, list));
}

static void numbers_add(
	cJSON *slots, const cJSON *hold, const char *name, const struct request *request)
{
	uint32_t numbers[SLOTS_MOST];
	const size_t count = slots_read(numbers, hold, name);
	char list[SLOTS_TEXT] = "";

	for (size_t i = 0; i < MIN(count, MAX(request->take, 1)); i++)
		text_append(list, sizeof(list), "%s%" PRIu32, i ? "," : "", numbers[i]);
	/* The mount numbers no holder of a lock with one slot, unless that is declared. */
	if (count > 0 || request->slots == 1)
		memory_require(cJSON_AddStringToObject(slots, name, count > 0 ? list : "0"));
}

void job_slots_add(cJSON *slots, const cJSON *hold, const char *name, const struct request *request)
{
	char names[SPEC_MAX + 1] = "", each[NAME_MAX_LEN + 1];

	json_each(pool, hold, "slot_names")
		if (names_use_pool(request->names, pool->string) &&
			!*json_text(slots, pool->string))
			names_add(slots, pool, request);
	if (json_object(hold, "slot_names"))
		return;
	for (const char *rest = name ? name : request->names; names_next(&rest, each);)
		names_insert(names, each); /* sorts them */
	for (const char *rest = names; names_next(&rest, each);)
		numbers_add(slots, hold, each, request);
}

void job_slots_clear(cJSON *slots)
{
	while (slots->child)
		cJSON_DeleteItemFromArray(slots, 0);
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

int job_slots_export(const cJSON *slots, const struct request *request)
{
	char all[SLOTS_TEXT] = "", name[NAME_MAX_LEN + 1];

	/* A hold with very many slots has no numbers. */
	for (const char *names = request->names; request->slots && names_next(&names, name);)
		unsetenv(variable_of(name));
	json_each_in(pool, slots) {
		if (setenv(variable_of(pool->string), pool->valuestring, 1) < 0)
			return errno;
		text_append(all, sizeof(all), "%s%s", *all ? " " : "", pool->valuestring);
	}
	return (*all ? setenv("LOKT_SLOT", all, 1) : unsetenv("LOKT_SLOT")) < 0 ? errno : 0;
}

const char *job_slots_outer(const char *pool)
{
	return getenv(variable_of(pool));
}
