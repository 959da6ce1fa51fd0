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
	char session[TOKEN_HASH_SIZE]; /* its hash, or "" */
};

/* Starts the guards. Returns false after a message. */
bool gate_start(const struct web_options *options);

/* Counts a new connection. Returns NULL if it must be closed unread. */
struct connection *gate_connect(uint32_t address);

/* Frees a connection, which may be NULL. */
void gate_disconnect(struct connection *own);

/* Returns true if gate_admit() will not wait, as it may for a new session. */
bool gate_is_prompt(const struct http_request *request);

/* Applies the IP rules and limits, and identifies the caller. Returns false after replying. */
bool gate_admit(struct http_request *request, struct connection *own);

/* Returns false, after replying, if the caller's role is below `needed`. */
bool gate_authorize(struct http_request *request, enum http_role needed);

/* Ends a request that has its reply. It counts as allowed, unless a guard refused it or it had the key. */
void gate_finish(const struct http_request *request);

/* Returns false if the caller's address has been denied since, or its session has ended. */
bool gate_still_admits(const struct caller *caller);

/* Counts a refusal, replies "request refused: " and the text, and returns false. */
bool gate_refuse(struct http_request *request, enum guard guard, unsigned status,
	const char *format, ...) __attribute__((format(printf, 4, 5)));

/* Returns the name of the session's cookie. */
const char *gate_cookie(void);

/* Returns the word for a guard. */
const char *guard_name(enum guard guard);

#endif
