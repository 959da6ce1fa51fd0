/* Adds and checks the hash of a single line in a hash chain (see core/base/chain.h). The audit log and the ledger of the
 * mosaic demo are such chains. */
#ifndef TOOLS_SEAL_H
#define TOOLS_SEAL_H

#include <stdbool.h>
#include <stddef.h>

#include "core/base/chain.h"

#define SEAL_ROOM (CHAIN_HEX + 1) /* the buffer size for a hash in hex */
#define SEAL_FIRST "GENESIS"      /* the value of "prev" in the first line of a hash chain */

/* Completes a line of a hash chain by appending `,"prev":"…","h":"…"}` and a newline. `line` is a buffer of `room` bytes
 * that contains a JSON object without its closing brace. `prev` is the previous line's hash. Returns the new length, or 0
 * if the result does not fit. The result has no NUL. */
size_t seal_add(char *line, size_t room, const char *prev);

/* Returns true if a line of a hash chain is intact, which means that its member "h" is the hash of its contents. `line`
 * must end with a NUL instead of its newline. The members "prev" and "h" are copied to `prev` and `h`, which are "" if
 * not found. */
bool seal_check(const char *line, size_t len, char prev[SEAL_ROOM], char h[SEAL_ROOM]);

#endif
