/* One file of the log: log.<offset>.jsonl has the log from that byte of it on, and its first line is a
 * checkpoint. Offsets count the bytes of the whole log and are never used again.
 *
 * A file that was reused on a full disk is longer than its lines. The rest is padding: blanks, which are no part of the log. */
#ifndef FS_SEGMENT_H
#define FS_SEGMENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct segment {
	uint64_t start;      /* offset of its first byte */
	uint64_t size;       /* without padding */
	uint64_t length;     /* with padding; 0: it was never padded */
	uint64_t checkpoint; /* bytes of its first line, which is not history; 0: not measured */
	bool odd;            /* what has its name is not a file */
};

#define SEGMENT_NAME 80 /* room for the name of a file */
#define SEGMENT_PADDING ' '

/* The name of the segment that begins there. */
void segment_name(uint64_t start, char name[SEGMENT_NAME]);

/* Finds the segments in a directory, in order; `segments` is allocated. Returns false, with errno set, if the
 * directory cannot be read, or the newest file cannot be opened. On a single host the end of that file must be readable too. */
bool segments_find(int dir, struct segment **segments, size_t *count);

/* Adds one to an allocated array. False when there is no memory. */
bool segments_add(struct segment **segments, size_t *count, const struct segment *segment);

/* The last of them that begins at or before `offset`; NULL when none does. */
struct segment *segments_at(struct segment *segments, size_t count, uint64_t offset);

/* Opens its file, as file_open() does. */
int segment_open(int dir, const struct segment *segment, int flags);

/* All of it, allocated; `len` may be less than its size if the file was cut meanwhile. NULL with errno
 * set. */
char *segment_load(int dir, const struct segment *segment, size_t *len);

/* Returns segment::size bytes of its file, allocated, with zeros in place of each block that cannot be read. Returns NULL,
 * with errno set, if the file cannot be opened or there is no memory. */
char *segment_salvage(int dir, const struct segment *segment);

/* Finds out where its first line ends. Returns false if the file cannot be read. */
bool segment_measure(int dir, struct segment *segment);

/* Sets its `size` and `length` from its file. Returns false with errno set. */
bool segment_size_read(int fd, struct segment *segment);

/* Fills a range of a file with padding. Returns 0 or an errno. */
int segment_pad(int fd, uint64_t from, uint64_t to);

/* Removes all after the first `size` bytes of its file. A padded file keeps its blocks. Returns 0 or an errno. */
int segment_cut(int fd, const struct segment *segment, uint64_t size);

/* Returns the length of its file. */
static inline uint64_t segment_length(const struct segment *segment)
{
	return segment->length > segment->size ? segment->length : segment->size;
}

/* The offset of its end. */
static inline uint64_t segment_end(const struct segment *segment)
{
	return segment->start + segment->size;
}

/* How much of it is history, and no state. */
static inline uint64_t segment_history(const struct segment *segment)
{
	return segment->size > segment->checkpoint ? segment->size - segment->checkpoint : 0;
}

#endif
