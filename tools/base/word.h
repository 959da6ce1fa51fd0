/* Mistyped words: which one was probably meant. */
#ifndef TOOLS_WORD_H
#define TOOLS_WORD_H

#include <stdbool.h>

/* Whether `word` is spelt like `typed`, and more so than the word that set `*distance`; then it sets that.
 * Begin with UINT_MAX. */
bool word_closer(const char *typed, const char *word, unsigned *distance);

#endif
