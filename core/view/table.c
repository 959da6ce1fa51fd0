/* See table.h. Until table_align(), one blank follows each cell but a row's last. */
#include "table.h"

#include "core/base/duration.h"
#include "core/base/utf8.h"

static constexpr size_t COLUMNS_MAX = 10;
static constexpr size_t WIDTH_MAX = 20; /* a wider cell shifts only its own row */

void table_word(struct text *rows, const char *word)
{
	text_word(rows, word);
	text_put(rows, " ");
}

void table_u64(struct text *rows, uint64_t number)
{
	text_u64(rows, number);
	text_put(rows, " ");
}

void table_duration(struct text *rows, int64_t ms)
{
	char word[DURATION_TEXT];

	if (ms < 0)
		text_put(rows, "-");
	duration_abridge(word, sizeof(word), ms < 0 ? -ms : ms);
	table_word(rows, word);
}

void table_since(const struct view *view, int64_t wall_ms, struct text *rows)
{
	if (wall_ms)
		table_duration(rows, view->now.wall_ms > wall_ms ? view->now.wall_ms - wall_ms : 0);
	else
		table_skip(rows, 1);
}

void table_owner(const struct view *view, struct text *rows, const char *label, const char *host)
{
	text_word(rows, label);
	if (*label && view->host_name) {
		text_put(rows, "@");
		text_word(rows, host);
	}
	text_put(rows, " ");
}

void table_skip(struct text *rows, unsigned count)
{
	while (count-- > 0)
		text_put(rows, "- ");
}

void table_end(struct text *rows, const char *words)
{
	words += strspn(words, " ");
	if (!*words)
		words = "-";
	text_plain(rows, words, strlen(words));
	text_put(rows, "\n");
}

/* Moves `*at` past a cell and its blank, and returns the number of the cell's characters. */
static size_t cell_pass(const char **at)
{
	size_t width = 0;

	for (char byte; (byte = *(*at)++) != ' ';)
		width += !utf8_continues(byte);
	return width;
}

/* Skips the rest of the current row, and returns a pointer to the first byte after its newline. */
static const char *row_pass(const char *at)
{
	while (*at++ != '\n')
		;
	return at;
}

/* Finds the width of each column but the last, and returns their number. */
static size_t widths_find(const struct text *rows, size_t widths[COLUMNS_MAX])
{
	size_t count = 0;

	for (const char *at = rows->data; *at != '\n'; at++)
		count += *at == ' ';
	for (const char *at = rows->data; at < rows->data + rows->len; at = row_pass(at))
		for (size_t i = 0; i < count; i++) {
			const size_t width = cell_pass(&at);

			if (width > widths[i] && width <= WIDTH_MAX)
				widths[i] = width;
		}
	return count;
}

void table_align(struct text *rows, struct text *text)
{
	static const char blanks[WIDTH_MAX + 1] = "                    ";
	size_t widths[COLUMNS_MAX] = {};
	const size_t count = rows->failed ? 0 : widths_find(rows, widths);

	text->failed |= rows->failed;
	for (const char *at = rows->data; count && at < rows->data + rows->len;) {
		for (size_t i = 0; i < count; i++) {
			const char *cell = at;
			const size_t width = cell_pass(&at);

			text_add(text, cell, (size_t)(at - cell));
			text_add(text, blanks, width < widths[i] ? widths[i] - width : 0);
		}
		const char *last = at;

		at = row_pass(at);
		text_add(text, last, (size_t)(at - last));
	}
	text_finish(rows);
}
