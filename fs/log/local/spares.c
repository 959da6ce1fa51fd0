/* See spares.h. */
#include "spares.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "core/base/precondition.h"
#include "fs/store/state_file.h"
#include "fs/system/thread.h"

/* The limit on the size of spares treats a smaller `keep` as this much, since a small log may grow by several times its
 * size while it is read. */
#define KEEP_LEAST (4 << 20)

struct spare {
	uint64_t start, end;
	int fd;
	struct spare *next;
};

static bool is_wanted(const struct spares *spares, uint64_t start, uint64_t end)
{
	for (const struct pin *pin = spares->pins; pin; pin = pin->next)
		if (pin->from < end && start < pin->to && pin->from < pin->to)
			return true;
	return false;
}

/* Removes a spare from the list. Returns its descriptor. */
static int spare_take(struct spares *spares, struct spare **place)
{
	struct spare *spare = *place;
	const int fd = spare->fd;

	*place = spare->next;
	spares->count--;
	spares->size -= spare->end - spare->start;
	free(spare);
	return fd;
}

void spares_sweep(struct spares *spares)
{
	for (struct spare **place = &spares->files; *place;) {
		if (is_wanted(spares, (*place)->start, (*place)->end))
			place = &(*place)->next;
		else
			thread_close(spare_take(spares, place));
	}
}

void spares_clear(struct spares *spares)
{
	while (spares->files)
		close(spare_take(spares, &spares->files));
}

static bool is_pinned(const struct spares *spares, const struct pin *pin)
{
	for (const struct pin *other = spares->pins; other; other = other->next)
		if (other == pin)
			return true;
	return false;
}

void spares_pin(struct spares *spares, struct pin *pin)
{
	precondition(!is_pinned(spares, pin));
	pin->next = spares->pins;
	spares->pins = pin;
}

void spares_unpin(struct spares *spares, struct pin *pin)
{
	precondition(is_pinned(spares, pin));
	struct pin **place = &spares->pins;

	while (*place != pin)
		place = &(*place)->next;
	*place = pin->next;
	spares_sweep(spares);
}

static void spare_add(struct spares *spares, int dir, const struct segment *segment)
{
	struct spare *spare = calloc(1, sizeof(*spare)), **place = &spares->files;

	if (!spare || (spare->fd = segment_open(dir, segment, O_RDONLY)) < 0) {
		free(spare);
		return;
	}
	spare->start = segment->start;
	spare->end = segment_end(segment);
	while (*place)
		place = &(*place)->next;
	*place = spare;
	spares->count++;
	spares->size += segment->size;
}

void spares_delete(struct spares *spares, int dir, const struct segment *segment, uint64_t keep)
{
	char name[SEGMENT_NAME];
	struct statvfs disk;

	if (!segment->odd)
		spare_add(spares, dir, segment);
	segment_name(segment->start, name);
	unlinkat(dir, name, 0);
	if (spares->files &&
		(fstatvfs(dir, &disk) != 0 || (uint64_t)disk.f_bavail * disk.f_frsize < keep))
		spares_clear(spares);
	spares_sweep(spares);
	while (spares->files &&
		(spares->size / 2 > (keep > KEEP_LEAST ? keep : KEEP_LEAST) ||
			spares->count > (size_t)getdtablesize() / 8))
		thread_close(spare_take(spares, &spares->files));
}

/* Returns the first spare that ends after this offset, or NULL. */
static const struct spare *spare_after(const struct spares *spares, uint64_t offset)
{
	const struct spare *spare = spares->files;

	while (spare && spare->end <= offset)
		spare = spare->next;
	return spare;
}

uint64_t spares_next(const struct spares *spares, const struct pin *pin, uint64_t offset)
{
	const uint64_t from = offset > pin->from ? offset : pin->from;
	const struct spare *spare = spare_after(spares, from);

	if (!spare || spare->start >= pin->to)
		return UINT64_MAX;
	return spare->start > offset ? spare->start : offset;
}

ssize_t spares_read(const struct spares *spares, uint64_t offset, char *data, size_t len)
{
	const struct spare *spare = spare_after(spares, offset);

	if (!spare || offset < spare->start)
		return -1;
	return file_read(spare->fd, data, len < spare->end - offset ? len : spare->end - offset,
		(off_t)(offset - spare->start));
}
