/* Tracks the position of each reader of the log, and decides which bytes a read returns.
 *
 * An offset in `audit` counts from the start of the whole log. An offset in `audit.jsonl` counts from the oldest line
 * that existed at the open. Each look-up of `audit.jsonl` returns a new inode, so each open has its own page cache and
 * its own size, which only grows. A reader skips ahead if its next lines have been deleted. A reader of `audit` then gets
 * a line that says how many it missed.
 *
 * A busy log grows between any two reads, so a reader of `audit.jsonl` would never find the end. It therefore reads in
 * passes. A pass begins with a read, and ends with empty replies near the offset at which the log ended at that read. */
#ifndef FS_AUDIT_READER_H
#define FS_AUDIT_READER_H

#include "core/base/text.h"
#include "fs/carry/carry.h"
#include "fs/log/journal.h"
#include "fs/files/common/handle.h"
#include "fs/files/common/request.h"

/* One open of `audit` or `audit.jsonl`. All that a new server needs to continue the reader is in handle::file, in the
 * carry, and only there:
 *
 * uid          the opener's user
 * follow       a read at the end of the log waits for more
 * base         the offset in the log of this file's byte 0
 * skipped      bytes of the log that sequential reads have left out so far
 * bridged      how many of the skipped bytes lay inside the last read
 * from         the offset of the last read, which may be handled again after a restart
 * expected     the offset of the next sequential read
 * next_seq     the `seq` of the line at `expected`; 0 if not known
 * within       the last byte that was read is not the end of a line
 * from_seq     the low half of next_seq before the last read
 * from_within  the value of `within` before the last read */
struct audit {
	struct handle handle;
	struct request request;   /* the open request, until it is answered */
	struct carry_file filled; /* a copy of handle::file as of the open or the restart */
	uint64_t unique;          /* FUSE id of the open request */
	struct text missed;       /* the line that says what was missed, while it is being read */
	size_t missed_at;
	/* The `seq` of the first log line after the gap that `missed` reports. */
	uint64_t missed_seq;
	/* The part of the log that is kept for this reader: the rest of its pass, or before the first pass the whole log
	 * as of the open. */
	struct pin pin;
	/* The value of pin::to when the current pass began; 0 if the next read begins a pass. */
	uint64_t goal;
	unsigned ends; /* empty replies in a row */
	/* The rest of a pass was deleted and the reader began a new pass, which it may do only once. */
	bool overrun;
	bool impatient;     /* the reader opened `audit.jsonl` with O_NONBLOCK */
	struct list polled; /* link in daemon::polled */
	struct fuse_pollhandle *poll;
};

/* Registers a new reader's pin with the journal. For `audit.jsonl` the pin keeps the present lines of the log readable.
 * With `follow`, for `audit`, it keeps none. Every reader must end with journal_unpin(). */
void audit_pin(struct daemon *daemon, struct audit *audit, bool follow);

/* A request to read from the log. */
struct audit_ask {
	uint64_t offset;
	size_t size;
	bool cached; /* the read fills the page cache, for sendfile(2) or a mapping */
};

/* The result of a read. */
struct audit_bytes {
	const char *data; /* valid until the next read */
	ssize_t len;      /* number of bytes in `data`; -1 if the read failed */
	bool at_end;      /* the read is at the end of the log, so the reply is empty */
	bool stalled; /* in a cluster: the disk does not respond, and the reader has not moved */
};

/* Reads the log's bytes for a read request, and returns them for audit_reply(). The caller may leave that reply out if
 * the result has `at_end` or `stalled`. */
struct audit_bytes audit_fetch(
	struct daemon *daemon, struct audit *audit, const struct audit_ask *ask);

/* Replies to a read request with the result of audit_fetch(), and moves the reader past those bytes. */
void audit_reply(
	struct audit *audit, fuse_req_t req, const struct audit_ask *ask, struct audit_bytes bytes);

/* Whether there is something to reply to a read at `offset` with. */
bool audit_has(const struct daemon *daemon, const struct audit *audit, uint64_t offset);

#endif
