/* Checks each HTTP request before it is handled: against the IP rules, the connection and rate limits, and the client's
 * login and role. */
#ifndef PLAYGROUND_SECURITY_GATE_H
#define PLAYGROUND_SECURITY_GATE_H

#include "report.h"
#include "sessions.h"

/* The sender of a request. */
struct caller {
	uint32_t address;
	enum http_role role;
	bool has_key, admitted, refused;
	/* The hash of the caller's login token, or "" if it is not logged in. */
	char session[TOKEN_HASH_SIZE];
};

/* Initializes the security checks, and starts the threads for login sessions and the circuit breaker. Returns false after
 * a message on failure. */
bool gate_start(const struct web_options *options);

/* Counts a new TCP connection from `address`, and returns its state for gate_admit(). Returns NULL if the connection must
 * be closed at once, as when the address is far over its connection limit. */
struct connection *gate_connect(uint32_t address);

/* Stops counting a connection from gate_connect(), and frees it. `own` may be NULL. */
void gate_disconnect(struct connection *own);

/* Returns true if gate_admit() cannot block on this request. It can block only to look up a login token. */
bool gate_is_prompt(const struct http_request *request);

/* Applies the IP rules and the connection and rate limits to a request, and identifies its sender. Returns false after
 * sending an error reply. */
bool gate_admit(struct http_request *request, struct connection *own);

/* Returns true if the request's sender has at least the role `needed`. Otherwise sends an error reply and returns
 * false. */
bool gate_authorize(struct http_request *request, enum http_role needed);

/* Call it when a request has been answered. It counts the request as allowed, unless a check refused the request or it
 * carried the playground's secret key. */
void gate_finish(const struct http_request *request);

/* Rechecks the client of an open event stream. Returns false if an IP rule now denies its address, or if its login
 * session has ended. */
bool gate_still_admits(const struct caller *caller);

/* Refuses a request on behalf of the check `guard`, and counts the refusal. The error reply is "request refused: " and
 * the formatted text. Always returns false. */
bool gate_refuse(struct http_request *request, enum guard guard, unsigned status,
	const char *format, ...) __attribute__((format(printf, 4, 5)));

/* Returns the name of the cookie that holds the login token. */
const char *gate_cookie(void);

/* Returns the name of a security check, such as "firewall". */
const char *guard_name(enum guard guard);

#endif
