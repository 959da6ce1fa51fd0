/* See help.h. */
#include "help.h"

#include <stdio.h>
#include <string.h>

#define SPELLING_TEXT 48
/* The greatest width of the column of flags. A longer flag shifts the help text of its own row only. */
#define COLUMN_MAX 21

static const char help_spelling[] = "-h, --help";

/* Writes the left part of a row, such as "-w, --timeout DUR". Returns its length. */
static int flag_spell(const struct flag *flag, char text[SPELLING_TEXT])
{
	const char letter[] = {'-', flag->letter, ',', ' ', '\0'};

	return snprintf(text, SPELLING_TEXT, "%s--%s%s%s", flag->letter ? letter : "", flag->name,
		flag->hint ? " " : "", flag->hint ? flag->hint : "");
}

static int column_width(const struct args *args)
{
	int width = (int)strlen(help_spelling);
	char text[SPELLING_TEXT];

	for (size_t i = 0; i < args->nflags; i++) {
		const int len = flag_spell(&args->flags[i], text);

		if (len > width && len <= COLUMN_MAX)
			width = len;
	}
	return width;
}

static void flags_print(const struct args *args)
{
	const int width = column_width(args);
	char text[SPELLING_TEXT];

	for (size_t i = 0; i < args->nflags; i++) {
		const struct flag *flag = &args->flags[i];

		if (flag->heading)
			printf("%s%s:\n", i > 0 ? "\n" : "", flag->heading);
		flag_spell(flag, text);
		if (flag->help)
			printf("  %-*s  %s\n", width, text, flag->help);
	}
	printf("  %-*s  this text\n", width, help_spelling);
}

void help_print(const struct args *args)
{
	printf("usage: lokt %s %s\n\n", args->command, args->synopsis);
	if (args->example)
		printf("Example: %s\n    %s\n\n", args->purpose, args->example);
	printf("%s\n", args->about);
	flags_print(args);
	if (args->notes)
		printf("\n%s", args->notes);
}
