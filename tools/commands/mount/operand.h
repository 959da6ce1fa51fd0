/* Checks the operand DIR of lokt mount. The command creates a missing folder, so it must not mistake a stray word for a
 * folder. */
#ifndef TOOLS_OPERAND_H
#define TOOLS_OPERAND_H

#include <stdbool.h>

#include "base/args.h"

/* Checks the one operand. `flag` is the value of --mount, and `options` that of -o. Either may be NULL. Returns false after a
 * message if the word was hardly meant as a folder. */
bool operand_accept(const struct args *args, const char *flag, const char *options);

#endif
