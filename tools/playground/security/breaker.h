/* The circuit breaker: refuses requests at once while the mount hangs, so threads do not pile up. */
#ifndef PLAYGROUND_SECURITY_BREAKER_H
#define PLAYGROUND_SECURITY_BREAKER_H

#include "playground/web/http.h"

/* Closed passes all requests, half-open one at a time, and open none. */
enum circuit { CIRCUIT_CLOSED, CIRCUIT_HALF_OPEN, CIRCUIT_OPEN };

/* Starts to probe the mount. Returns false after a message. */
bool breaker_start(const struct web_options *options);

/* Returns the state of a node's circuit. */
enum circuit breaker_state(int id);

/* Runs a handler that uses the mount, or replies 503. */
void breaker_run(struct http_request *request, void (*handle)(struct http_request *request));

#endif
