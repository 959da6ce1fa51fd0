/* Defines the members of struct http_request, which http.h hides from ordinary request handlers. */
#ifndef TOOLS_PLAYGROUND_WEB_REQUEST_H
#define TOOLS_PLAYGROUND_WEB_REQUEST_H

#include <microhttpd.h>

#include "http.h"
#include "playground/security/gate.h"

/* How often a request may call http_set_header(). */
enum { REPLY_HEADERS_MAX = 12 };

/* One request, from its headers until its reply is sent. */
struct http_request {
	struct MHD_Connection *connection;
	const struct web_options *options;
	const char *method, *path;
	struct caller caller;
	char id[256];
	char *text;      /* the body as it arrived */
	size_t received; /* its size; bytes beyond HTTP_BODY_MAX are only counted */
	cJSON *body;
	struct {
		const char *name;
		char *value;
	} headers[REPLY_HEADERS_MAX]; /* of the reply */
	int header_count;
	unsigned status;
	struct MHD_Response *response; /* owned; the server's thread sends it */
	bool complete, begun;
	_Atomic int holds; /* the handler, and each http_defer() */
};

/* Adds a piece of the body. Returns false if memory ran out. */
bool request_receive(struct http_request *request, const char *data, size_t size);

/* Checks the address and parses the body. Returns false after replying with an error. */
bool request_parse(struct http_request *request);

/* Reads a whole decimal number. Returns false if `text` is anything else. */
bool request_number(const char *text, long long *value);

/* Frees a request, which may be NULL. */
void request_free(struct http_request *request);

/* Takes over `response` as the reply, with the content type `type` unless that is NULL.
 * A NULL response closes the connection. */
void reply_send(struct http_request *request, unsigned status, const char *type,
	struct MHD_Response *response);

#endif
