/* Passes each HTTP request to the handler for its method and path. */
#ifndef TOOLS_PLAYGROUND_WEB_ROUTER_H
#define TOOLS_PLAYGROUND_WEB_ROUTER_H

#include "http.h"

/* Calls the start function of each struct http_module. Returns false after a message if one fails. */
bool router_start(const struct web_options *options);

/* Answers a request by calling its route's handler, or with a static file. If neither exists, replies with status 404 or
 * 405. */
void router_answer(struct http_request *request);

/* Calls `visit` for each route. */
void router_each(void (*visit)(void *data, const struct http_route *route), void *data);

/* Returns true if router_answer() will not block on this request. */
bool router_is_prompt(struct http_request *request);

#endif
