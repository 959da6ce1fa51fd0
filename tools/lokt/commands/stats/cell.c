/* See cell.h. */
#include "cell.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/output.h"
#include "base/statusline.h"
#include "base/table.h"
#include "core/base/utf8.h"

void cell_duration(char out[CELL_TEXT], int64_t ms)
{
	static const struct {
		int64_t ms, below;
		char letter;
	} units[] = {{1000, 120, 's'}, {60000, 120, 'm'}, {3600000, 48, 'h'}, {86400000, 1000, 'd'},
		{365 * 86400000LL, INT64_MAX, 'y'}};
	size_t i = 0;

	while (ms / units[i].ms >= units[i].below)
		i++;
	const int64_t whole = ms / units[i].ms, tenth = ms % units[i].ms * 10 / units[i].ms;

	if (ms < 0)
		strcpy(out, "-");
	else if (ms < 100)
		snprintf(out, CELL_TEXT, "%" PRId64 "ms", ms);
	else if (whole < 10)
		snprintf(out, CELL_TEXT, "%d.%d%c", (int)whole, (int)tenth, units[i].letter);
	else
		snprintf(out, CELL_TEXT, "%" PRId64 "%c", whole, units[i].letter);
}

/* Prints `text` in at most `width` screen columns, and ends it with '~' if it had to be cut. Returns the number of
 * columns printed. */
static int cut_print(const char *text, int width)
{
	const bool cut = (int)text_width(text) > width;
	int used = 0;

	while (*text) {
		const char *end = text;
		char letter[8];

		utf8_next(&end);
		snprintf(letter, sizeof(letter), "%.*s", (int)(end - text), text);
		if (used + (int)text_width(letter) > width - cut)
			break;
		used += (int)text_width(letter);
		fputs(letter, stdout);
		text = end;
	}
	if (cut)
		putchar('~');
	return used + cut;
}

void cell_print(const char *text, int width)
{
	printf("%*s", width - cut_print(text, width), "");
}

void cell_print_last(const char *text, int width, const struct run *run)
{
	const bool red = run_result(run) == RUN_FAILED && output_colour(stdout);

	fputs(red ? "\033[" RED "m" : "", stdout);
	cut_print(text, width);
	puts(red ? "\033[0m" : "");
}
