/* Where a reader of the log stands, and which bytes it gets.
 *
 * An offset in `audit` is one in the whole log. One in `audit.jsonl` counts from the oldest line that there was at the open.
 * Each look-up of that file returns a new inode, so each open has its own size, which only grows, and its own page cache.
 * A reader that falls behind the deletion of old lines skips ahead, and one of `audit` is told how much it missed.
 *
 * A busy log grows between any two reads, so a reader of `audit.jsonl` would never find its end. It therefore reads in passes. A
 * pass begins with a read, and ends with empty replies about where the log ended then. */
#ifndef FS_AUDIT_READER_H
#define FS_AUDIT_READER_H

#include "core/base/text.h"
#include "fs/carry/carry.h"
#include "fs/log/journal.h"
#include "fs/files/common/handle.h"
#include "fs/files/common/request.h"

/* What a new server needs of a reader stands in handle::file, and only there:
 *
 * uid       of the opener
 * follow    a read at the end waits
 * base      offset in the log of this file's byte 0
 * skipped   bytes of the log that reading in sequence left out so far
 * bridged   those of them that lay inside the last read
 * from      where the last read began: it may come again, from the kernel, after a restart
 * expected  where a read in sequence begins
 * next_seq  of the line that stands there; 0: not known
 * within    the last byte that was read is not the end of a line
 * from_seq, from_within  the low half of next_seq, and within, as they were before the last read */
struct audit {
	struct handle handle;
	struct request request;   /* of the open, until it is answered */
	struct carry_file filled; /* the above, as of the open or the restart */
	uint64_t unique;          /* of that request */
	struct text missed;       /* the line that says what was missed, while it is being read */
	size_t missed_at;
	uint64_t missed_seq; /* of the line that follows it */
	struct pin pin;      /* the rest of its pass; before the first, the log at the open */
	uint64_t goal;       /* pin::to when the pass began; 0: the next read begins one */
	unsigned ends;       /* empty replies in a row */
	bool overrun;        /* it has lost a pass and begun another, which it may do once */
	bool impatient;      /* it opened `audit.jsonl` with O_NONBLOCK */
	struct list polled;  /* daemon::polled */
	struct fuse_pollhandle *poll;
};

/* Keeps the log as it is now for a new reader of `audit.jsonl`. Every reader ends with journal_unpin(). */
void audit_pin(struct daemon *daemon, struct audit *audit, bool follow);

/* A read. */
struct audit_ask {
	uint64_t offset;
	size_t size;
	bool cached; /* as call::cached */
};

/* The result of a read. */
struct audit_bytes {
	const char *data; /* valid until the next read */
	ssize_t len;      /* -1: it failed */
	bool at_end;      /* of the log: the reply is empty */
	bool stalled; /* in a cluster: the disk does not respond, and the reader has not moved */
};

/* Read what stands at the offset, and reply with that. The reply may be left out at the end and after a stall. */
struct audit_bytes audit_fetch(
	struct daemon *daemon, struct audit *audit, const struct audit_ask *ask);
void audit_reply(
	struct audit *audit, fuse_req_t req, const struct audit_ask *ask, struct audit_bytes bytes);

/* Whether there is something to reply to a read at `offset` with. */
bool audit_has(const struct daemon *daemon, const struct audit *audit, uint64_t offset);

#endif
