/* See model.h. */
#include "model.h"

#include <ctype.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>

#include "base/json_exact.h"
#include "memory.h"
#include "core/base/utf8.h"
#include "unicode.h"

const char *model_text(const cJSON *object, const char *name)
{
	const char *text = cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(object, name));

	return text ? text : "";
}

long long model_count(const cJSON *object, const char *name)
{
	const double number = cJSON_GetNumberValue(cJSON_GetObjectItemCaseSensitive(object, name));

	return number > 0 && number < ITEM_COUNT_MAX + 1 ? (long long)number : 0;
}

static bool is_hyphen_at(int at)
{
	return at == 8 || at == 13 || at == 18 || at == 23;
}

bool model_id(const char *text, char id[ITEM_ID_SIZE])
{
	for (int at = 0; at < ITEM_ID_SIZE - 1; at++) {
		if (is_hyphen_at(at)) {
			id[at] = '-';
			text += *text == '-';
		} else if (isxdigit((unsigned char)*text)) {
			id[at] = (char)tolower((unsigned char)*text++);
		} else {
			return false;
		}
	}
	id[ITEM_ID_SIZE - 1] = '\0';
	return *text == '\0';
}

void model_new_id(char id[ITEM_ID_SIZE])
{
	unsigned char bytes[ITEM_ID_SIZE];

	if (getrandom(bytes, sizeof(bytes), 0) != sizeof(bytes))
		abort();
	for (int at = 0; at < ITEM_ID_SIZE - 1; at++)
		id[at] = is_hyphen_at(at) ? '-' : "0123456789abcdef"[bytes[at] % 16];
	id[14] = '4';
	id[19] = "89ab"[bytes[19] % 4];
	id[ITEM_ID_SIZE - 1] = '\0';
}

void model_now(char time[ITEM_TIME_SIZE])
{
	struct timespec now;
	struct tm tm;

	clock_gettime(CLOCK_REALTIME, &now);
	strftime(time, ITEM_TIME_SIZE, "%FT%T", gmtime_r(&now.tv_sec, &tm));
	snprintf(time + 19, ITEM_TIME_SIZE - 19, ".%06uZ", (unsigned)now.tv_nsec / 1000 % 1000000);
}

const char *model_status(const char *text)
{
	static const char *const statuses[] = {"Draft", "Active", "Archived", NULL};
	const char *const *status = statuses;

	while (*status && strcasecmp(*status, text) != 0)
		status++;
	return *status;
}

/* Each function named check_* returns NULL if the value is valid. Otherwise it returns the end of an error message, in
 * the form "what is wrong; what to do". */

static const char *check_nested(const cJSON *value, int depth)
{
	const char *why = NULL;

	if (depth > 32)
		return "is nested too deeply; use at most 32 levels";
	if (cJSON_IsNumber(value) && !(fabs(value->valuedouble) < 1e15))
		return "has a number of more than 15 digits; send it as a string";
	for (const cJSON *child = value->child; child && !why; child = child->next)
		why = check_nested(child, depth + 1);
	return why;
}

static const char *check_metadata(const cJSON *value)
{
	char *text = allocated(json_format(value));
	const size_t len = strlen(text);

	free(text);
	return len > 16384 ? "is too large; use at most 16384 bytes" : check_nested(value, 0);
}

static const char *check_name(const char *text)
{
	if (!text)
		return "is not a string; put it in quotes";
	if (unicode_is_blank(text))
		return "is empty; give the item a name";
	return utf8_length(text) > 200 ? "is too long; use at most 200 characters" : NULL;
}

/* Validates one member of a request's body, and adds it to `fields` unless only the server sets it. Returns NULL, or
 * the end of an error message. */
static const char *field_take(cJSON *fields, const cJSON *member)
{
	const char *name = member->string, *text = cJSON_GetStringValue(member), *why = NULL;
	char id[ITEM_ID_SIZE];

	if (cJSON_GetObjectItemCaseSensitive(fields, name))
		return "appears twice; send it once";
	if (strcmp(name, "name") == 0) {
		why = check_name(text);
	} else if (strcmp(name, "metadata") == 0) {
		why = check_metadata(member);
	} else if (strcmp(name, "description") == 0) {
		if (!(text = cJSON_IsNull(member) ? "" : text))
			return "is not a string; put it in quotes";
		if (utf8_length(text) > 4096)
			return "is too long; use at most 4096 characters";
	} else if (strcmp(name, "status") == 0) {
		if (!text || !(text = model_status(text)))
			return "is unknown; use Draft, Active or Archived";
	} else if (strcmp(name, "id") == 0) {
		if (!text || !model_id(text, id))
			return "is not a UUID; leave it out, and the server chooses one";
		text = id;
	} else if (strcmp(name, "created_at") == 0 || strcmp(name, "updated_at") == 0 ||
		strcmp(name, "version") == 0 || strcmp(name, "replicated") == 0) {
		return NULL; /* a client may send back what it has read */
	} else {
		return "is not a field; use name, description, status or metadata";
	}
	if (!why)
		cJSON_AddItemToObject(fields, name,
			allocated(text ? cJSON_CreateString(text) : cJSON_Duplicate(member, true)));
	return why;
}

cJSON *model_fields(const cJSON *body, struct field_error *field_error)
{
	cJSON *fields = allocated(cJSON_CreateObject());

	for (const cJSON *member = body->child; member; member = member->next) {
		*field_error = (struct field_error){member->string, field_take(fields, member)};
		if (field_error->why) {
			cJSON_Delete(fields);
			return NULL;
		}
	}
	return fields;
}
