/* The words that people try before they know the commands. */
#ifndef TOOLS_GUESS_H
#define TOOLS_GUESS_H

#include <stdbool.h>

/* Prints the right line and returns true, if `word` is a known guess. `next` is the argument after it, or NULL. */
bool guess_answer(const char *word, const char *next);

#endif
