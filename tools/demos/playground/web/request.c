/* Reads and validates the HTTP request that a client has sent. */
#include "request.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/utf8.h"

static bool is_utf8(const char *text)
{
	return utf8_length(text) >= 0;
}

/* Returns true if `json` contains \u0000, or \u without four hexadecimal digits. cJSON would silently end the string
 * there. */
static bool has_bad_escape(const char *json)
{
	for (const char *at = json; (at = strchr(at, '\\')) && at[1]; at += 2)
		if (at[1] == 'u' &&
			(!strncmp(at + 2, "0000", 4) ||
				strspn(at + 2, "0123456789abcdefABCDEF") < 4))
			return true;
	return false;
}

static enum MHD_Result check_parameter(
	void *valid, enum MHD_ValueKind kind, const char *name, const char *value)
{
	(void)kind;
	if (!is_utf8(name) || (value && !is_utf8(value)))
		*(bool *)valid = false;
	return MHD_YES;
}

bool request_receive(struct http_request *request, const char *data, size_t size)
{
	size_t before = request->received;
	char *text;

	request->received += size;
	if (request->received > HTTP_BODY_MAX)
		return true;
	if (!(text = realloc(request->text, request->received + 1)))
		return false;
	memcpy(text + before, data, size);
	text[request->received] = '\0';
	request->text = text;
	return true;
}

static bool parse_body(struct http_request *request)
{
	const char *text = request->text ? request->text : "{}", *end = text;

	if (request->received > HTTP_BODY_MAX)
		http_error(request, 413, NULL,
			"cannot read the body: it is too large; send at most %d bytes",
			HTTP_BODY_MAX);
	else if (strlen(text) < request->received || !is_utf8(text) || has_bad_escape(text))
		http_error(request, 400, NULL,
			"cannot read the body: it has an invalid character; send UTF-8 without NUL");
	else if (!(request->body = cJSON_ParseWithOpts(text, &end, true)))
		http_error(request, 400, NULL,
			"cannot read the body: invalid JSON at byte %td; send one JSON object",
			end - text);
	else if (!cJSON_IsObject(request->body))
		http_error(request, 400, NULL,
			"cannot read the body: it is not an object; send one JSON object");
	else
		return true;
	return false;
}

bool request_parse(struct http_request *request)
{
	bool valid = is_utf8(request->path);

	MHD_get_connection_values(
		request->connection, MHD_GET_ARGUMENT_KIND, check_parameter, &valid);
	if (!valid)
		http_error(request, 400, NULL,
			"cannot read the URL: it has an invalid character; send UTF-8 without NUL");
	return valid && parse_body(request);
}

bool request_number(const char *text, long long *value)
{
	char *end;

	errno = 0;
	*value = strtoll(text, &end, 10);
	return isdigit((unsigned char)text[*text == '-']) && !*end && !errno;
}

void request_free(struct http_request *request)
{
	if (!request)
		return;
	for (int i = 0; i < request->header_count; i++)
		free(request->headers[i].value);
	if (request->response)
		MHD_destroy_response(request->response);
	cJSON_Delete(request->body);
	free(request->text);
	free(request);
}

const struct web_options *http_options(const struct http_request *request)
{
	return request->options;
}

const char *http_id(const struct http_request *request)
{
	return request->id;
}

const char *http_query(const struct http_request *request, const char *name)
{
	return MHD_lookup_connection_value(request->connection, MHD_GET_ARGUMENT_KIND, name);
}

bool http_query_number(struct http_request *request, const char *name, long long min, long long max,
	long long *value)
{
	const char *text = http_query(request, name);

	if (!text || !*text || (request_number(text, value) && *value >= min && *value <= max))
		return true;
	http_error(request, 400, name,
		"cannot read the query: %s is not valid; use a whole number from %lld to %lld",
		name, min, max);
	return false;
}

const char *http_header(const struct http_request *request, const char *name)
{
	return MHD_lookup_connection_value(request->connection, MHD_HEADER_KIND, name);
}

const char *http_cookie(const struct http_request *request, const char *name)
{
	return MHD_lookup_connection_value(request->connection, MHD_COOKIE_KIND, name);
}

cJSON *http_body(const struct http_request *request)
{
	return request->body;
}
