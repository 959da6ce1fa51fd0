/* The text of a command's --help. The completions in tools/share read its rows. */
#ifndef TOOLS_HELP_H
#define TOOLS_HELP_H

#include "args.h"

/* Prints the usage, the example, the description and a row for each flag. */
void help_print(const struct args *args);

#endif
