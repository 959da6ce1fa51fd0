/* Prints a command's --help. The shell completions in tools/packaging/share parse the list of flags in that output. */
#ifndef TOOLS_HELP_H
#define TOOLS_HELP_H

#include "args.h"

/* Prints a command's --help: the usage, the example, the description and a row for each flag. */
void help_print(const struct args *args);

#endif
