/* Declares what the playground's HTTP handlers use to define routes, read requests and send replies.
 *
 * Handlers run concurrently on worker threads, and may block. A handler replies exactly once. All strings of a request
 * are valid UTF-8, and live until its handler returns. */
#ifndef TOOLS_PLAYGROUND_WEB_HTTP_H
#define TOOLS_PLAYGROUND_WEB_HTTP_H

#include <cjson/cJSON.h>
#include <stdbool.h>

#include "web.h"

/* The largest body of a request, in bytes. */
enum { HTTP_BODY_MAX = 128 * 1024 };

/* One request. */
struct http_request;

/* The least role that may use a route. ROLE_NONE needs no login. */
enum http_role { ROLE_NONE, ROLE_VIEWER, ROLE_OPERATOR, ROLE_ADMIN };

/* One endpoint. The first route that matches is used, and a GET route also answers HEAD. */
struct http_route {
	const char *method;
	const char *path; /* one segment may be `:id` */
	enum http_role role;
	void (*handle)(struct http_request *request);
	bool prompt; /* the handler never blocks, so it needs no worker */
};

/* A part of the API. */
struct http_module {
	const struct http_route *routes; /* ends with {0} */
	/* Optional. Runs before the first request and must not wait for the mount. It may start
	 * threads. Returns false, after printing why, if the server must not start. */
	bool (*start)(const struct web_options *options);
};

/* The parts of the API. */
extern const struct http_module cluster_module, mosaic_module, items_module, locks_module,
	events_module, login_module, security_module;

/* Keeps a request after its handler has returned. Any thread may then reply, and calls http_finish(). */
void http_defer(struct http_request *request);
void http_finish(struct http_request *request);

/* Returns the server's settings. */
const struct web_options *http_options(const struct http_request *request);

/* Returns the decoded segment that `:id` matched. It is not empty and has no slash. */
const char *http_id(const struct http_request *request);

/* Returns a decoded parameter of the query, or NULL. */
const char *http_query(const struct http_request *request, const char *name);

/* Reads a whole number from the query; an absent or empty one leaves `value` unchanged.
 * Returns false, after replying 400, if it is not a number from `min` to `max`. */
bool http_query_number(struct http_request *request, const char *name, long long min, long long max,
	long long *value);

/* Returns a header of the request, or NULL. Its bytes are not checked. */
const char *http_header(const struct http_request *request, const char *name);

/* Returns a cookie of the request, or NULL. Its bytes are not checked. */
const char *http_cookie(const struct http_request *request, const char *name);

/* Returns the body, a JSON object that the request owns. An empty body is `{}`; the server refuses
 * other bodies before the handler runs. */
cJSON *http_body(const struct http_request *request);

/* Adds a header to the reply that follows. `name` must be a constant; `value` is copied. */
void http_set_header(struct http_request *request, const char *name, const char *value);

/* Replies with `json` and deletes it. NULL is no body with status 204 or 304, and otherwise means
 * that memory ran out. */
void http_json(struct http_request *request, unsigned status, cJSON *json);

/* Replies with a copy of `text`, which is JSON already. */
void http_json_text(struct http_request *request, unsigned status, const char *text);

/* Replies {"message": ...}. */
void http_message(struct http_request *request, unsigned status, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Replies {"error": "what failed: why; what to do", "field": ...}. `field` may be NULL. */
void http_error(struct http_request *request, unsigned status, const char *field,
	const char *format, ...) __attribute__((format(printf, 4, 5)));

/* Replies that `what` ("cannot read the item") failed on the mount with errno `error`:
 * 503 if the mount is away or cut off from its cluster, 507 if it is full, otherwise 500. */
void http_mount_error(struct http_request *request, const char *what, int error);

#endif
