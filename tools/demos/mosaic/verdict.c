/* See verdict.h. */
#include "mosaic/verdict.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "base/output.h"
#include "base/str.h"
#include "mosaic/amount.h"

#define BAND 80   /* the most columns of a band */
#define DETAIL 36 /* the column at which the details of a fault begin */
#define NARROW 70 /* on fewer columns, those details get a line of their own */
#define RED "\033[1;97;41m"
#define GREEN "\033[1;97;42m"
#define PLAIN "\033[0m"

static const char *const failures[INVARIANTS] = {
	[INVARIANT_PARSE] = "a line is unreadable",
	[INVARIANT_COUNT] = "the number of lines is wrong",
	[INVARIANT_ONCE] = "a tile is painted twice",
	[INVARIANT_GAPS] = "a tile is missing",
	[INVARIANT_ORDER] = "tiles are out of order",
	[INVARIANT_CHAIN] = "the hash chain is broken",
	[INVARIANT_TILE] = "a place or colour is wrong",
	[INVARIANT_TOKEN] = "fencing tokens are out of order",
	[INVARIANT_NEXT] = "mosaic.next is not at the end",
	[INVARIANT_PICTURE] = "the picture is damaged",
};

void verdict_break(
	struct verdict *verdict, enum invariant invariant, uint64_t tile, const char *format, ...)
{
	struct fault *fault = &verdict->faults[invariant];
	va_list args;

	if (tile < verdict->tile)
		verdict->tile = tile;
	if (fault->count++)
		return;
	va_start(args, format);
	vsnprintf(fault->first, sizeof(fault->first), format, args);
	va_end(args);
}

unsigned verdict_broken(const struct verdict *verdict)
{
	unsigned broken = 0;

	for (int i = 0; i < INVARIANTS; i++)
		broken += verdict->faults[i].count > 0;
	return broken;
}

/* Prints the verdict's line. On a terminal it is the middle of a coloured band, three lines high, which nobody overlooks. */
static void band_print(const char *colour, const char *text)
{
	const int wide = output_width() < BAND ? (int)output_width() : BAND;

	if (!output_colour(stdout)) {
		puts(text);
		return;
	}
	printf("%s%*s" PLAIN "\n", colour, wide, "");
	printf("%s %-*s" PLAIN "\n", colour, wide - 1, text);
	printf("%s%*s" PLAIN "\n", colour, wide, "");
}

static void faults_print(const struct verdict *verdict, bool colour)
{
	const bool narrow = output_width() > 0 && output_width() < NARROW;

	for (int i = 0; i < INVARIANTS; i++) {
		const struct fault *fault = &verdict->faults[i];

		if (!fault->count)
			continue;
		printf("  %s%-*s%s%s", colour ? "\033[31m" : "", DETAIL - 4, failures[i],
			colour ? PLAIN : "", narrow ? "\n    " : "  ");
		message_print(stdout, narrow ? 4 : DETAIL,
			str("%s%s", fault->first,
				str_if(fault->count > 1, " (and %s more)",
					amount_text(fault->count - 1))));
	}
}

static void failure_print(const struct verdict *verdict, bool colour)
{
	unsigned holds = INVARIANTS - verdict_broken(verdict);

	band_print(RED, "FAILED");
	if (verdict->tile != VERDICT_NO_TILE)
		printf("first offending tile: %" PRIu64 "\n", verdict->tile);
	else
		puts("first offending tile: none, because the damage is outside the tiles");
	faults_print(verdict, colour);
	if (holds)
		printf("  %s %s.\n", amount_of(holds, "other check"),
			output_width() ? "found no fault" : "passed");
}

void verdict_print(const struct verdict *verdict)
{
	bool colour = output_colour(stdout);
	const char *verified = str("VERIFIED  %" PRIu64 " tiles, each once%s; chain intact",
		verdict->total, verdict->ordered ? " and in order" : "");

	if (verdict_broken(verdict)) {
		failure_print(verdict, colour);
		return;
	}
	if (!output_width()) {
		printf("%s up to %.12s\n", verified, verdict->h);
		return;
	}
	band_print(GREEN, verified);
	message_print(stdout, 0,
		str("The workers' ledger lists the tiles; its hash chain ends in %.12s.",
			verdict->h));
}
