/* See verdict.h. */
#include "mosaic/verdict.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "base/output.h"
#include "base/str.h"
#include "mosaic/amount.h"

#define BAND 80 /* the most columns of a band */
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
	for (int i = 0; i < INVARIANTS; i++) {
		const struct fault *fault = &verdict->faults[i];

		if (!fault->count)
			continue;
		printf("  %s%-32s%s  %s", colour ? "\033[31m" : "", failures[i],
			colour ? PLAIN : "", fault->first);
		if (fault->count > 1)
			printf(" (and %s more)", amount_text(fault->count - 1));
		putchar('\n');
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
		printf("  %s passed.\n", amount_of(holds, "other check"));
}

void verdict_print(const struct verdict *verdict)
{
	bool colour = output_colour(stdout);

	if (verdict_broken(verdict)) {
		failure_print(verdict, colour);
		return;
	}
	band_print(GREEN,
		str("VERIFIED  %" PRIu64 " tiles, each once%s; chain intact up to %.12s",
			verdict->total, verdict->ordered ? " and in order" : "", verdict->h));
}
