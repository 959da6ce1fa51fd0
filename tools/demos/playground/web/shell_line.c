/* See shell_line.h. */
#include "shell_line.h"

#include <string.h>

#include "base/str.h"

#define PLAIN "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789%+,-./:=@_"

void shell_word_write(FILE *line, const char *before, const char *word)
{
	const char *mark = *word && !word[strspn(word, PLAIN)] ? "" : "'";

	fprintf(line, "%s%s", before, mark);
	for (; *word; word++)
		fprintf(line, *word == '\'' ? "'\\'%c" : "%c", *word);
	fputs(mark, line);
}

void shell_word_append(char line[LINE_SIZE], const char *before, const char *word)
{
	FILE *stream = memory_require(fmemopen(line, LINE_SIZE, "a"));

	shell_word_write(stream, before, word);
	fclose(stream);
}

const char *duration_word(double seconds, char out[WORD_SIZE])
{
	const int ms = (int)(seconds * 1000 + 0.5);

	snprintf(out, WORD_SIZE, "%d%s", ms % 1000 ? ms : ms / 1000, ms % 1000 ? "ms" : "s");
	return out;
}
