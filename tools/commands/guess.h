/* Suggests the right command when a user types one that lokt lacks, such as `lokt acquire`. */
#ifndef TOOLS_GUESS_H
#define TOOLS_GUESS_H

#include <stdbool.h>

/* If `word` is a command name that people commonly guess, prints the right command line and returns true. `rest` is the
 * NULL-terminated list of the arguments after `word`. */
bool guess_answer(const char *word, char **rest);

#endif
