/* See body_fields.h. */
#include "body_fields.h"

#include <ctype.h>
#include <limits.h>
#include <string.h>

#include "core/base/err.h"
#include "core/base/path.h"

enum { SECONDS_MAX = 3600, REASON_BYTES = 127 };

const cJSON *field_get(const struct http_request *request, const char *key)
{
	return cJSON_GetObjectItemCaseSensitive(http_body(request), key);
}

bool field_refuse(struct http_request *request, const char *field, const char *wanted)
{
	http_error(request, 400, field, "invalid request: %s is %s; use %s", field,
		field_get(request, field) ? "not valid" : "missing", wanted);
	return false;
}

static bool is_file(const char *text)
{
	char name[NAME_MAX_LEN + 1];

	return path_name(text, name) && !strcmp(text, name);
}

static bool is_group(const char *text)
{
	for (size_t size; name_check(text, size = strcspn(text, "+")) == OK; text += size + 1)
		if (!text[size])
			return true;
	return false;
}

bool is_lock_name(const char *text, int also)
{
	return text &&
		(name_check(text, strlen(text)) == OK || (also & OR_FILE && is_file(text)) ||
			(also & OR_ALL && !strcmp(text, "@all")) ||
			(also & OR_GROUP && strlen(text) <= NAME_MAX && is_group(text)));
}

bool field_name(struct http_request *request, const char *key, int also, const char **name)
{
	*name = cJSON_GetStringValue(field_get(request, key));
	return is_lock_name(*name, also) ||
		field_refuse(request, key,
			"1 to 128 letters, digits, dots, dashes or underscores, "
			"and do not begin with a dot or dash");
}

bool field_seconds(struct http_request *request, const char *key, double *seconds)
{
	double given = cJSON_GetNumberValue(field_get(request, key));

	if (!(given >= 0.001 && given <= SECONDS_MAX))
		return field_refuse(request, key, "a number from 0.001 to 3600");
	*seconds = (int)(given * 1000 + 0.5) / 1000.0;
	return true;
}

bool field_reason(struct http_request *request, const char **reason)
{
	const cJSON *given = field_get(request, "reason");
	const char *text = *reason = given ? cJSON_GetStringValue(given) : "";
	bool valid = text && strlen(text) <= REASON_BYTES;

	for (; valid && *text; text++)
		valid = !iscntrl((unsigned char)*text);
	return valid || field_refuse(request, "reason", "one line of at most 127 bytes");
}

bool field_token(struct http_request *request, long long *token)
{
	double number = cJSON_GetNumberValue(field_get(request, "token"));

	if (!(number >= 1 && number < 0x1p53) || number != (double)(long long)number)
		return field_refuse(request, "token", "the holder's token as a number");
	*token = (long long)number;
	return true;
}

bool field_flag(struct http_request *request, const char *key, bool *flag)
{
	const cJSON *given = field_get(request, key);

	*flag = cJSON_IsTrue(given);
	return !given || cJSON_IsBool(given) || field_refuse(request, key, "true or false");
}
