/* Defines the members of struct http_request, which http.h hides from ordinary request handlers. */
#ifndef TOOLS_PLAYGROUND_WEB_REQUEST_H
#define TOOLS_PLAYGROUND_WEB_REQUEST_H

#include <microhttpd.h>

#include "http.h"
#include "playground/security/gate.h"

/* The most headers that http_set_header() can add to one reply. */
enum { REPLY_HEADERS_MAX = 12 };

/* The state of an HTTP request, from the arrival of its headers until its reply is sent. */
struct http_request {
	struct MHD_Connection *connection;
	const struct web_options *options;
	const char *method, *path;
	struct caller caller;
	char id[256];
	char *text; /* the request's body, unparsed */
	/* The body's size so far; bytes beyond HTTP_BODY_MAX are counted but not kept. */
	size_t received;
	cJSON *body;
	struct {
		const char *name;
		char *value;
	} headers[REPLY_HEADERS_MAX]; /* the reply's headers, from http_set_header() */
	int header_count;
	unsigned status;
	/* The reply, which the request owns until it is freed. The thread of libmicrohttpd sends it. */
	struct MHD_Response *response;
	bool complete, begun;
	/* A reference count: 1 for the handler, plus 1 for each http_defer(). The reply is sent when it drops to 0. */
	_Atomic int holds;
};

/* Appends received data to the request's body. Returns false if memory ran out. */
bool request_receive(struct http_request *request, const char *data, size_t size);

/* Checks that the request's URL is valid UTF-8, and parses its body as JSON. Returns false after sending an error
 * reply. */
bool request_parse(struct http_request *request);

/* Parses `text` as a decimal integer. Returns false if it is anything else. */
bool request_number(const char *text, long long *value);

/* Frees a request, which may be NULL. */
void request_free(struct http_request *request);

/* Makes `response` the request's reply, and takes ownership of it. `type` is the Content-Type, or NULL for none. If
 * `response` is NULL, the connection is closed without a reply. */
void reply_send(struct http_request *request, unsigned status, const char *type,
	struct MHD_Response *response);

#endif
