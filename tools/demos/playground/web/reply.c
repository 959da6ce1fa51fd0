/* Sends HTTP replies, including error replies. */
#include <assert.h>
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/json_exact.h"
#include "request.h"

void http_set_header(struct http_request *request, const char *name, const char *value)
{
	assert(request->header_count < REPLY_HEADERS_MAX);
	request->headers[request->header_count].name = name;
	request->headers[request->header_count++].value = strdup(value);
}

static bool add_header(struct MHD_Response *response, const char *name, const char *value)
{
	return value && MHD_add_response_header(response, name, value) == MHD_YES;
}

void reply_send(struct http_request *request, unsigned status, const char *type,
	struct MHD_Response *response)
{
	bool complete;

	if (!response)
		return;
	complete = (!type || add_header(response, "Content-Type", type)) &&
		add_header(response, "Cache-Control", "no-store") &&
		add_header(response, "X-Content-Type-Options", "nosniff");
	for (int i = 0; complete && i < request->header_count; i++)
		complete =
			add_header(response, request->headers[i].name, request->headers[i].value);
	if (!complete || request->response) {
		MHD_destroy_response(response);
		return;
	}
	request->response = response;
	request->status = status;
}

void http_json_text(struct http_request *request, unsigned status, const char *text)
{
	reply_send(request, status, *text ? "application/json" : NULL,
		MHD_create_response_from_buffer(strlen(text), (void *)text, MHD_RESPMEM_MUST_COPY));
}

void http_json(struct http_request *request, unsigned status, cJSON *json)
{
	char *text = json_format(json);

	if (status == 204 || status == 304)
		http_json_text(request, status, "");
	else if (text)
		http_json_text(request, status, text);
	else
		http_json_text(
			request, 500, "{\"error\":\"cannot reply: out of memory; try again\"}");
	free(text);
	cJSON_Delete(json);
}

/* Returns an object whose only member is the formatted text, or NULL. */
__attribute__((format(printf, 2, 0))) static cJSON *sentence(
	const char *key, const char *format, va_list arguments)
{
	cJSON *json;
	char *text;

	if (vasprintf(&text, format, arguments) < 0)
		return NULL;
	json = cJSON_CreateObject();
	cJSON_AddStringToObject(json, key, text);
	free(text);
	return json;
}

void http_message(struct http_request *request, unsigned status, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	http_json(request, status, sentence("message", format, arguments));
	va_end(arguments);
}

void http_error(
	struct http_request *request, unsigned status, const char *field, const char *format, ...)
{
	va_list arguments;
	cJSON *json;

	va_start(arguments, format);
	json = sentence("error", format, arguments);
	va_end(arguments);
	if (field)
		cJSON_AddStringToObject(json, "field", field);
	http_json(request, status, json);
}

static void unavailable(struct http_request *request, const char *what, const char *why)
{
	http_set_header(request, "Retry-After", "1");
	http_error(request, 503, NULL,
		"%s: the mount of node %d %s; try again, or use another node", what,
		request->options->node_id, why);
}

void http_mount_error(struct http_request *request, const char *what, int error)
{
	switch (error) {
	case ENOENT:
	case ENOTCONN:
	case ECONNABORTED:
	case ESHUTDOWN: unavailable(request, what, "is not running"); break;
	case EIO: unavailable(request, what, "cannot reach a majority of the cluster"); break;
	case ESTALE:
	case EINTR: unavailable(request, what, "was interrupted"); break;
	case EAGAIN:
	case ETIMEDOUT:
	case ENOLCK: unavailable(request, what, "is busy"); break;
	case ENOSPC:
	case EDQUOT:
		http_error(request, 507, NULL, "%s: the mount is full; delete some items", what);
		break;
	default:
		http_error(request, 500, NULL, "%s: %s; see the logs in %s", what, strerror(error),
			request->options->dir);
	}
}
