/* Reads the log for its readers. In a cluster the newest lines are in memory, in the backlog. A worker thread copies them
 * to the disk, and the server must leave the disk alone while it is lent to that thread. See journal.h. */
#include <sys/param.h>

#include "backlog.h"
#include "copier.h"

static bool is_lent(const struct journal *journal)
{
	return journal->copier && journal->copier->lent;
}

/* Returns the first log offset that is read from the backlog instead of the disk, or UINT64_MAX on a single host. */
static uint64_t memory_first(const struct journal *journal)
{
	return journal->copier ? MAX(journal->copier->backlog->kept, journal_first(journal))
			       : UINT64_MAX;
}

/* Returns true if the log at this offset must be read from the disk, and the server may use the disk now. In a cluster
 * this may wait briefly for the worker. */
static bool disk_serves(struct journal *journal, uint64_t offset)
{
	return !journal->copier || (offset < memory_first(journal) && copier_reclaim(journal));
}

static struct spares *spares_of(struct journal *journal)
{
	return is_lent(journal) ? &journal->copier->pins : &journal->disk.spares;
}

int journal_directory(struct journal *journal)
{
	if (journal->copier)
		copier_await(journal);
	return journal->disk.dir;
}

struct journal_space journal_space(const struct journal *journal)
{
	const struct disk *disk = &journal->disk;

	if (is_lent(journal))
		return journal->copier->space;
	const bool reusing = disk->count > 0 && disk_last(disk)->size < disk_last(disk)->length;

	return (struct journal_space){.keep = disk->keep,
		.dropped = disk->reserve.dropped,
		.full = reusing || disk->reserve.on_runway};
}

uint64_t journal_first(const struct journal *journal)
{
	return is_lent(journal) ? journal->copier->first : disk_first(&journal->disk);
}

uint64_t journal_end(const struct journal *journal)
{
	return journal->copier ? journal->copier->backlog->end : disk_end(&journal->disk);
}

uint64_t journal_refusals(const struct journal *journal)
{
	return journal->copier ? journal->copier->refusals : 0;
}

uint64_t journal_seam(struct journal *journal, uint64_t offset)
{
	const struct disk *disk = &journal->disk;

	if (disk_serves(journal, offset)) {
		const struct segment *at = segments_at(disk->segments, disk->count, offset);
		const size_t i = at ? (size_t)(at - disk->segments) + (at->start < offset) : 0;

		if (i < disk->count)
			return disk->segments[i].start;
	}
	return journal->copier ? seams_next(&journal->copier->backlog->seams, offset) : UINT64_MAX;
}

static ssize_t files_read(const struct errand *errand, int dir)
{
	struct disk *disk = errand->context;

	(void)dir;
	return errand->offset < disk_first(disk)
		? spares_read(&disk->spares, errand->offset, errand->out, errand->len)
		: disk_read(disk, errand->offset, errand->out, errand->len);
}

static ssize_t bytes_read(struct journal *journal, uint64_t offset, char *data, size_t len)
{
	struct errand errand = {files_read, &journal->disk, .offset = offset, .len = len};
	ssize_t done = 0;

	errand.out = data;
	if (offset < memory_first(journal) && (done = journal_errand(journal, &errand)) <= 0)
		return done;
	offset += (size_t)done;
	if (offset < memory_first(journal) || offset >= journal_end(journal))
		return done;
	len = MIN(len - (size_t)done, journal_end(journal) - offset);
	backlog_read(journal->copier->backlog, offset, data + done, len);
	return done + (ssize_t)len;
}

ssize_t journal_read(struct journal *journal, uint64_t offset, char *data, size_t len)
{
	const ssize_t done = bytes_read(journal, offset, data, len);

	if (done > 0)
		time_index_add(&journal->times, journal_first(journal), offset, data, (size_t)done);
	return done;
}

void journal_index(struct journal *journal, const char *lines, size_t len)
{
	time_index_add(
		&journal->times, journal_first(journal), journal_end(journal) - len, lines, len);
}

void journal_pin(struct journal *journal, struct pin *pin)
{
	spares_pin(spares_of(journal), pin);
}

void journal_unpin(struct journal *journal, struct pin *pin)
{
	spares_unpin(spares_of(journal), pin);
}

void journal_repin(struct journal *journal, struct pin *pin, uint64_t from, uint64_t to)
{
	const bool spared = pin->from < journal_first(journal);

	pin->from = from;
	pin->to = to;
	if (spared)
		spares_sweep(spares_of(journal));
}

uint64_t journal_next(struct journal *journal, const struct pin *pin, uint64_t offset)
{
	if (!disk_serves(journal, offset))
		return offset;
	const uint64_t spared = spares_next(&journal->disk.spares, pin, offset);

	if (spared != UINT64_MAX)
		return spared;
	const uint64_t next = disk_next(&journal->disk, offset);

	time_index_skip(&journal->times, offset, next);
	return next;
}
