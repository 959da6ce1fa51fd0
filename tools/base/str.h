/* Strings as values. Each has any length, is never NULL, and lasts until str_release(). So no caller needs a buffer or a free().
 * Without memory the program ends with a message. Only one thread may make them. */
#ifndef TOOLS_STR_H
#define TOOLS_STR_H

#include <stddef.h>
#include <stdint.h>

/* Returns the formatted text. */
const char *str(const char *format, ...) __attribute__((format(printf, 1, 2), returns_nonnull));

/* Returns the formatted text if the condition is true, or else "". */
#define str_if(condition, ...) ((condition) ? str(__VA_ARGS__) : "")

/* Returns `text` with the prefix `before`, or "" if `text` is empty. */
const char *str_opt(const char *before, const char *text);

/* Joins the texts that are not empty, with `glue` between them. */
#define str_join(glue, ...) str_join_all(glue, (const char *[]){__VA_ARGS__, NULL})

/* Joins the non-empty strings of the NULL-terminated array `texts`, with `glue` between them. */
const char *str_join_all(const char *glue, const char *const texts[]);

/* Returns "s", unless the count is 1. */
const char *str_plural(int64_t count);

/* Returns a mark for str_release(). A loop that runs for long frees the strings of each turn. */
const void *str_mark(void);

/* Frees the strings that were made since the mark. */
void str_release(const void *mark);

#endif
