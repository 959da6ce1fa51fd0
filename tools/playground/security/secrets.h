/* Manages the key with which the nodes authenticate to each other, and the password of each login role. They are stored
 * in the playground's directory. */
#ifndef PLAYGROUND_SECURITY_SECRETS_H
#define PLAYGROUND_SECURITY_SECRETS_H

#include <stdint.h>

#include "playground/web/http.h"

#define KEY_FILE "key"
#define KEY_HEADER "X-Playground-Key"
#define SECURITY_DIR "security"

/* Returns the word for a role. */
const char *role_name(enum http_role role);

/* Returns the role of that name, or ROLE_NONE. */
enum http_role role_named(const char *name);

/* Writes `digits` random hexadecimal digits, at most 256, and a NUL. */
void random_hex(char *out, size_t digits);

/* Replaces a file of the directory in one step, with mode 0600. Needs board_lock().
 * Returns false with errno set if that fails. */
bool private_write(const char *name, const char *text);

/* Loads the key for this process and its children, and creates it if it is missing.
 * Needs board_lock(). Returns false after a message. */
bool key_prepare(void);

/* Returns the header line that carries the key. */
const char *key_header(void);

/* Returns true if `text` is the key. */
bool key_matches(const char *text);

/* Makes and prints new passwords if there are none, or if `replace` is set.
 * Returns false after a message. */
bool passwords_make(bool replace);

/* Returns when the passwords were made, in milliseconds since 1970, or 0 if there are none. */
int64_t passwords_made_ms(void);

/* Returns true if this is the role's password. */
bool password_matches(enum http_role role, const char *password);

#endif
