/* Sentences on standard output. On a terminal a long line is folded between its words; in a pipe it stays one line. */
#ifndef TOOLS_PROSE_H
#define TOOLS_PROSE_H

/* Works as printf(3), but on a terminal it holds a line back until its newline. So end a line before anything else prints.
 * The rest of a folded line is indented to the text behind its label, as in "  held    by ada", or else by four. A word is never
 * split. The text must be clean, and has no styles. */
void prose(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
