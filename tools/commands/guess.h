/* The words that people try before they know the commands. */
#ifndef TOOLS_GUESS_H
#define TOOLS_GUESS_H

#include <stdbool.h>

/* Prints the right line and returns true, if `word` is a known guess. `rest` are the arguments after it, up to a NULL. */
bool guess_answer(const char *word, char **rest);

#endif
