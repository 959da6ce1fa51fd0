/* See version.h. */
#include "version.h"

#include <string.h>

#include "memory.h"

struct version *version_new(const cJSON *item, long long seq)
{
	char *json = allocated(cJSON_PrintUnformatted(item));
	struct version *version = allocated(malloc(sizeof(*version) + strlen(json) + 1));

	atomic_init(&version->references, 1);
	version->number = model_count(item, "version");
	version->seq = seq;
	snprintf(version->id, sizeof(version->id), "%s", model_text(item, "id"));
	snprintf(version->created, sizeof(version->created), "%s", model_text(item, "created_at"));
	strcpy(version->json, json);
	free(json);
	return version;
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
