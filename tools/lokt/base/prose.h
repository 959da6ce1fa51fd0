/* Prints sentences on standard output. On a terminal it wraps long lines between words. In a pipe it leaves them whole. */
#ifndef TOOLS_PROSE_H
#define TOOLS_PROSE_H

/* Prints like printf(3), but on a terminal it wraps long lines between words. It holds a line back until the newline, so
 * finish each line before printing by other means.
 *
 * Continuation lines are indented by four columns. After a leading keyword, as in "  held    by ada", they line up with the
 * text behind the keyword. The text must be safe to print, and contain no escape sequences. */
void prose(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
