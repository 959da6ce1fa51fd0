/* Manages the secret key that authenticates requests from the nodes and the benchmark, and the password of each login
 * role. They are stored in the playground's directory. */
#ifndef PLAYGROUND_SECURITY_SECRETS_H
#define PLAYGROUND_SECURITY_SECRETS_H

#include <stdint.h>

#include "playground/web/http.h"

#define KEY_FILE "key"
#define KEY_HEADER "X-Playground-Key"
#define SECURITY_DIR "security"

/* Returns the name of a login role, such as "viewer". */
const char *role_name(enum http_role role);

/* Returns the login role called `name`, or ROLE_NONE if there is none. */
enum http_role role_named(const char *name);

/* Writes `digits` random hexadecimal digits, at most 256, and a NUL. */
void random_hex(char *out, size_t digits);

/* Atomically replaces the file `name` in the playground's directory with `text`, with mode 0600. The caller must hold
 * board_lock(). Returns false with errno set on failure. */
bool private_write(const char *name, const char *text);

/* Loads the playground's secret key for this process and its children, creating the key if it is missing. The caller must
 * hold board_lock(). Returns false after a message on failure. */
bool key_prepare(void);

/* Returns the HTTP header line that carries the playground's secret key. */
const char *key_header(void);

/* Returns true if `text` is the playground's secret key. */
bool key_matches(const char *text);

/* Generates, stores and prints a password for each login role, if there are none yet or `replace` is true. Returns false
 * after a message on failure. */
bool passwords_make(bool replace);

/* Returns when the passwords were made, in milliseconds since 1970, or 0 if there are none. */
int64_t passwords_made_ms(void);

/* Returns true if this is the role's password. */
bool password_matches(enum http_role role, const char *password);

#endif
