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

/* An HTTP request that is being handled. request.h defines its members. */
struct http_request;

/* The login roles, from the least to the most privileged. A route names the lowest role that may use it; ROLE_NONE needs
 * no login. */
enum http_role { ROLE_NONE, ROLE_VIEWER, ROLE_OPERATOR, ROLE_ADMIN };

/* One endpoint. The first route that matches is used, and a GET route also answers HEAD. */
struct http_route {
	const char *method;
	const char *path; /* the URL path; one segment may be the placeholder `:id` */
	enum http_role role;
	void (*handle)(struct http_request *request);
	bool prompt; /* true if the handler never blocks, so that it needs no worker thread */
};

/* A group of related HTTP routes, with an optional function that initializes them. */
struct http_module {
	const struct http_route *routes; /* an array that ends with a zeroed route */
	/* Initializes the module before the first request; may be NULL. It may start threads, but must not wait for the
	 * mount. Returns false after a message if the web server must not start. */
	bool (*start)(const struct web_options *options);
};

/* The groups of routes that make up the playground's HTTP API. */
extern const struct http_module cluster_module, mosaic_module, items_module, locks_module,
	jobs_module, events_module, login_module, security_module;

/* http_defer() keeps a request alive after its handler has returned. Any thread may then send the reply, and must call
 * http_finish() afterwards. */
void http_defer(struct http_request *request);
void http_finish(struct http_request *request);

/* Returns the server's settings. */
const struct web_options *http_options(const struct http_request *request);

/* Returns the decoded segment of the URL path that matched `:id` in the route. It is not empty and has no slash. */
const char *http_id(const struct http_request *request);

/* Returns the decoded value of the URL's query parameter `name`, or NULL if it is absent. */
const char *http_query(const struct http_request *request, const char *name);

/* Reads the URL's query parameter `name` into `*value`, which stays unchanged if the parameter is absent or empty.
 * Returns false, after replying with status 400, if it is not an integer from `min` to `max`. */
bool http_query_number(struct http_request *request, const char *name, long long min, long long max,
	long long *value);

/* Returns the value of the request's header `name`, or NULL. The value may be invalid UTF-8. */
const char *http_header(const struct http_request *request, const char *name);

/* Returns the value of the request's cookie `name`, or NULL. The value may be invalid UTF-8. */
const char *http_cookie(const struct http_request *request, const char *name);

/* Returns the request's body as a JSON object, which the request owns. An empty body gives `{}`. A body that is not a
 * JSON object is refused before the handler runs. */
cJSON *http_body(const struct http_request *request);

/* Adds a header to the request's reply. Call it before replying. `name` must be a constant; `value` is copied. */
void http_set_header(struct http_request *request, const char *name, const char *value);

/* Replies with `json`, and deletes it. With status 204 or 304 the reply has no body. With any other status, a NULL `json`
 * is reported as out of memory, with status 500. */
void http_json(struct http_request *request, unsigned status, cJSON *json);

/* Replies with a copy of `text`, which is JSON already. */
void http_json_text(struct http_request *request, unsigned status, const char *text);

/* Replies with a JSON object whose member "message" is the formatted text. */
void http_message(struct http_request *request, unsigned status, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Replies with a JSON object whose member "error" is the formatted text, in the form "what failed: why; what to do".
 * `field` names the invalid input for the member "field", or is NULL. */
void http_error(struct http_request *request, unsigned status, const char *field,
	const char *format, ...) __attribute__((format(printf, 4, 5)));

/* Sends the error reply for a file operation on the mount that failed with errno `error`. `what` begins the message, as
 * in "cannot read the item". The status is 503 if the mount is missing, busy or cut off from its cluster, 507 if it is
 * full, and otherwise 500. */
void http_mount_error(struct http_request *request, const char *what, int error);

#endif
