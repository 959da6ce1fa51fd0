/* Implements a circuit breaker: while the mount hangs, HTTP requests that need the mount are refused at once, so that
 * they do not pile up. */
#ifndef PLAYGROUND_SECURITY_BREAKER_H
#define PLAYGROUND_SECURITY_BREAKER_H

#include "playground/web/http.h"

/* The states of the circuit breaker. It admits all requests when closed, one at a time when half-open, and none when
 * open. */
enum circuit { CIRCUIT_CLOSED, CIRCUIT_HALF_OPEN, CIRCUIT_OPEN };

/* Starts the thread that keeps testing whether the mount hangs. Returns false after a message on failure. */
bool breaker_start(const struct web_options *options);

/* Returns the state of the circuit breaker of node `id`. */
enum circuit breaker_state(int id);

/* Returns true if the circuit breaker lets the request use the mount. Otherwise replies with status 503 and returns
 * false. */
bool breaker_admit(struct http_request *request);

/* Reports that a request has been answered, so that a half-open circuit breaker can admit the next one. */
void breaker_finish(const struct http_request *request);

#endif
