/* Prints sentences on standard output. On a terminal it wraps long lines between words. In a pipe it leaves them whole. */
#ifndef TOOLS_PROSE_H
#define TOOLS_PROSE_H

/* Prints like printf(3), but on a terminal it wraps long lines between words. It holds a line back until the newline, so
 * finish each line before printing by other means.
 *
 * Continuation lines are indented by four columns. The text must be safe to print, and contain no escape sequences. To offer a
 * command, pass the result of offer() as an argument. */
void prose(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Begins a line with `head`, such as "  held    ", and goes on like prose(). Continuation lines begin where `head` ends. */
void prose_item(const char *head, const char *format, ...) __attribute__((format(printf, 2, 3)));

#endif
