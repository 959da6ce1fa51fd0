/* Knows the latest timestamp in each stretch of the log, so that a reader can skip the lines before a time. A binary search in the
 * log cannot do that, because the clock may have been set back anywhere.
 *
 * The index is only in memory, and never reads the disk. It learns from the bytes that are appended or read anyway. So after
 * a restart, the first reader is sent to the log's beginning, and fills the index on its way. */
#ifndef FS_TIME_INDEX_H
#define FS_TIME_INDEX_H

#include <stddef.h>
#include <stdint.h>

#define TIME_INDEX_STRETCHES 2048 /* of 256 KiB; in a longer log, the oldest are merged */

struct stretch {
	uint64_t start;    /* the log offset of its first line */
	int64_t latest_ms; /* since 1970; INT64_MAX if a line has no timestamp */
};

/* Initialize it with zeros. */
struct time_index {
	struct stretch stretches[TIME_INDEX_STRETCHES];
	size_t count;
	uint64_t end;  /* the log offset up to which all lines are known */
	uint64_t line; /* the log offset of the line that `end` is in */
	char head[64]; /* the beginning of that line, which has its timestamp */
	/* The last `,"ts":"…"` that was parsed, and its time. A busy log has many lines in each millisecond. */
	char stamp[32];
	int64_t stamp_ms;
};

/* Notes that the log has no bytes from the offset `from` up to `to`. */
void time_index_skip(struct time_index *index, uint64_t from, uint64_t to);

/* Learns from the log's bytes at `offset`, if they continue the known part. `first` is the offset where the log begins. */
void time_index_add(
	struct time_index *index, uint64_t first, uint64_t offset, const char *data, size_t len);

/* Returns the offset of a line that is older than `since_ms`, as are all lines from `first` up to it. Returns 0 if none is known. */
uint64_t time_index_find(const struct time_index *index, uint64_t first, int64_t since_ms);

#endif
