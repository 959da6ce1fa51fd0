/* See plain.h. */
#include "plain.h"

#include <stdint.h>
#include <string.h>

#define EXACT_MAX                                                                                  \
	(1ULL << 53) /* a line with a larger number is left to json_parse(), which keeps its digits */

/* Returns true if all bytes are printable ASCII, and none is a backslash. It has no branch, so that it can be vectorized. */
static bool is_plain(const char *line, size_t len)
{
	unsigned char odd = 0;

	for (size_t i = 0; i < len; i++)
		odd |= (unsigned char)(line[i] - ' ') > '~' - ' ';
	return !odd && !memchr(line, '\\', len);
}

/* Takes the string whose opening quote is at `at`, and ends it with a NUL. Returns what follows, or NULL if there is no string. */
static char *string_take(char *at, char **string)
{
	char *end = *at == '"' ? strchr(at + 1, '"') : nullptr;

	if (!end)
		return nullptr;
	*string = at + 1;
	*end = '\0';
	return end + 1;
}

/* Takes a key and its value. Returns what follows, or NULL. */
static char *member_take(char *at, cJSON *member)
{
	uint64_t number = 0;

	*member = (cJSON){.type = cJSON_String};
	if (!(at = string_take(at, &member->string)) || *at++ != ':')
		return nullptr;
	if (*at < '0' || *at > '9')
		return string_take(at, &member->valuestring);
	for (; *at >= '0' && *at <= '9' && number < EXACT_MAX / 10; at++)
		number = number * 10 + (uint64_t)(*at - '0');
	member->type = cJSON_Number;
	member->valuedouble = (double)number;
	return at;
}

bool plain_parse(struct plain *plain, const char *line, size_t len)
{
	if (len >= sizeof(plain->text) || *line != '{' || !is_plain(line, len))
		return false;
	char *at = memcpy(plain->text, line, len + 1);
	const cJSON *const end = plain->members + sizeof(plain->members) / sizeof(cJSON);

	plain->object = (cJSON){.type = cJSON_Object, .child = plain->members};
	for (cJSON *member = plain->members; member < end; member++) {
		if (!(at = member_take(at + 1, member)))
			break;
		if (*at != ',')
			return strcmp(at, "}") == 0;
		member->next = member + 1;
	}
	return false;
}

const struct event *plain_event(struct plain *plain)
{
	event_decode_flat(&plain->event, &plain->object);
	return &plain->event;
}
