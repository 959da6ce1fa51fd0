/* Stores the playground's login sessions. Each is an empty file on the mount, named HASH.ROLE.TIME. A thread copies the
 * names to memory, so a login can be checked even while the mount hangs. */
#ifndef PLAYGROUND_SECURITY_SESSIONS_H
#define PLAYGROUND_SECURITY_SESSIONS_H

#include "playground/web/http.h"

/* The buffer sizes for a login token and for its hash in hexadecimal, and the lifetime of a login session. */
enum { TOKEN_SIZE = 96, TOKEN_HASH_SIZE = 65, SESSION_SECONDS = 24 * 3600 };

/* Starts the thread that copies the login sessions from the mount to memory. Returns false after a message on failure. */
bool sessions_start(const struct web_options *options);

/* Returns true once this node has read the login sessions from the mount. */
bool sessions_known(void);

/* Returns the role that a login token grants, or ROLE_NONE, and writes the token's hash to `hash`. If another node has
 * just issued the token, waits up to two seconds for its session to appear. */
enum http_role session_find(const char *token, char hash[TOKEN_HASH_SIZE]);

/* Returns the role of the login session whose token has this hash, or ROLE_NONE if the session is unknown or has
 * expired. */
enum http_role session_role(const char *hash);

/* Creates a login session with `role`, and writes its new token to `token`. Returns 0 or an errno. */
int session_begin(enum http_role role, char token[TOKEN_SIZE]);

/* Ends the login session whose token has this hash, if there is one. Returns 0 or an errno. */
int session_end(const char *hash);

#endif
