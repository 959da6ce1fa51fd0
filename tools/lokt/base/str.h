/* Builds temporary strings, so that callers need no buffer and no free(). A string may have any length, is never NULL, and
 * lasts until str_release(). If memory runs out, the program exits with a message. Only one thread may use these functions. */
#ifndef TOOLS_STR_H
#define TOOLS_STR_H

#include <stddef.h>
#include <stdint.h>

/* Returns the result of an allocation. If that is NULL, the program exits with a message. */
void *memory_require(void *memory) __attribute__((returns_nonnull));

/* Formats like printf(3), and returns the result as a string that lasts until str_release(). */
const char *str(const char *format, ...) __attribute__((format(printf, 1, 2), returns_nonnull));

/* Like str(), for a part of a message that offers a command. `format` has the marks of core/base/wrap.h, and the result has
 * blanks for them, so it is fit for JSON or a file. A message or prose() that contains the whole result gets the marks back. */
const char *offer(const char *format, ...) __attribute__((format(printf, 1, 2), returns_nonnull));

/* Like offer(), for a text that is formatted already. Takes ownership of `marked`, which comes from malloc(3). */
const char *offer_keep(char *marked);

/* Restores the marks in each result of offer() that `text` contains. Any thread may call this, but it finds only its own. */
void offers_mark(char *text);

/* Returns the formatted text if the condition is true, or else "". */
#define str_if(condition, ...) ((condition) ? str(__VA_ARGS__) : "")

/* Returns `text` with the prefix `before`, or "" if `text` is empty. */
const char *str_opt(const char *before, const char *text);

/* Joins the texts that are not empty, with `glue` between them. */
#define str_join(glue, ...) str_join_all(glue, (const char *[]){__VA_ARGS__, NULL})

/* Joins the non-empty strings of the NULL-terminated array `texts`, with `glue` between them. */
const char *str_join_all(const char *glue, const char *const texts[]);

/* Returns the plural ending for `count`: "" for 1, and otherwise "s". */
const char *str_plural(int64_t count);

/* Returns a mark, with which str_release() frees all strings that are made from now on. A long-running loop uses this to
 * free the strings of each iteration. */
const void *str_mark(void);

/* Frees the strings that were made since str_mark() returned `mark`. */
void str_release(const void *mark);

#endif
