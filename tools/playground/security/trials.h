/* Handles the test-* HTTP endpoints, which demonstrate protections such as the rate limit by sending real requests to
 * this node. Those requests come from spare loopback addresses, so they do not use up the caller's limits. */
#ifndef PLAYGROUND_SECURITY_TRIALS_H
#define PLAYGROUND_SECURITY_TRIALS_H

#include "playground/web/http.h"

/* 127.0.0.66, which the default rule denies. */
#define TRIAL_DENIED 0x7f000042u

/* Sends more requests than the rate limit allows. */
void trial_rate(struct http_request *request);

/* Opens more connections than the limit allows. */
void trial_connections(struct http_request *request);

/* Sends one request from the loopback address that the body names. */
void trial_firewall(struct http_request *request);

/* Orders the supervisor to stop this node's mount for some seconds. */
void trial_circuit(struct http_request *request);

#endif
