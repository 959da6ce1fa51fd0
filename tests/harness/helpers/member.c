/* See member.h. */
#include "member.h"

#include <cjson/cJSON.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Returns standard input as a string, to be freed by the caller; NULL if there is no memory for it. */
static char *input_read(void)
{
	char *text = NULL;
	size_t room = 0;

	return getdelim(&text, &room, '\0', stdin) < 0 ? strdup("") : text;
}

/* Returns the member of `value` at `path`, or NULL. */
static const cJSON *member_find(const cJSON *value, const char *path)
{
	char name[64];

	while (value && *path == '.') {
		size_t len = strcspn(path + 1, ".");

		snprintf(name, sizeof(name), "%.*s", (int)len, path + 1);
		value = cJSON_GetObjectItemCaseSensitive(value, name);
		path += 1 + len;
	}
	return value;
}

static void value_print(const cJSON *value, bool raw)
{
	char *text = value ? cJSON_PrintUnformatted(value) : NULL;

	if (raw && cJSON_IsString(value))
		puts(value->valuestring);
	else if (cJSON_IsNumber(value) &&
		value->valuedouble == (double)(long long)value->valuedouble)
		printf("%lld\n", (long long)value->valuedouble); /* cJSON rounds large ones */
	else
		puts(text ? text : "null");
	cJSON_free(text);
}

bool member_print(const char *path, bool raw)
{
	char *text = input_read();
	const char *at = text;
	bool good = text;

	while (good && at[strspn(at, " \t\r\n")]) {
		cJSON *value = cJSON_ParseWithOpts(at, &at, false);

		good = value;
		if (good)
			value_print(member_find(value, path), raw);
		cJSON_Delete(value);
	}
	free(text);
	return good;
}
