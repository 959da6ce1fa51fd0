/* Lays a message out for a terminal that is too narrow for it. lokt and loktfs both use this.
 *
 * A message is one line, because that is what pipes, mail and syslog get. To offer a command, write \t in the format instead of
 * the blank before it: "%s is still held; to release it:\tlokt unlock %s". If more words follow, write \v instead of the blank
 * after the command. Only the format can have these marks, so a user's text is never shown as a command. */
#ifndef CORE_WRAP_H
#define CORE_WRAP_H

#include <stdarg.h>
#include <stddef.h>

#define MARK_COMMAND '\t'
#define MARK_TEXT '\v'
#define MARKS "\t\v"

struct text;

/* Replaces each mark in `text` with `by`, and returns `text`. */
char *marks_replace(char *text, char by);

/* Formats like vasprintf(3), but keeps only the marks of `format`: one that comes from an argument becomes '?'. The caller frees
 * the result. Returns NULL if there is no memory. */
char *marked_format(const char *format, va_list args) __attribute__((format(printf, 1, 0)));

/* Appends `marked` and a newline to `out`. The message stays one line if it fits into `columns`, or if `columns` is 0.
 *
 * Otherwise each line takes as many words as fit, and each marked command gets an indented line of its own. Words and commands
 * are never broken, so a line can be longer than `columns`.
 *
 * The caller has already printed `used` columns of the first line. The other lines begin with `indent` blanks. */
void message_wrap(struct text *out, const char *marked, size_t columns, size_t used, size_t indent);

#endif
