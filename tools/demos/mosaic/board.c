/* See board.h. */
#include "mosaic/board.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/duration.h"
#include "mosaic/mosaic.h"
#include "mosaic/paint/ledger.h"

#define SLOT_MS 100
#define READ_BYTES 65536

int board_open(struct board *board, const struct mosaic *mosaic)
{
	*board = (struct board){.gx = mosaic->gx,
		.gy = mosaic->gy,
		.places = mosaic->places,
		.hosts = &mosaic->hosts,
		.first = UINT64_MAX,
		.h = SEAL_FIRST};
	board->total = mosaic_total(mosaic);
	board->start_ms = monotonic_ms();
	board->tiles = calloc(board->total, sizeof(board->tiles[0]));
	board->fd = mosaic_open(mosaic->dir, MOSAIC_LEDGER, O_RDONLY);
	if (board->tiles && board->fd >= 0)
		return 0;
	return board->tiles ? errno : ENOMEM;
}

void board_close(struct board *board)
{
	free(board->tiles);
	board->tiles = NULL;
	if (board->fd >= 0)
		close(board->fd);
	board->fd = -1;
}

/* Counts a fault of the line about tile `i`; of one that cannot be read, the tile it stands for. */
static void board_fault(struct board *board, uint64_t *count, uint64_t i)
{
	(*count)++;
	if (i < board->first)
		board->first = i;
}

/* Whether a line goes on where the last one ended. */
static bool board_chained(struct board *board, const char *line, size_t len)
{
	char prev[SEAL_ROOM], h[SEAL_ROOM];
	bool good = seal_check(line, len, prev, h) && strcmp(prev, board->h) == 0;

	memcpy(board->h, h, sizeof(h));
	return good;
}

/* Takes in one line: what it needs of it, without judging the rest. */
static void board_line(struct board *board, const char *line, size_t len)
{
	bool chained = board_chained(board, line, len);
	struct ledger_entry entry = {0};
	struct board_tile *tile;

	board->lines_read++;
	if (!ledger_parse(line, &entry) || entry.i >= board->total) {
		board_fault(board, &board->unreadable, board->lines_read - 1);
		return;
	}
	tile = &board->tiles[board->places[entry.i]];
	memcpy(tile->rgb, entry.rgb, sizeof(tile->rgb));
	for (size_t i = 0; i < board->hosts->count; i++)
		if (ledger_has_host(line, board->hosts->all[i].name))
			tile->host = (uint8_t)i;
	board->by_host[tile->host]++;
	if (!chained)
		board_fault(board, &board->unchained, entry.i);
	if (tile->paint)
		board_fault(board, &board->repeated, entry.i);
	else
		board->done++;
	tile->paint = tile->paint ? PAINT_TWICE : chained ? PAINT_DONE : PAINT_UNCHAINED;
	board->slots[board->slot % BOARD_SLOTS]++;
}

/* Takes in the whole lines of one read, and returns false if there were none. It keeps nothing of an incomplete line, because
 * the next holder of the lock replaces such a line. */
static bool board_read(struct board *board)
{
	char text[READ_BYTES], *line = text, *newline;
	const ssize_t size = pread(board->fd, text, sizeof(text), board->resume);

	while (size > 0 && (newline = memchr(line, '\n', (size_t)(text + size - line)))) {
		*newline = '\0';
		board_line(board, line, (size_t)(newline - line));
		line = newline + 1;
	}
	board->resume += line - text;
	return line > text;
}

void board_pull(struct board *board)
{
	int64_t slot = (monotonic_ms() - board->start_ms) / SLOT_MS;

	if (slot - board->slot > BOARD_SLOTS)
		board->slot = slot - BOARD_SLOTS;
	while (board->slot < slot)
		board->slots[++board->slot % BOARD_SLOTS] = 0;
	while (board_read(board))
		continue;
}

bool board_damaged(const struct board *board)
{
	return board->first != UINT64_MAX;
}

double board_rate(const struct board *board, int seconds)
{
	int64_t most = (int64_t)seconds * 1000 / SLOT_MS;
	int64_t whole = board->slot < most ? board->slot : most - 1; /* slots before this one */
	double ms = (double)((monotonic_ms() - board->start_ms) - (board->slot - whole) * SLOT_MS);
	uint64_t tiles = 0;

	for (int64_t back = 0; back <= whole; back++)
		tiles += board->slots[(board->slot - back) % BOARD_SLOTS];
	return ms < 1 ? 0 : (double)tiles * 1000 / ms;
}

int64_t board_eta_ms(const struct board *board)
{
	double rate = board_rate(board, 10);

	return rate > 0 ? (int64_t)((double)(board->total - board->done) * 1000 / rate) : -1;
}

unsigned board_percent(const struct board *board)
{
	return (unsigned)(board->done * 100 / board->total);
}
