/* Checks the operand DIR of `lokt mount`. The command creates DIR if it is missing, so a mistake such as
 * `lokt mount status` must be refused. */
#ifndef TOOLS_OPERAND_H
#define TOOLS_OPERAND_H

#include <stdbool.h>

#include "base/args.h"

/* Checks the operand DIR of `lokt mount`. Returns false after a message if DIR looks like a subcommand or a mount option,
 * or if --mount is given too. `flag` is the value of --mount, and `options` is the value of -o. Either may be NULL. */
bool operand_accept(const struct args *args, const char *flag, const char *options);

#endif
