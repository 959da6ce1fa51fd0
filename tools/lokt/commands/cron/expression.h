/* Searches text with POSIX extended regular expressions, byte by byte. A search does not cross the end of a line. */
#ifndef TOOLS_EXPRESSION_H
#define TOOLS_EXPRESSION_H

#include <regex.h>
#include <stdbool.h>

/* These match where a word of a command begins or ends. A path before the word is allowed, as in /bin/grep. */
#define BEFORE_WORD "(^|[^[:alnum:]_.-])"
#define AFTER_WORD "([^[:alnum:]_./-]|$)"

/* Matches one of the words, which are separated by '|'. */
#define ANY_WORD(words) BEFORE_WORD "(" words ")" AFTER_WORD

/* Returns true if `text` has a match. `expression` must be a string literal, since its compiled form is cached by address. */
bool expression_matches(const char *expression, const char *text);

/* Like expression_matches(), but also stores the offsets of `count` capture groups. groups[0] is the whole match. */
bool expression_split(const char *expression, const char *text, regmatch_t *groups, size_t count);

/* Returns the text of a group, or "" if the group has matched nothing. The result is valid until str_release(). */
const char *expression_group(const char *text, regmatch_t group);

/* Returns `text` with each match replaced. The result is valid until str_release(). The expression must not match an empty
 * text. */
const char *expression_replace(const char *expression, const char *text, const char *replacement);

#endif
