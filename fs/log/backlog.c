/* See backlog.h. */
#include "backlog.h"

#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>

/* The ring's memory is freed in blocks of this size. The newest one or two blocks stay after they are written to the
 * disk, for readers near the end of the log. */
#define BLOCK (128 << 10)

/* Frees the whole pages in a part of the ring. */
static void pages_free(struct backlog *backlog, size_t at, size_t len)
{
	const size_t page = (size_t)getpagesize();
	char *from = backlog->ring + at;
	const size_t before = -(uintptr_t)from % page;

	madvise(from + before, (len - before) / page * page, MADV_REMOVE);
}

void backlog_reset(struct backlog *backlog, uint64_t offset)
{
	backlog->end = 0;
	in_this_order();
	backlog->kept = backlog->written = offset;
	backlog->seams = (struct seams){0};
	pages_free(backlog, 0, BACKLOG_RING);
	in_this_order();
	backlog->end = offset;
}

/* Records that lines are missing at the backlog's end, by overwriting the oldest entry of `seams`. Returns false if the
 * line after that oldest gap is not on the disk yet. */
static bool seam_add(struct backlog *backlog)
{
	uint64_t *oldest = backlog->seams.at;

	for (size_t i = 1; i < BACKLOG_SEAMS; i++)
		if (backlog->seams.at[i] < *oldest)
			oldest = &backlog->seams.at[i];
	if (*oldest && *oldest >= backlog->written)
		return false;
	if (*oldest && *oldest >= backlog->kept)
		backlog->kept = *oldest + 1;
	*oldest = backlog->end;
	return true;
}

bool backlog_add(struct backlog *backlog, const char *lines, size_t len, bool gap)
{
	const size_t at = backlog->end % BACKLOG_RING, part = MIN(len, BACKLOG_RING - at);

	if (backlog->end + len - backlog->kept > BACKLOG_RING - BLOCK ||
		(gap && !seam_add(backlog)))
		return false;
	memcpy(backlog->ring + at, lines, part);
	memcpy(backlog->ring, lines + part, len - part);
	in_this_order();
	backlog->end += len;
	return true;
}

void backlog_read(const struct backlog *backlog, uint64_t offset, char *data, size_t len)
{
	const size_t at = offset % BACKLOG_RING, part = MIN(len, BACKLOG_RING - at);

	memcpy(data, backlog->ring + at, part);
	memcpy(data + part, backlog->ring, len - part);
}

void backlog_advance(struct backlog *backlog, uint64_t offset)
{
	backlog->written = offset;
	in_this_order();
	for (uint64_t block = backlog->kept / BLOCK; block + 1 < offset / BLOCK; block++) {
		backlog->kept = (block + 1) * BLOCK;
		pages_free(backlog, block * BLOCK % BACKLOG_RING, BLOCK);
	}
}

uint64_t seams_next(const struct seams *seams, uint64_t offset)
{
	uint64_t next = UINT64_MAX;

	for (size_t i = 0; i < BACKLOG_SEAMS; i++)
		if (seams->at[i] >= offset && seams->at[i] < next)
			next = seams->at[i];
	return next;
}
