/* Checks that text is safe to print, quotes text for a shell, and finds the word that a typo was probably meant to be. */
#ifndef CORE_WORD_H
#define CORE_WORD_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define WORD_PLAIN "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-"
#define WORD_QUOTED (4 * PATH_MAX + 4) /* room for word_quote() */
#define WORD_MAX 32                    /* letters of a word for word_distance() */

/* Returns true for a code point beyond ASCII that is no control, no line end and no override of the direction. */
bool letter_is_safe(int32_t code);

/* Returns the length of such a character at `c`, or else 0. With `narrow` nothing from U+2000 to U+207F counts, as in
 * version 0.2.0. */
size_t letter_len(const unsigned char *c, bool narrow);

/* Returns true if `text` has only such characters and printable ASCII. */
bool word_is_printable(const char *text);

/* Writes up to PATH_MAX bytes of `text` as one word of the shell that is safe to print. Returns `word`. */
const char *word_quote(char word[WORD_QUOTED], const char *text);

/* Returns how many letters must be inserted, removed, replaced or swapped with the next to make the lower-case word `b`
 * of `a[0..rows)`, which may have capitals. */
unsigned word_distance(const char *a, size_t rows, const char *b);

/* Whether `word` is spelt like `typed`, and more so than the word that set `*distance`; then it sets that.
 * Begin with UINT_MAX. */
bool word_closer(const char *typed, const char *word, unsigned *distance);

#endif
