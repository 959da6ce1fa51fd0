/* Implements a circuit breaker: while the mount hangs, HTTP requests are refused at once, so that they do not pile up. */
#ifndef PLAYGROUND_SECURITY_BREAKER_H
#define PLAYGROUND_SECURITY_BREAKER_H

#include "playground/web/http.h"

/* Closed passes all requests, half-open one at a time, and open none. */
enum circuit { CIRCUIT_CLOSED, CIRCUIT_HALF_OPEN, CIRCUIT_OPEN };

/* Starts to probe the mount. Returns false after a message. */
bool breaker_start(const struct web_options *options);

/* Returns the state of a node's circuit. */
enum circuit breaker_state(int id);

/* Returns false, after replying 503, if a request must not use the mount now. */
bool breaker_admit(struct http_request *request);

/* Notes that a request has its reply. */
void breaker_finish(const struct http_request *request);

#endif
