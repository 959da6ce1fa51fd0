/* See audit_reader.h. GNU's `tail -n` finishes on the file audit, but BusyBox's keeps waiting for the next event. */
#include "audit_reader.h"

#include <errno.h>
#include <string.h>
#include <sys/param.h>

#include "core/base/scan.h"
#include "fs/carry/barrier.h"
#include "fs/files/common/daemon.h"

#define READ_MOST (1 << 20) /* the most bytes of one read: 256 pages of 4 KiB */
/* The number of empty replies that end a pass (see audit_reader.h). One is not enough: after the first, a buffered
 * reader returns its partly filled block, and then reads again. */
#define ENDS 3
/* A pass includes up to this many bytes of lines that were added after it began, so that a quiet log behaves like an
 * ordinary file. */
#define GROWTH (1 << 20)

void audit_pin(struct daemon *daemon, struct audit *audit, bool follow)
{
	struct journal *journal = &daemon->host.journal;

	audit->pin = (struct pin){
		.from = journal_first(journal), .to = follow ? 0 : journal_end(journal)};
	journal_pin(journal, &audit->pin);
}

/* Returns the `seq` of the first line that begins at or after `offset`, or 0 if it cannot be read. */
static uint64_t seq_after(struct daemon *daemon, uint64_t offset)
{
	char data[8192];
	ssize_t len = journal_read(&daemon->host.journal, offset, data, sizeof(data));
	const char *line = data;
	struct scan scan;

	if (len <= 0)
		return 0;
	if (offset > journal_first(&daemon->host.journal) && *data != '{') {
		line = memchr(data, '\n', (size_t)len);
		line = line ? line + 1 : data + len;
	}
	scan = (struct scan){.at = line, .end = data + len};
	for (const char *c = "{\"seq\":"; *c; c++)
		scan_expect(&scan, *c);
	return scan_u64(&scan);
}

/* Moves a reader from the log offset `at` to `next`, where the next file of the log begins. If a reader of `audit`
 * would miss lines, prepares the "missed" notice instead. That reader stays in place until it has read the notice, so
 * that a new server would find the gap again. */
static void skip_ahead(struct daemon *daemon, struct audit *audit, uint64_t at, uint64_t next)
{
	struct carry_file *file = audit->handle.file;
	uint64_t seq = seq_after(daemon, next);

	if (file->follow && file->next_seq && seq > file->next_seq) {
		audit->missed.len = audit->missed_at = 0;
		text_put(&audit->missed, file->within ? "\n" : ""); /* end the partly read line */
		text_put(&audit->missed, "{\"event\":\"missed\",\"count\":");
		text_u64(&audit->missed, seq - file->next_seq);
		text_put(&audit->missed, "}\n");
		audit->missed_seq = seq;
		return;
	}
	file->skipped += next - at;
	file->next_seq = seq;
	file->within = false;
}

/* Records in the carry, before the reply, that a read ends at the offset `end`. Also saves the reader's previous line,
 * so that put_at() can undo the read. */
static void read_note(struct carry_file *file, uint64_t end)
{
	file->from_seq = (uint32_t)file->next_seq;
	file->from_within = file->within;
	in_this_order();
	file->expected = end;
	in_this_order();
}

/* Replies with the unread part of the "missed" notice. After a crash the next server repeats the notice, unless
 * `next_seq` has moved past the gap. */
static void missed_reply(struct audit *audit, fuse_req_t req, size_t size)
{
	struct carry_file *file = audit->handle.file;
	size_t left = audit->missed.len - audit->missed_at;
	const char *rest = audit->missed.data + audit->missed_at;
	/* After a truncated line, the "missed" notice begins with a newline. Send that newline alone. Otherwise a shell would
	 * stop at it and seek back into the notice, which cannot be reread from the middle. */
	const size_t part = *rest == '\n' && size >= left ? 1 : MIN(size, left);

	read_note(file, file->expected + part);
	file->bridged -= part;
	file->skipped -= part; /* the notice advances the offset, but is not in the log */
	file->within = rest[part - 1] != '\n';
	fuse_reply_buf(req, rest, part);
	audit->missed_at += part;
	if (part == left) {
		file->next_seq = audit->missed_seq;
		audit->missed.len = audit->missed_at = 0;
	}
}

static uint64_t newlines(const char *data, size_t len)
{
	uint64_t count = 0;

	for (const char *end = data + len; (data = memchr(data, '\n', (size_t)(end - data)));
		data++)
		count++;
	return count;
}

/* Returns true if `offset` lies inside the previous read, as when a shell reads a block and seeks back to the end of a line.
 * Returns false if that read delivered a "missed" notice, whose bytes are not in the log. */
static bool is_inside(const struct carry_file *file, uint64_t offset)
{
	return offset > file->from && offset < file->expected && !(file->follow && file->bridged);
}

/* Returns true if a read continues the last one, or repeats all or a part of it. */
static bool is_near(const struct carry_file *file, uint64_t offset)
{
	return offset == file->expected || offset == file->from || is_inside(file, offset);
}

/* Moves a reader of `audit` back into its previous read, whose lines have since been deleted. Recomputes `next_seq`, without
 * which the reader would get no "missed" notice. If `line_ends` is empty, assumes that the reader has consumed one line. */
static void put_inside(struct audit *audit, uint64_t offset)
{
	struct carry_file *file = audit->handle.file;
	const uint64_t first = file->next_seq - (uint32_t)(file->next_seq - file->from_seq);
	const uint64_t taken = offset - file->from;
	unsigned lines = 0;

	while (lines < audit->line_count && audit->line_ends[lines] <= taken)
		lines++;
	file->within =
		audit->line_count > 0 && (lines == 0 || audit->line_ends[lines - 1] != taken);
	file->next_seq = first + (audit->line_count > 0 ? lines : 1);
	in_this_order();
	file->expected = offset;
}

/* Moves a reader to `offset`. Keeps the count of skipped bytes only if is_near() is true there. If the last read is
 * being repeated, restores `next_seq` to its value before that read, since a new server may have deleted the log file
 * that has the line. */
static void put_at(struct audit *audit, uint64_t offset)
{
	struct carry_file *file = audit->handle.file;
	const uint32_t lines = (uint32_t)file->next_seq - file->from_seq;
	const bool known =
		offset == file->from && lines < file->next_seq && lines <= file->expected - offset;

	file->skipped = is_near(file, offset) ? file->skipped - file->bridged : 0;
	file->next_seq = known ? file->next_seq - lines : 0;
	file->within = known && file->from_within;
	in_this_order();
	file->expected = offset;
	audit->missed.len = audit->missed_at = 0;
}

/* Returns how many bytes of `data` lie before the first gap in the line numbers. `data` was read at the log offset
 * `at`, where the line `seq` is. A host's copy of a cluster's log may lack lines between two files. */
static size_t before_gap(
	struct daemon *daemon, uint64_t seq, uint64_t at, const char *data, size_t len)
{
	for (uint64_t seam = at; (seam = journal_seam(&daemon->host.journal, seam + 1)) < at + len;)
		if (seq_after(daemon, seam) != seq + newlines(data, seam - at))
			return seam - at;
	return len;
}

/* Reads from the log for a reader of `audit`, and stops at the next gap. Returns as journal_read() does. */
static ssize_t stream_read(
	struct daemon *daemon, struct carry_file *file, uint64_t at, char *data, size_t size)
{
	ssize_t len = journal_read(&daemon->host.journal, at, data, size);

	if (len > 0 && file->next_seq == 0)
		file->next_seq = seq_after(daemon, at);
	if (len > 0 && daemon->host.backend->log_has_gaps)
		len = (ssize_t)before_gap(daemon, file->next_seq, at, data, (size_t)len);
	return len;
}

/* Updates where the reader's pass ends, before a read at the log offset `at`. A running pass is extended to the log's
 * end, unless the log has grown by more than GROWTH or the lines after the pass are already deleted. */
static void pass_update(struct journal *journal, struct audit *audit, uint64_t at)
{
	const uint64_t end = journal_end(journal), to = audit->pin.to;
	const bool whole = to >= journal_first(journal);
	const bool grows = audit->goal ? whole && end - audit->goal <= GROWTH : whole || at >= to;

	journal_repin(journal, &audit->pin, at, grows ? end : to);
	audit->ends = at >= audit->pin.to ? audit->ends + 1 : 0;
	if (at >= end || audit->ends >= ENDS)
		audit->goal = 0;
	else if (!audit->goal)
		audit->goal = audit->pin.to;
}

/* Reads from the log for a reader of `audit.jsonl`, up to the end of its pass. If `near` is true (see is_near()), skips
 * missing parts of the log and goes on, since sendfile(2) would stop at a short read. */
static ssize_t pass_read(
	struct journal *journal, struct audit *audit, bool near, char *data, size_t size)
{
	const struct pin *pin = &audit->pin;
	struct carry_file *file = audit->handle.file;
	size_t len = 0;

	for (uint64_t end = pin->from, at; len < size;) {
		if ((at = near ? journal_next(journal, pin, end) : end) >= pin->to)
			break;
		const ssize_t more = journal_read(journal, at, data + len,
			size - len < pin->to - at ? size - len : pin->to - at);

		if (more <= 0)
			return len ? (ssize_t)len : more;
		file->bridged += at - end;
		file->skipped += at - end;
		len += (size_t)more;
		end = at + (uint64_t)more;
	}
	return (ssize_t)len;
}

/* Moves the reader to `offset` in its open file, and returns the log offset at which the read begins. */
static uint64_t place_find(struct daemon *daemon, struct audit *audit, uint64_t offset, bool cached)
{
	struct journal *journal = &daemon->host.journal;
	struct carry_file *file = audit->handle.file;

	/* Begin a new pass after a seek. Also do so for a read into the page cache, unless the reader has skipped
	 * bytes, because the kernel would pad a short reply with zeros. A program that reads through the page cache
	 * still finds an end, at the file size that the kernel knows. */
	if (!is_near(file, offset) || (cached && file->skipped == 0))
		audit->goal = 0;
	if (file->follow && file->next_seq && is_inside(file, offset) &&
		file->base + offset + file->skipped < journal_first(journal))
		put_inside(audit, offset);
	else if (offset != file->expected)
		put_at(audit, offset);
	file->from = offset;
	file->bridged = 0;
	const uint64_t at = file->base + offset + file->skipped;
	const uint64_t next = journal_next(journal, &audit->pin, at);

	/* If all the lines that the reader had left to read have been deleted, let it go on with newer lines, but only once. */
	if (at < audit->pin.to && next >= audit->pin.to && !audit->overrun) {
		audit->overrun = true;
		audit->goal = 0;
	}
	if (audit->missed.len == 0 && (next != at || at == journal_seam(journal, at)))
		skip_ahead(daemon, audit, at, next);
	return next;
}

/* Moves the reader to the requested offset and reads into `data`. Returns as journal_read() does, or 0 if the reader
 * must first get a "missed" notice. */
static ssize_t bytes_find(struct daemon *daemon, struct audit *audit, const struct audit_ask *ask,
	char data[READ_MOST])
{
	struct carry_file *file = audit->handle.file;
	struct journal *journal = &daemon->host.journal;
	const bool near = is_near(file, ask->offset);
	const uint64_t at = place_find(daemon, audit, ask->offset, ask->cached);
	const size_t size = ask->size < READ_MOST ? ask->size : READ_MOST;

	if (audit->missed.len > 0)
		return 0;
	if (file->follow)
		return stream_read(daemon, file, at, data, size);
	pass_update(journal, audit, at);
	return pass_read(journal, audit, near, data, size);
}

/* Restores a reader's position from the copies `before` and `file`. */
static void reader_restore(
	struct audit *audit, const struct audit *before, const struct carry_file *file)
{
	*audit->handle.file = *file;
	audit->missed.len = before->missed.len;
	audit->missed_at = before->missed_at;
	audit->pin.from = before->pin.from;
	audit->pin.to = before->pin.to;
	audit->goal = before->goal;
	audit->ends = before->ends;
	audit->overrun = before->overrun;
}

struct audit_bytes audit_fetch(
	struct daemon *daemon, struct audit *audit, const struct audit_ask *ask)
{
	/* The buffer fits the kernel's largest read, because the kernel takes a shorter reply for the end of the file,
	 * and sendfile(2) would stop there. */
	static char data[READ_MOST];
	const struct audit before = *audit;
	const struct carry_file file = *audit->handle.file;
	const uint64_t refusals = journal_refusals(&daemon->host.journal);
	const ssize_t len = bytes_find(daemon, audit, ask, data);

	if (journal_refusals(&daemon->host.journal) == refusals)
		return (struct audit_bytes){
			data, len, .at_end = len == 0 && audit->missed.len == 0};
	reader_restore(audit, &before, &file);
	return (struct audit_bytes){.len = -1, .stalled = true};
}

static void line_ends_note(struct audit *audit, const char *data, size_t len)
{
	const size_t room = sizeof(audit->line_ends) / sizeof(*audit->line_ends);
	const char *at = data;

	audit->line_count = 0;
	while (audit->line_count < room && (at = memchr(at, '\n', len - (size_t)(at - data))))
		audit->line_ends[audit->line_count++] = (uint32_t)(++at - data);
}

/* Moves a reader past these bytes. */
static void reader_advance(struct audit *audit, uint64_t offset, const char *data, size_t len)
{
	struct carry_file *file = audit->handle.file;

	read_note(file, offset + len);
	if (file->follow)
		line_ends_note(audit, data, len);
	if (file->follow && file->next_seq)
		file->next_seq += newlines(data, len);
	file->within = data[len - 1] != '\n';
}

void audit_reply(
	struct audit *audit, fuse_req_t req, const struct audit_ask *ask, struct audit_bytes bytes)
{
	if (bytes.len < 0) {
		fuse_reply_err(req, EIO);
	} else if (bytes.at_end) {
		fuse_reply_buf(req, NULL, 0);
	} else if (audit->missed.len > 0) {
		missed_reply(audit, req, ask->size);
	} else {
		reader_advance(audit, ask->offset, bytes.data, (size_t)bytes.len);
		fuse_reply_buf(req, bytes.data, (size_t)bytes.len);
	}
}

bool audit_has(const struct daemon *daemon, const struct audit *audit, uint64_t offset)
{
	const struct carry_file *file = audit->handle.file;
	uint64_t skipped = is_near(file, offset) ? file->skipped : 0;

	return audit->missed.len > 0 ||
		file->base + offset + skipped < journal_end(&daemon->host.journal);
}
