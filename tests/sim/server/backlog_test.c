/* Tests the backlog, the audit lines that wait in memory until a host has written them to disk. It covers the size limit,
 * gaps between lines, and the release of memory. */
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "fs/log/backlog.h"
#include "tests/core/harness/check.h"

#define START 1000003 /* an offset that is aligned to nothing */
#define LINE 50021

static struct backlog *backlog_create(void)
{
	struct backlog *backlog = mmap(
		NULL, sizeof(*backlog), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	CHECK(backlog != MAP_FAILED);
	backlog_reset(backlog, START);
	return backlog;
}

/* Returns the line that belongs at an offset. It has no zeros, which freed memory has. */
static const char *line_at(uint64_t offset)
{
	static char line[LINE];

	memset(line, (int)(offset % 251) + 1, LINE);
	return line;
}

static bool line_add(struct backlog *backlog, bool gap)
{
	return backlog_add(backlog, line_at(backlog->end), LINE, gap);
}

/* Checks all lines that begin in the part that the ring keeps. */
static void lines_check(const struct backlog *backlog)
{
	static char line[LINE];

	for (uint64_t at = backlog->end - LINE; at >= backlog->kept; at -= LINE) {
		backlog_read(backlog, at, line, LINE);
		CHECK(memcmp(line, line_at(at), LINE) == 0);
	}
}

static size_t resident_bytes(struct backlog *backlog)
{
	static unsigned char pages[sizeof(*backlog) / 4096 + 1];
	size_t count = 0;

	CHECK(mincore(backlog, sizeof(*backlog), pages) == 0);
	for (size_t i = 0; i < sizeof(pages); i++)
		count += pages[i] & 1;
	return count * (size_t)getpagesize();
}

static void a_full_ring_keeps_its_lines(void)
{
	struct backlog *backlog = backlog_create();

	for (int round = 0; round < 3; round++) {
		for (int i = 0; line_add(backlog, false); i++)
			CHECK(i < BACKLOG_RING / LINE);
		CHECK(backlog->end - backlog->written > BACKLOG_RING - (1 << 20));
		lines_check(backlog);
		backlog_advance(backlog, backlog->written + BACKLOG_RING / 2);
		CHECK(backlog->kept <= backlog->written);
		lines_check(backlog);
	}
	backlog_advance(backlog, backlog->end);
	lines_check(backlog);
	CHECK(resident_bytes(backlog) < BACKLOG_RING / 2);
	munmap(backlog, sizeof(*backlog));
}

static void a_gap_is_kept_until_it_is_written(void)
{
	struct backlog *backlog = backlog_create();

	for (int i = 0; i < BACKLOG_SEAMS; i++)
		CHECK(line_add(backlog, true));
	CHECK(!line_add(backlog, true));
	for (uint64_t at = START; at < backlog->end; at += LINE)
		CHECK(seams_next(&backlog->seams, at - 1) == at);
	const uint64_t end = backlog->end;

	backlog_advance(backlog, START + LINE);
	CHECK(line_add(backlog, true));
	CHECK(seams_next(&backlog->seams, end) == end);
	CHECK(backlog->kept > START); /* readers find the forgotten gap on the disk */
	munmap(backlog, sizeof(*backlog));
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a full ring refuses lines, keeps the others, and frees the written ones",
			a_full_ring_keeps_its_lines},
		{"a gap is kept until it is written", a_gap_is_kept_until_it_is_written},
	};

	return CHECK_RUN(cases);
}
