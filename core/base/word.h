/* Checks that text is safe to print, quotes text for a shell, and finds the word that a typo was probably meant to be. */
#ifndef CORE_WORD_H
#define CORE_WORD_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define WORD_PLAIN "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-"
#define WORD_QUOTED (4 * PATH_MAX + 4) /* buffer size for the result of word_quote() */
#define WORD_MAX 32                    /* the longest word that word_distance() accepts */

/* Returns true if `code` is a non-ASCII code point that is safe to print. Control characters, line separators and
 * overrides of the text direction are unsafe. */
bool letter_is_safe(int32_t code);

/* Returns the length in bytes of the UTF-8 character at `c`, or 0 if letter_is_safe() rejects it. If `narrow` is true,
 * also rejects U+2000 to U+207F, as the stored data of rules 1 and 2 needs. */
size_t letter_len(const unsigned char *c, bool narrow);

/* Returns true if `text` has only printable ASCII, and characters that letter_is_safe() accepts. */
bool word_is_printable(const char *text);

/* Quotes `text` as one shell word that is safe to print, and stores it in `word`. Reads at most PATH_MAX bytes. Returns
 * `word`. */
const char *word_quote(char word[WORD_QUOTED], const char *text);

/* Returns true if the argument `text` is the long flag `name`, written in full as --NAME or --NAME=VALUE. */
bool word_is_flag(const char *text, const char *name);

/* Returns the edit distance between `a[0..rows)` and `b`: the number of insertions, deletions, replacements and swaps
 * of adjacent letters. `b` must be in lower case, while `a` may have capitals. */
unsigned word_distance(const char *a, size_t rows, const char *b);

/* Returns true if `typed` may be a typo for `word`, and their edit distance is below `*distance`. Then lowers
 * `*distance` to that value. To find the best of several words, start with a `*distance` of UINT_MAX. */
bool word_closer(const char *typed, const char *word, unsigned *distance);

#endif
