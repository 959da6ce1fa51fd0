/* Handles the test-* HTTP endpoints, which demonstrate protections such as the rate limit by sending real requests to
 * this node. Those requests come from spare loopback addresses, so they do not use up the caller's limits. */
#ifndef PLAYGROUND_SECURITY_TRIALS_H
#define PLAYGROUND_SECURITY_TRIALS_H

#include "playground/web/http.h"

/* The address 127.0.0.66, which the default IP rule denies, so that the firewall can be demonstrated. */
#define TRIAL_DENIED 0x7f000042u

/* Demonstrates the rate limit: sends this node too many requests, and replies with how many were refused. */
void trial_rate(struct http_request *request);

/* Demonstrates the connection limit: opens too many connections to this node, and replies with how many were refused. */
void trial_connections(struct http_request *request);

/* Demonstrates the IP rules: sends this node one request from the loopback address in the body's "address", or else from
 * TRIAL_DENIED, and replies with the outcome. */
void trial_firewall(struct http_request *request);

/* Demonstrates the circuit breaker: asks the node's supervisor to pause this node's loktfs for a few seconds. */
void trial_circuit(struct http_request *request);

#endif
