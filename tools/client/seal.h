/* Adds and checks the hash of a single line in a hash chain (see core/base/chain.h). The audit log and the ledger of the
 * mosaic demo are such chains. */
#ifndef TOOLS_SEAL_H
#define TOOLS_SEAL_H

#include <stdbool.h>
#include <stddef.h>

#include "core/base/chain.h"

#define SEAL_ROOM (CHAIN_HEX + 1) /* room for a hash */
#define SEAL_FIRST "GENESIS"      /* the prev of a first line */

/* Appends the two members of the chain to `line`: `,"prev":"…","h":"…"}` and a newline. `line` has `room` bytes, and
 * contains a JSON object without its last brace. Returns the length of the result, which has no NUL, or 0 if it does not
 * fit. */
size_t seal_add(char *line, size_t room, const char *prev);

/* Checks a line, which ends with a NUL instead of its newline. Returns true if `h` is the hash of the line and the `prev`
 * that it names. Copies both out, or "" for one that is missing. */
bool seal_check(const char *line, size_t len, char prev[SEAL_ROOM], char h[SEAL_ROOM]);

#endif
