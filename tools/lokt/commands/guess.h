/* Suggests the right command when a user types one that lokt lacks, such as `lokt acquire`. */
#ifndef TOOLS_GUESS_H
#define TOOLS_GUESS_H

#include <stdbool.h>

/* Returns true if `word` is a command name that people commonly guess. */
bool guess_is_known(const char *word);

/* Prints the right command line for such a `word`. `rest` is the NULL-terminated list of the arguments after it. */
void guess_answer(const char *word, char **rest);

#endif
