/* Sentences on standard output. On a terminal a long line is folded between its words; in a pipe it stays one line. */
#ifndef TOOLS_PROSE_H
#define TOOLS_PROSE_H

/* Prints like printf(3), but on a terminal it wraps long lines between words. It buffers a line there until the newline, so
 * finish each line before anything else prints.
 *
 * Continuation lines are indented by four, or to the text after a leading keyword, as in "  held    by ada". The text must
 * be safe to print, and have no escape sequences for styles. */
void prose(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
