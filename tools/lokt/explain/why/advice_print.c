/* Prints the commands that lokt suggests for a blocked lock. See advice.h. */
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "advice.h"
#include "base/output.h"
#include "base/prose.h"

#define ALIGNED_MAX 100 /* outside a terminal, a longer command widens no other line */

/* Returns the width of the column of commands. Returns 0 if the terminal is too narrow to print each command's
 * description beside it. */
static int commands_width(const struct advice *advice)
{
	const size_t room = output_width();
	size_t width = 0, does = 0;

	for (size_t i = 0; i < advice->count; i++) {
		if (strlen(advice->lines[i].command) <= ALIGNED_MAX || room > 0)
			width = MAX(width, strlen(advice->lines[i].command));
		does = MAX(does, strlen(advice->lines[i].does));
	}
	return room > 0 && 2 + width + 2 + does > room ? 0 : (int)width;
}

/* A command is never wrapped, so that it can be copied. */
void advice_print(const struct advice *advice)
{
	const int width = commands_width(advice);

	puts("What you can do:");
	for (size_t i = 0; i < advice->count; i++) {
		if (width > 0 || output_width() == 0) {
			printf("  %-*s  %s\n", width, advice->lines[i].command,
				advice->lines[i].does);
		} else {
			printf("  %s\n", advice->lines[i].command);
			prose_item("      ", "%s\n", advice->lines[i].does);
		}
	}
	if (advice->warning)
		prose_item("  ", "%s\n", advice->warning);
	if (advice->ask)
		prose_item("  ", "%s\n", advice->ask);
}
