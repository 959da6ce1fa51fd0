/* Stores the playground's login sessions. Each is an empty file on the mount, named HASH.ROLE.TIME. A thread copies the
 * names to memory, so a login can be checked even while the mount hangs. */
#ifndef PLAYGROUND_SECURITY_SESSIONS_H
#define PLAYGROUND_SECURITY_SESSIONS_H

#include "playground/web/http.h"

/* The sizes of a token and of its hash as text, and the life of a session. */
enum { TOKEN_SIZE = 96, TOKEN_HASH_SIZE = 65, SESSION_SECONDS = 24 * 3600 };

/* Starts the thread. Returns false after a message. */
bool sessions_start(const struct web_options *options);

/* Returns false until this node has read the sessions once. */
bool sessions_known(void);

/* Writes the token's hash, and returns its role or ROLE_NONE. Waits up to two seconds for a token
 * that another node has just issued. */
enum http_role session_find(const char *token, char hash[TOKEN_HASH_SIZE]);

/* Returns the role of the session with this hash, or ROLE_NONE. */
enum http_role session_role(const char *hash);

/* Stores a new session and writes its token. Returns 0 or an errno. */
int session_begin(enum http_role role, char token[TOKEN_SIZE]);

/* Ends the session with this hash, if there is one. Returns 0 or an errno. */
int session_end(const char *hash);

#endif
