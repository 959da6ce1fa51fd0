/* See verify.h. */
#include "mosaic/verify.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/json.h"
#include "base/lines.h"
#include "client/log/saved.h"
#include "mosaic/colour.h"
#include "mosaic/mosaic.h"
#include "mosaic/paint/ledger.h"
#include "mosaic/paint/next.h"
#include "base/output.h"

struct verify {
	struct mosaic mosaic;
	struct verdict *verdict;
	uint64_t total, lines;
	uint64_t *line_of; /* for each tile the first line that has it; 0: none; owned */
	uint64_t next;     /* the index of the previous line plus one */
	uint64_t token;    /* the highest so far */
};

static void chain_judge(struct verify *verify, const char *line, size_t len, uint64_t tile)
{
	char prev[SEAL_ROOM], h[SEAL_ROOM];

	if (!seal_check(line, len, prev, h))
		verdict_break(verify->verdict, INVARIANT_CHAIN, tile,
			"Line %" PRIu64 " does not match its hash", verify->lines);
	else if (strcmp(prev, verify->verdict->h) != 0)
		verdict_break(verify->verdict, INVARIANT_CHAIN, tile,
			"Line %" PRIu64 " does not link to the line before", verify->lines);
	memcpy(verify->verdict->h, h, sizeof(h));
}

static void tile_judge(struct verify *verify, const struct ledger_entry *entry)
{
	const struct mosaic *mosaic = &verify->mosaic;
	uint8_t want[3];

	if (entry->i >= verify->total) {
		verdict_break(verify->verdict, INVARIANT_TILE, entry->i,
			"Line %" PRIu64 " has tile %" PRIu64 ", which is outside the grid",
			verify->lines, entry->i);
		return;
	}
	colour_of(want, mosaic, entry->i);
	if (entry->y * mosaic->gx + entry->x != mosaic->places[entry->i] ||
		memcmp(entry->rgb, want, sizeof(want)) != 0)
		verdict_break(verify->verdict, INVARIANT_TILE, entry->i,
			"Line %" PRIu64 ": tile %" PRIu64 " has the wrong place or colour",
			verify->lines, entry->i);
}

static void index_judge(struct verify *verify, uint64_t i)
{
	if (verify->verdict->ordered && i < verify->next)
		verdict_break(verify->verdict, INVARIANT_ORDER, i,
			"Line %" PRIu64 ": tile %" PRIu64 " comes after tile %" PRIu64,
			verify->lines, i, verify->next - 1);
	verify->next = i + 1;
	if (i < verify->total && verify->line_of[i])
		verdict_break(verify->verdict, INVARIANT_ONCE, i,
			"Tile %" PRIu64 " is in lines %" PRIu64 " and %" PRIu64, i,
			verify->line_of[i], verify->lines);
	else if (i < verify->total)
		verify->line_of[i] = verify->lines;
}

/* A line painted without a lock has token 0, which no hold has. */
static void token_judge(struct verify *verify, const struct ledger_entry *entry)
{
	const bool locked = mosaic_locked(&verify->mosaic);

	if (locked ? entry->token <= verify->token : entry->token > 0)
		verdict_break(verify->verdict, INVARIANT_TOKEN, entry->i,
			"Line %" PRIu64 ": token %" PRIu64 " comes after token %" PRIu64,
			verify->lines, entry->token, verify->token);
	else
		verify->token = entry->token;
}

/* Returns true if the whole line is one JSON object. ledger_parse() only searches a line for its fields. */
static bool line_is_json(const char *line, size_t len)
{
	cJSON *object = json_parse(line);
	const bool parsed = object && strlen(line) == len;

	cJSON_Delete(object);
	return parsed;
}

static void ledger_judge(struct verify *verify)
{
	int fd = mosaic_open(verify->mosaic.dir, MOSAIC_LEDGER, O_RDONLY);
	struct ledger_entry entry = {0};
	struct lines lines;
	char *line;
	size_t len;

	lines_init(&lines, fd);
	while (fd >= 0 && lines_next(&lines, &line, &len) > 0) {
		line = saved_trim(line, &len);
		if (len == 0)
			continue;
		const bool parsed = line_is_json(line, len) && ledger_parse(line, &entry);

		verify->lines++;
		chain_judge(verify, line, len, parsed ? entry.i : VERDICT_NO_TILE);
		if (!parsed) {
			verdict_break(verify->verdict, INVARIANT_PARSE, VERDICT_NO_TILE,
				"Line %" PRIu64 " is not a valid ledger entry", verify->lines);
			continue;
		}
		index_judge(verify, entry.i);
		tile_judge(verify, &entry);
		token_judge(verify, &entry);
	}
	if (lines_left(&lines))
		verdict_break(verify->verdict, INVARIANT_PARSE, VERDICT_NO_TILE,
			"Line %" PRIu64 " is cut off", verify->lines + 1);
	lines_finish(&lines);
	if (fd >= 0)
		close(fd);
}

/* Judges the ledger as a whole, after all lines were read. */
static void whole_judge(struct verify *verify)
{
	int fd = mosaic_open(verify->mosaic.dir, MOSAIC_NEXT, O_RDONLY);
	uint64_t next = fd >= 0 ? next_read(fd) : UINT64_MAX;

	if (fd >= 0)
		close(fd);
	if (verify->lines != verify->total)
		verdict_break(verify->verdict, INVARIANT_COUNT, VERDICT_NO_TILE,
			"The ledger has %" PRIu64 " lines instead of %" PRIu64, verify->lines,
			verify->total);
	for (uint64_t i = 0; i < verify->total; i++)
		if (!verify->line_of[i])
			verdict_break(verify->verdict, INVARIANT_GAPS, i,
				"Tile %" PRIu64 " is not in the ledger", i);
	if (next != verify->total)
		verdict_break(verify->verdict, INVARIANT_NEXT,
			next < verify->total ? next : VERDICT_NO_TILE, "It should contain %" PRIu64,
			verify->total);
}

/* Returns true if every pixel of a tile has the tile's colour. */
static bool tile_is_whole(const struct mosaic *mosaic, const uint8_t *pixels, uint64_t i)
{
	const uint64_t x = mosaic->places[i] % mosaic->gx, y = mosaic->places[i] / mosaic->gx;
	const uint64_t edge = mosaic->tile, wide = mosaic->gx * edge;
	uint8_t want[3];

	colour_of(want, mosaic, i);
	for (uint64_t row = 0; row < edge; row++)
		for (uint64_t column = 0; column < edge; column++)
			if (memcmp(pixels + ((y * edge + row) * wide + x * edge + column) * 3, want,
				    3) != 0)
				return false;
	return true;
}

/* Judges the picture as a viewer sees it, from the first byte to the last. */
static void picture_judge(struct verify *verify)
{
	const struct mosaic *mosaic = &verify->mosaic;
	int fd = mosaic_open(mosaic->dir, MOSAIC_PICTURE, O_RDONLY);
	const uint64_t wide = mosaic->gx * mosaic->tile, high = mosaic->gy * mosaic->tile;
	struct stat st = {0};
	uint8_t *bytes = MAP_FAILED;
	char header[64];
	const int len =
		snprintf(header, sizeof(header), "P6\n%" PRIu64 " %" PRIu64 "\n255\n", wide, high);
	const size_t size = (size_t)len + wide * high * 3;

	if (fd >= 0 && fstat(fd, &st) == 0 && (size_t)st.st_size == size)
		bytes = mmap(NULL, size, PROT_READ, MAP_PRIVATE, fd, 0);
	if (bytes == MAP_FAILED || memcmp(bytes, header, (size_t)len) != 0)
		verdict_break(verify->verdict, INVARIANT_PICTURE, 0,
			MOSAIC_PICTURE " is not a picture of %" PRIu64 "x%" PRIu64 " pixels", wide,
			high);
	for (uint64_t i = 0; i < verify->total && bytes != MAP_FAILED; i++)
		if (!tile_is_whole(mosaic, bytes + len, i))
			verdict_break(verify->verdict, INVARIANT_PICTURE, i,
				"Tile %" PRIu64 " has wrong pixels", i);
	if (bytes != MAP_FAILED)
		munmap(bytes, size);
	if (fd >= 0)
		close(fd);
}

int verify_mosaic(const char *dir, struct verdict *verdict)
{
	struct verify verify = {.verdict = verdict};
	int result = -1;

	if (mosaic_load(&verify.mosaic, dir) < 0)
		return -1;
	verify.total = mosaic_total(&verify.mosaic);
	verify.line_of = calloc(verify.total, sizeof(verify.line_of[0]));
	*verdict = (struct verdict){.total = verify.total,
		.ordered = !verify.mosaic.two_phase,
		.tile = VERDICT_NO_TILE,
		.h = SEAL_FIRST};
	if (verify.line_of) {
		ledger_judge(&verify);
		whole_judge(&verify);
		picture_judge(&verify);
		result = 0;
	} else {
		say("%s: %s", dir, strerror(ENOMEM));
	}
	free(verify.mosaic.places);
	free(verify.line_of);
	return result;
}

int verify_print(const char *dir)
{
	struct verdict verdict;

	if (mosaic_is_busy(dir)) {
		say("%s is still being painted; verify it when the run has ended", dir);
		return CODE_ERROR;
	}
	if (verify_mosaic(dir, &verdict) < 0)
		return CODE_ERROR;
	verdict_print(&verdict);
	return verdict_broken(&verdict) ? CODE_ERROR : CODE_OK;
}
