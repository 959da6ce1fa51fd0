/* See version.h. */
#include "version.h"

#include <string.h>

#include "base/json_exact.h"
#include "memory.h"

#define FRAME_BYTES 288 /* room for a version's JSON, apart from its fields' values */

static const struct {
	const char *name, *fallback;
} fields[VERSION_FIELDS] = {
	{"name", "\"\""}, {"description", "\"\""}, {"status", "\"Draft\""}, {"metadata", "{}"}};

/* Unchanged fields are copied from `old` as JSON text, without parsing, because every node runs this function for every
 * change. */
struct version *version_new(const struct version *head, const cJSON *set, const struct version *old)
{
	size_t size = sizeof(*head) + FRAME_BYTES;
	char *values[VERSION_FIELDS], *end;
	struct version *version;

	for (int i = 0; i < VERSION_FIELDS; i++) {
		const cJSON *value = cJSON_GetObjectItemCaseSensitive(set, fields[i].name);

		values[i] = value ? allocated(json_format(value)) : NULL;
		size += values[i] ? strlen(values[i])
			: old     ? old->starts[i + 1] - old->starts[i]
				  : 0;
	}
	version = memcpy(allocated(malloc(size)), head, sizeof(*head));
	atomic_init(&version->references, 1);
	end = stpcpy(stpcpy(stpcpy(version->json, "{\"id\":\""), head->id), "\"");
	for (int i = 0; i < VERSION_FIELDS; i++) {
		version->starts[i] = (size_t)(end - version->json);
		if (old && !values[i]) {
			end = mempcpy(end, old->json + old->starts[i],
				old->starts[i + 1] - old->starts[i]);
			continue;
		}
		end = stpcpy(stpcpy(stpcpy(end, ",\""), fields[i].name), "\":");
		end = stpcpy(end, values[i] ? values[i] : fields[i].fallback);
		cJSON_free(values[i]);
	}
	version->starts[VERSION_FIELDS] = (size_t)(end - version->json);
	end = stpcpy(stpcpy(end, ",\"created_at\":\""), head->created);
	end = stpcpy(stpcpy(end, "\",\"updated_at\":\""), head->updated);
	end = stpcpy(end, "\",\"version\":");
	end += sprintf(end, "%lld}", head->number);
	version->len = (size_t)(end - version->json);
	return version;
}

void version_time(char time[ITEM_TIME_SIZE], const char *text)
{
	const size_t len = strspn(text, "0123456789-T:.Z");

	*(char *)mempcpy(time, text, len < ITEM_TIME_SIZE ? len : ITEM_TIME_SIZE - 1) = '\0';
}

struct version *version_keep(struct version *version)
{
	atomic_fetch_add(&version->references, 1);
	return version;
}

void version_drop(struct version *version)
{
	if (version && atomic_fetch_sub(&version->references, 1) == 1)
		free(version);
}

void versions_add(struct versions *list, struct version *version)
{
	if (list->count == list->room) {
		list->room = 2 * list->room + 1;
		list->at = allocated(reallocarray(list->at, list->room, sizeof(*list->at)));
	}
	list->at[list->count++] = version_keep(version);
}

void versions_clear(struct versions *list)
{
	for (size_t i = 0; i < list->count; i++)
		version_drop(list->at[i]);
	free(list->at);
	*list = (struct versions){0};
}
