/* See segment.h. */
#include "segment.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "member.h"
#include "state_file.h"

#define BLOCK 4096 /* a read error hides at least one page of a file */

void segment_name(uint64_t start, char name[SEGMENT_NAME])
{
	snprintf(name, SEGMENT_NAME, "log.%020" PRIu64 ".jsonl", start);
}

static int segment_compare(const void *a, const void *b)
{
	const struct segment *x = a, *y = b;

	return x->start < y->start ? -1 : x->start > y->start;
}

bool segments_add(struct segment **segments, size_t *count, const struct segment *segment)
{
	struct segment *more = realloc(*segments, (*count + 1) * sizeof(**segments));

	if (!more)
		return false;
	*segments = more;
	more[(*count)++] = *segment;
	return true;
}

/* Whether an entry of the directory is called as a segment is, and then which. */
static bool segment_parse(const char *name, struct segment *segment)
{
	char expected[SEGMENT_NAME];

	*segment = (struct segment){0};
	if (sscanf(name, "log.%20" SCNu64 ".jsonl", &segment->start) != 1)
		return false;
	segment_name(segment->start, expected);
	return strcmp(expected, name) == 0;
}

bool segment_size_read(int fd, struct segment *segment)
{
	char data[16384];
	struct stat st;
	size_t left = 0;

	if (fstat(fd, &st) != 0)
		return false;
	uint64_t size = (uint64_t)st.st_size;

	while (size > 0 && left == 0) {
		left = size < sizeof(data) ? size : sizeof(data);
		const ssize_t got = file_read(fd, data, left, (off_t)(size - left));

		if (got < 0)
			return false;
		size -= left - (size_t)got; /* a running daemon may have cut the file */
		left = (size_t)got;
		for (; left > 0 && data[left - 1] == SEGMENT_PADDING; left--)
			size--;
	}
	segment->size = size;
	segment->length = size < (uint64_t)st.st_size ? (uint64_t)st.st_size : 0;
	return true;
}

int segment_pad(int fd, uint64_t from, uint64_t to)
{
	char data[16384];
	int err = 0;

	memset(data, SEGMENT_PADDING, sizeof(data));
	for (; err == 0 && from < to; from += sizeof(data))
		err = file_write_at(
			fd, data, to - from < sizeof(data) ? to - from : sizeof(data), from);
	return err;
}

int segment_cut(int fd, const struct segment *segment, uint64_t size)
{
	struct stat st;

	/* Leave a file of the right size alone. If its last block is shared with a copy, even this cut needs a free block. */
	if (!segment->length && fstat(fd, &st) == 0 && (uint64_t)st.st_size == size)
		return 0;
	if (segment->length > size && ftruncate(fd, (off_t)segment->length) == 0 &&
		segment_pad(fd, size, segment->length) == 0)
		return 0;
	return ftruncate(fd, (off_t)size) == 0 ? 0 : errno;
}

/* Finds the size of a segment without its padding. A file that ends where the `next` begins has none, and is not opened.
 * If the end of a cluster host's newest file cannot be read, that file counts as unpadded. Returns false with errno set. */
static bool size_find(int dir, struct segment *segment, const struct segment *next)
{
	char name[SEGMENT_NAME];
	struct stat st;

	segment_name(segment->start, name);
	if (fstatat(dir, name, &st, AT_SYMLINK_NOFOLLOW) != 0)
		return false;
	segment->odd = !S_ISREG(st.st_mode);
	segment->size = segment->odd ? 0 : (uint64_t)st.st_size;
	if (segment->odd || (next && segment_end(segment) == next->start))
		return true;
	int fd = segment_open(dir, segment, O_RDONLY);
	const bool ok =
		fd >= 0 && (segment_size_read(fd, segment) || (!next && member_exists(dir)));

	file_close(&fd);
	return ok;
}

/* A single host's newest file has the state, so it must be readable. An older one that is not counts as complete. */
static bool sizes_find(int dir, struct segment *segments, size_t count)
{
	for (size_t i = 0; i + 1 < count; i++)
		if (!size_find(dir, &segments[i], &segments[i + 1]))
			segments[i].size = segments[i + 1].start - segments[i].start;
	return size_find(dir, &segments[count - 1], NULL);
}

bool segments_find(int dir, struct segment **segments, size_t *count)
{
	DIR *entries = folder_list(dir);
	const struct dirent *entry;
	struct segment segment;
	bool ok = entries != NULL;

	*segments = NULL;
	*count = 0;
	while (ok && (errno = 0, entry = readdir(entries)))
		if (segment_parse(entry->d_name, &segment))
			ok = segments_add(segments, count, &segment);
	ok = ok && errno == 0; /* else there may be more than was listed */
	int err = errno;

	if (entries)
		closedir(entries);
	errno = err;
	if (ok && *count) {
		qsort(*segments, *count, sizeof(**segments), segment_compare);
		ok = sizes_find(dir, *segments, *count);
	}
	return ok;
}

struct segment *segments_at(struct segment *segments, size_t count, uint64_t offset)
{
	size_t low = 0;

	while (low <
		count) { /* the first `low` begin at or before it, those from `count` on do not */
		size_t middle = low + (count - low) / 2;

		if (segments[middle].start <= offset)
			low = middle + 1;
		else
			count = middle;
	}
	return low > 0 ? &segments[low - 1] : NULL;
}

int segment_open(int dir, const struct segment *segment, int flags)
{
	char name[SEGMENT_NAME];

	segment_name(segment->start, name);
	return file_open(dir, name, flags);
}

char *segment_load(int dir, const struct segment *segment, size_t *len)
{
	int fd = segment_open(dir, segment, O_RDONLY);
	char *data = fd >= 0 ? malloc(segment->size + 1) : NULL;
	ssize_t got = data ? file_read(fd, data, segment->size, 0) : -1;

	file_close(&fd);
	if (got >= 0) {
		*len = (size_t)got;
		return data;
	}
	free(data); /* leaves errno as it is, by POSIX of 2024 and glibc */
	return NULL;
}

char *segment_salvage(int dir, const struct segment *segment)
{
	int fd = segment_open(dir, segment, O_RDONLY);
	char *data = fd >= 0 ? calloc(1, segment->size + 1) : NULL;

	for (uint64_t at = 0; data && at < segment->size; at += BLOCK)
		file_read(fd, data + at, MIN(BLOCK, segment->size - at), (off_t)at);
	file_close(&fd);
	return data;
}

bool segment_measure(int dir, struct segment *segment)
{
	char data[16384];
	int fd = segment_open(dir, segment, O_RDONLY);
	const char *end = NULL;
	ssize_t got = -1;

	segment->checkpoint = 0;
	while (fd >= 0 && !end &&
		(got = file_read(fd, data, sizeof(data), (off_t)segment->checkpoint)) > 0) {
		end = memchr(data, '\n', (size_t)got);
		segment->checkpoint += end ? (uint64_t)(end - data) + 1 : (uint64_t)got;
	}
	file_close(&fd);
	return got >= 0;
}
