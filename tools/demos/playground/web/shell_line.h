/* Writes the parts of a shell line that a visitor can paste. The playground itself never gives such a line to a shell. */
#ifndef TOOLS_PLAYGROUND_WEB_SHELL_LINE_H
#define TOOLS_PLAYGROUND_WEB_SHELL_LINE_H

#include <stdio.h>

enum { WORD_SIZE = 32 }; /* room for a number or a duration */
enum {
	LINE_SIZE = 2048
}; /* room for a line with a name and a reason, even if both are all quotes */

/* Writes `before` and then `word` to `line`. Quotes `word` for the shell if necessary. */
void shell_word_write(FILE *line, const char *before, const char *word);

/* Like shell_word_write(), but appends to the string in `line`. */
void shell_word_append(char line[LINE_SIZE], const char *before, const char *word);

/* Formats `seconds` in `out` as a Lokt duration, such as "30s" or "1500ms". Returns `out`. */
const char *duration_word(double seconds, char out[WORD_SIZE]);

#endif
