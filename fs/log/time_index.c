/* See time_index.h. */
#include "time_index.h"

#include <string.h>
#include <sys/param.h>

#include "core/base/scan.h"

#define STRETCH_BYTES (256 * 1024)
#define KEY ",\"ts\":"

/* Returns the time in `,"ts":"…"`, or INT64_MAX for any other text. */
static int64_t stamp_parse(const char *stamp, size_t len)
{
	struct scan scan = {.at = stamp + strlen(KEY),
		.end = stamp + len,
		.bad = memcmp(stamp, KEY, strlen(KEY)) != 0};
	const int64_t ms = scan_time(&scan);

	return scan.bad ? INT64_MAX : ms;
}

/* Returns the timestamp of the present line if that begins with {"seq":N,"ts":"…", or else INT64_MAX. */
static int64_t head_time(struct time_index *index)
{
	const size_t len = MIN(index->end - index->line, sizeof(index->head));
	const char *stamp = memchr(index->head, ',', len);

	if (!stamp || (size_t)(stamp - index->head) + sizeof(index->stamp) > len)
		return INT64_MAX;
	if (memcmp(index->stamp, stamp, sizeof(index->stamp)) != 0) {
		memcpy(index->stamp, stamp, sizeof(index->stamp));
		index->stamp_ms = stamp_parse(stamp, sizeof(index->stamp));
	}
	return index->stamp_ms;
}

/* Begins a stretch at the present line. If there is no room, merges the two oldest, or drops one that has left the log. */
static void stretch_begin(struct time_index *index, uint64_t first)
{
	struct stretch *all = index->stretches;

	if (index->count == TIME_INDEX_STRETCHES) {
		if (all[1].start > first)
			all[1] = (struct stretch){
				all[0].start, MAX(all[0].latest_ms, all[1].latest_ms)};
		memmove(all, all + 1, --index->count * sizeof(*all));
	}
	all[index->count++] = (struct stretch){.start = index->line};
}

static void line_end(struct time_index *index, uint64_t first)
{
	const int64_t ms = head_time(index);

	if (!index->count ||
		index->line - index->stretches[index->count - 1].start >= STRETCH_BYTES)
		stretch_begin(index, first);
	struct stretch *last = &index->stretches[index->count - 1];

	last->latest_ms = MAX(last->latest_ms, ms);
	index->line = index->end;
}

void time_index_skip(struct time_index *index, uint64_t from, uint64_t to)
{
	if (from <= index->end && index->end < to)
		index->line = index->end = to;
}

void time_index_add(
	struct time_index *index, uint64_t first, uint64_t offset, const char *data, size_t len)
{
	time_index_skip(index, 0, first);
	while (offset <= index->end && index->end < offset + len) {
		const char *at = data + (index->end - offset);
		const size_t left = offset + len - index->end, had = index->end - index->line;
		const char *newline = memchr(at, '\n', left);
		const size_t part = newline ? (size_t)(newline - at) + 1 : left;

		if (had < sizeof(index->head))
			memcpy(index->head + had, at, MIN(part, sizeof(index->head) - had));
		index->end += part;
		if (newline)
			line_end(index, first);
	}
}

uint64_t time_index_find(const struct time_index *index, uint64_t first, int64_t since_ms)
{
	const struct stretch *const end = index->stretches + index->count;
	uint64_t found = 0;

	for (const struct stretch *one = index->stretches; one < end; one++) {
		if (one + 1 < end && one[1].start <= first)
			continue;
		if (one->latest_ms >= since_ms)
			break;
		found = one->start;
	}
	return found > first ? found : 0;
}
