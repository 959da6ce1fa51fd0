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
	struct request request; /* the open request, until it is answered */
	/* The initial value of handle::file, from the open or from the last restart of the server. */
	struct carry_file filled;
	uint64_t unique; /* FUSE id of the open request */
	/* The line that tells the reader how many log lines it has missed; empty once it has been read. */
	struct text missed;
	size_t missed_at;
	/* The `seq` of the first log line after the lines that the reader has missed. */
	uint64_t missed_seq;
	/* For a reader of `audit`: the offset after each newline in the last reply, as many as fit. A shell reads a block, and
	 * then seeks back to one of these offsets. They are lost when the server restarts. */
	uint32_t line_ends[64];
	unsigned line_count;
	/* The range of the log that stays readable for this reader even if it is deleted. It reaches from the reader's
	 * position to where the reader will see the end of the file. */
	struct pin pin;
	/* The end of the log (pin::to) when the reader began its current pass, which is one run of reads up to the end
	 * of the file. It is 0 between passes. */
	uint64_t goal;
	unsigned ends; /* the number of consecutive reads that have returned end of file */
	/* True once all the lines that this reader had left to read were deleted, and it was moved on to newer lines.
	 * That is done only once. */
	bool overrun;
	bool impatient;     /* the reader opened `audit.jsonl` with O_NONBLOCK */
	struct list polled; /* link in daemon::polled, the readers that wait in poll(2) */
	struct fuse_pollhandle *poll;
};

/* Registers a new reader of the log with the journal. For a reader of `audit.jsonl`, the log's present lines then stay
 * readable even if they are deleted. For a reader of `audit` (`follow` is true) they do not. The caller must later call
 * journal_unpin(). */
void audit_pin(struct daemon *daemon, struct audit *audit, bool follow);

/* A request to read from the log. */
struct audit_ask {
	uint64_t offset;
	size_t size;
	bool cached; /* the read fills the page cache, for sendfile(2) or a mapping */
};

/* The result of a read. */
struct audit_bytes {
	const char *data; /* the bytes that were read; valid until the next audit_fetch() */
	ssize_t len;      /* number of bytes in `data`; -1 if the read failed */
	bool at_end;      /* the read is at the end of the log, so the reply is empty */
	/* True if a cluster host's disk did not respond. The reader's position is then unchanged. */
	bool stalled;
};

/* Reads from the log what a read request asks for, and returns it for audit_reply(). If the result has `at_end` or
 * `stalled` set, the caller need not call audit_reply(), and may let the request wait. */
struct audit_bytes audit_fetch(
	struct daemon *daemon, struct audit *audit, const struct audit_ask *ask);

/* Replies to a read request with the result of audit_fetch(), and moves the reader past those bytes. */
void audit_reply(
	struct audit *audit, fuse_req_t req, const struct audit_ask *ask, struct audit_bytes bytes);

/* Returns true if a read at `offset` would find data: log lines, or the notice that lines were missed. */
bool audit_has(const struct daemon *daemon, const struct audit *audit, uint64_t offset);

#endif
