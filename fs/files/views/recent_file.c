/* See recent_file.h.
 *
 * Each reader has its own text, which is a part of the file: what it has read may be gone. The text does not survive the server.
 * But a line depends only on its line in the log, so the carry has just an *anchor*, from which the next server makes the same
 * text again. The anchor follows behind the reader. It also moves to where the text skips a part of the log, since that could not be
 * repeated. These members of carry_file are used:
 *
 * len                      the size of the file
 * expected                 the offset after the last read
 * from, skipped, from_seq  an anchor
 * next_seq, bridged, tid   another, since a crash must find one of them whole
 * from_within              1 or 2 for the valid one; 0 before the first read or fstat */
#include "recent_file.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>

#include "core/base/log_words.h"
#include "fs/carry/barrier.h"
#include "fs/files/common/attr.h"
#include "fs/files/common/daemon.h"
#include "fs/files/common/text_file.h"
#include "fs/system/restart.h"

/* An open or an fstat adds the events of at most this many bytes of the log. A file also stops growing while this much of its text is
 * unread, and drops the text that was read once there is this much of it. */
static constexpr uint64_t WINDOW = 1 << 20;

/* The start of a line, in the file and in the log. */
struct recent_mark {
	uint64_t offset, log;
	/* The low 32 bits of the `seq` that the next log line should have. Another value there means a gap. 0 accepts any. */
	uint32_t seq;
};

struct recent_marks {
	struct recent_mark anchor;
	struct recent_mark coming; /* becomes the anchor once the reader is there */
	struct recent_mark end;    /* where the text ends, and the next line goes */
};

struct recent_file {
	struct text_file file;
	struct recent_marks at;
};

static const struct handle_type recent_type;

static struct recent_file *recent_of(struct handle *handle)
{
	return container_of(handle, struct recent_file, file.handle);
}

/* Returns the offset in the file at which the text begins. */
static uint64_t recent_first(const struct recent_file *recent)
{
	return recent->at.end.offset - recent->file.text.len;
}

/* Appends a field, padded to `width` bytes, and a blank. */
static void field_add(struct text *text, const char *word, size_t width)
{
	const size_t start = text->len;

	text_word(text, word);
	text_add(text, "                ", 1 + width - MIN(text->len - start, width));
}

/* Appends the line for a log entry. It clears the entry's name and owner after printing them, so that log_words_spell() does not
 * repeat them. */
static void line_add(struct text *text, struct log_words *entry)
{
	struct log_value *name = *entry->names.text ? &entry->names : &entry->name;
	char time[] = "0000-00-00T00:00:00Z", rest[ENTRY_TEXT];

	if (!*name->text)
		name = &entry->path;
	memcpy(time, entry->ts.text, strnlen(entry->ts.text, sizeof(time) - 2));
	field_add(text, time, 0);
	field_add(text, entry->event.text, 11);
	field_add(text, name->text, 10);
	field_add(text, entry->owner.text, 6);
	name->text = entry->owner.text = "";
	log_words_spell(rest, entry);
	text_plain(text, rest, strlen(rest));
	text_put(text, "\n");
}

static void missed_add(struct text *text, const char *ts)
{
	struct log_words entry;

	log_words_init(&entry);
	entry.ts.text = ts;
	entry.event.text = "missed";
	entry.detail.text = "events are left out here; see audit.jsonl";
	line_add(text, &entry);
}

/* Parses one line of the log and appends its words, after `missed` if lines before it are missing. It skips a damaged or partial line,
 * which the next one then reports as missing. */
static void entry_add(struct recent_file *recent, char *line, size_t len)
{
	struct text *text = &recent->file.text;
	const size_t before = text->len;
	struct log_words entry;
	const bool whole = log_words_parse(&entry, line, len);
	const bool checkpoint = strcmp(entry.event.text, "checkpoint") == 0;

	if (entry.seq.number < 0 || !(whole || checkpoint))
		return;
	if (recent->at.end.seq && recent->at.end.seq != (uint32_t)entry.seq.number)
		missed_add(text, entry.ts.text);
	if (!checkpoint)
		line_add(text, &entry);
	recent->at.end.seq = (uint32_t)entry.seq.number + 1;
	recent->at.end.offset += text->len - before;
}

/* Appends `missed` if the whole log is read but its last line was not found, as after a huge checkpoint. */
static void tail_check(struct daemon *daemon, struct recent_file *recent)
{
	const struct journal *journal = &daemon->host.journal;
	struct text *text = &recent->file.text, now = {0};
	const size_t before = text->len;

	if (recent->at.end.log < journal_end(journal) || !recent->at.end.seq ||
		(int32_t)((uint32_t)journal->chain.head.seq - recent->at.end.seq) < 0)
		return;
	text_time(&now, daemon->logged_ms);
	missed_add(text, now.failed ? "" : now.data + 1);
	text_finish(&now);
	recent->at.end.seq = 0;
	recent->at.end.offset += text->len - before;
}

/* Appends the lines of at most WINDOW bytes of the log, and stops early at a hole in it, or once the file has the size `most`.
 * Returns 0, EIO if the log cannot be read there, EAGAIN if a cluster's disk is stalled, or ENOMEM. */
static int piece_add(struct daemon *daemon, struct recent_file *recent, uint64_t most)
{
	struct journal *journal = &daemon->host.journal;
	const uint64_t refusals = journal_refusals(journal), from = recent->at.end.log;
	const size_t size = MIN(journal_end(journal) - MIN(from, journal_end(journal)), WINDOW);
	char *data = malloc(size + 1), *line = data, *end;

	if (!data) {
		recent->file.text.failed = true;
		return ENOMEM;
	}
	const ssize_t len = size ? journal_read(journal, from, data, size) : 0;
	const bool stalled = journal_refusals(journal) != refusals;

	if (stalled || len < 0) {
		free(data);
		return stalled ? EAGAIN : EIO;
	}
	for (; recent->at.end.offset < most &&
		(end = memchr(line, '\n', (size_t)(data + len - line)));
		line = end + 1)
		entry_add(recent, line, (size_t)(end - line));
	recent->at.end.log += (uint64_t)(line > data ? line - data : len);
	free(data);
	if (recent->at.end.offset < most)
		tail_check(daemon, recent);
	return recent->file.text.failed ? ENOMEM : size && !len ? EIO : 0;
}

/* Appends the next piece of the log's last `window` bytes. If that skips any, moves the anchor. Returns false if the disk is
 * stalled or there is no memory. */
static bool recent_extend(struct daemon *daemon, struct recent_file *recent, uint64_t window)
{
	struct journal *journal = &daemon->host.journal;
	const uint64_t end = journal_end(journal), next = recent->at.end.log;
	struct recent_mark from = recent->at.end;
	int err;

	from.log = MAX(MAX(next, journal_first(journal)), end - MIN(end, window));
	for (;; from.log = MIN(journal_seam(journal, from.log + 1), end)) {
		recent->at.end = from;
		if ((err = piece_add(daemon, recent, UINT64_MAX)) != EIO)
			break;
	}
	if (from.log != next)
		recent->at.anchor = recent->at.coming = from;
	return err == 0;
}

/* Makes the text of an open. While a cluster's disk is stalled, that has only the lines that the journal has in memory. */
static void recent_begin(struct daemon *daemon, struct recent_file *recent)
{
	struct text *text = &recent->file.text;
	bool done = false;

	for (uint64_t window = WINDOW; !done && !text->failed; window /= 2) {
		text->len = 0;
		recent->at = (struct recent_marks){.anchor.seq = 1, .coming.seq = 1, .end.seq = 1};
		while ((done = recent_extend(daemon, recent, window)) &&
			recent->at.end.log < journal_end(&daemon->host.journal))
			continue;
	}
}

static void recent_render(struct daemon *daemon, struct text_file *file)
{
	recent_begin(daemon, recent_of(&file->handle));
}

/* Writes the anchor to the carry, and then the size. */
static void recent_save(const struct recent_file *recent)
{
	struct carry_file *kept = recent->file.handle.file;
	const bool second = kept->from_within == 1;

	if (second) {
		kept->next_seq = recent->at.anchor.offset;
		kept->bridged = recent->at.anchor.log;
		kept->tid = (int32_t)recent->at.anchor.seq;
	} else {
		kept->from = recent->at.anchor.offset;
		kept->skipped = recent->at.anchor.log;
		kept->from_seq = recent->at.anchor.seq;
	}
	in_this_order();
	kept->from_within = second ? 2 : 1;
	in_this_order();
	kept->len = recent->at.end.offset;
	in_this_order();
}

/* Makes the text again that the previous server had after the anchor. If the log no longer has it, the file goes on without it.
 * Returns 0, or EAGAIN or ENOMEM if a later try may succeed. */
static int recent_restore(struct daemon *daemon, struct recent_file *recent)
{
	const struct carry_file *kept = recent->file.handle.file;
	int err = 0;

	recent->at.end = recent->at.anchor;
	if (!kept->from_within) {
		recent_begin(daemon, recent);
		err = recent->file.text.failed ? ENOMEM : 0;
	}
	for (bool more = kept->from_within; more && !err && recent->at.end.offset < kept->len;) {
		err = piece_add(daemon, recent, kept->len);
		more = recent->at.end.log < journal_end(&daemon->host.journal);
	}
	if (err == EAGAIN || err == ENOMEM) {
		text_finish(&recent->file.text);
		return err;
	}
	if (kept->from_within && recent->at.end.offset != kept->len) {
		text_finish(&recent->file.text);
		/* Go on with `missed` at the log's end, since the reader may have had any earlier line. */
		recent->at.end =
			(struct recent_mark){kept->len, journal_end(&daemon->host.journal), 1};
		recent->at.anchor = recent->at.coming = recent->at.end;
	}
	recent->file.stale = false;
	return 0;
}

/* Gives back the memory that a text no longer needs, if that is most of it. */
static void text_shrink(struct text *text)
{
	char *data = text->room / 4 > text->len ? realloc(text->data, text->len + 1) : nullptr;

	if (data)
		*text = (struct text){.data = data, .len = text->len, .room = text->len + 1};
}

/* Drops the text before the offset `to`. */
static void recent_drop(struct recent_file *recent, uint64_t to)
{
	struct text *text = &recent->file.text;
	const size_t len = to - MIN(to, recent_first(recent));

	if (len == text->len)
		text_finish(text);
	else
		memmove(text->data, text->data + len, text->len - len);
	text->len -= MIN(len, text->len);
}

/* Advances the anchor once the reader has read everything before the offset `read`. The anchor never passes unread text, because the
 * next server can make the text again only from the anchor on. */
static void anchor_follow(struct recent_marks *at, uint64_t read)
{
	if (read == at->end.offset)
		at->coming = at->end;
	if (read >= at->coming.offset) {
		at->anchor = at->coming;
		at->coming = at->end;
	}
}

/* Appends the new events for a reader, unless that has too much unread or is at max_views. */
static void recent_grow(struct daemon *daemon, fuse_req_t req, struct recent_file *recent)
{
	struct text *text = &recent->file.text;
	const uint64_t read = MIN(recent->file.handle.file->expected, recent->at.end.offset);

	anchor_follow(&recent->at, read);
	if (read > recent_first(recent) + WINDOW)
		recent_drop(recent, read);
	const struct recent_marks before = recent->at;
	const size_t len = text->len;
	const bool full = recent->at.end.offset - MAX(read, recent_first(recent)) >= WINDOW;
	const bool grown = !full && recent_extend(daemon, recent, WINDOW);

	if (grown && text_file_charge(daemon, req, &recent->file) == OK)
		return;
	text->len = len;
	text->failed = false;
	recent->at = before;
	if (grown) /* or else the reader's own past would keep it at max_views for ever */
		recent_drop(recent, read);
	text_file_charge(daemon, req, &recent->file);
}

/* Returns the size of a reader's file, after it has grown. */
static uint64_t recent_measure(struct daemon *daemon, fuse_req_t req, struct handle *handle)
{
	struct recent_file *recent = recent_of(handle);

	if (!recent->file.stale || recent_restore(daemon, recent) == 0) {
		recent_grow(daemon, req, recent);
		text_shrink(&recent->file.text); /* max_views counts only its length */
		recent_save(recent);
	}
	return handle->file->len;
}

/* A GETATTR names no open file. Its inode has only one, except after a second open through /proc/PID/fd or a bind mount. */
static uint64_t readers_measure(struct daemon *daemon, fuse_req_t req, const struct inode *inode)
{
	struct handle *handle;
	uint64_t most = 0;

	if (inode->opens == 1 && inode->sized)
		return recent_measure(daemon, req, inode->sized->file->handle);
	for (uint64_t at = 0; (handle = handle_next(daemon, &at));) {
		if (handle->type != &recent_type || handle->file->inode != inode->number)
			continue;
		const uint64_t size = recent_measure(daemon, req, handle);

		most = MAX(most, size);
	}
	return most;
}

void recent_follow(struct daemon *daemon, fuse_req_t req, uint64_t number)
{
	struct inode *inode = inode_find(&daemon->inodes, number);
	struct stat st;

	inode->size = readers_measure(daemon, req, inode);
	attr_fill(daemon, number, &st);
	fuse_reply_attr(req, &st, 0);
}

static void recent_read(struct daemon *daemon, struct handle *handle, fuse_req_t req, size_t size,
	off_t offset, int)
{
	struct recent_file *recent = recent_of(handle);
	const uint64_t at = (uint64_t)offset;
	const int err = recent->file.stale ? recent_restore(daemon, recent) : 0;

	if (err && at >= handle->file->len) {
		fuse_reply_buf(req, NULL, 0);
		return;
	}
	if (err || (at > 0 && at < recent_first(recent))) {
		fuse_reply_err(req, err == ENOMEM ? ENOMEM : ESTALE);
		return;
	}
	const struct recent_marks before = recent->at;

	if (at < recent_first(recent) &&
		!text_file_renew(daemon, req, &recent->file, recent_render)) {
		recent->at = before;
		return;
	}
	if (at <= recent->at.end.offset)
		anchor_follow(&recent->at, at);
	recent_save(recent);
	handle->file->expected = MIN(at + size, recent->at.end.offset);
	reply_part(req, &recent->file.text, size, (off_t)(at - recent_first(recent)));
}

static const struct handle_type recent_type = {
	.read = recent_read, .release = text_file_release, .text_len = text_file_len};

void recent_open(struct daemon *daemon, fuse_req_t req, uint64_t number, uint64_t unique)
{
	struct recent_file *recent = calloc(1, sizeof(*recent));

	if (!recent) {
		fuse_reply_err(req, ENOMEM);
		return;
	}
	recent->file = (struct text_file){.kind = CARRY_VIEW, .inode = number, .unique = unique};
	handle_init(&recent->file.handle, &recent_type);
	recent_begin(daemon, recent);
	text_file_open(daemon, req, &recent->file);
}

void recent_revive(struct daemon *daemon, struct carry_file *kept)
{
	struct recent_file *recent = calloc(1, sizeof(*recent));

	if (!recent)
		server_restart();
	if (kept->from_within == 2)
		recent->at.anchor =
			(struct recent_mark){kept->next_seq, kept->bridged, (uint32_t)kept->tid};
	else if (kept->from_within)
		recent->at.anchor = (struct recent_mark){kept->from, kept->skipped, kept->from_seq};
	recent->at.coming = recent->at.anchor;
	text_file_resume(daemon, &recent->file, &recent_type, kept,
		kept->len - MIN(kept->len, recent->at.anchor.offset));
}
