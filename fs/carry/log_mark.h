/* The last line that is in the log, for the next server: what it then finds there must lead up to it. There are
 * two, so that one is whole whenever we die. */
#ifndef FS_LOG_MARK_H
#define FS_LOG_MARK_H

#include <stdbool.h>

#include "barrier.h"
#include "core/base/chain.h"

struct seen {
	struct {
		struct chain_head head;
		uint64_t end; /* of the log, with that line */
	} lines[2];
	unsigned current;
	bool syncing; /* a sync was begun, and it is not known that it ended */
};

/* The lines about holds that are owed to a log that cannot be written. They are void once it has another last line. */
struct debt {
	struct chain_head after;
	uint64_t len;
	char lines[64
		<< 20]; /* JSON objects; enough for the ends of as many holds as the default limits allow */
};

#define BACKLOG_RING (32 << 20)
#define BACKLOG_SEAMS 32

/* In a cluster: the newest lines of this host's copy of the audit log. It lies in the place of struct debt, which a cluster does
 * not use. All numbers are offsets in that log. If it is all zeros, it is empty. */
struct backlog {
	uint64_t kept;    /* the ring has the bytes from here on */
	uint64_t written; /* the disk has those before this one, and perhaps more */
	uint64_t end;
	struct seams {
		uint64_t at[BACKLOG_SEAMS]; /* of lines that follow a gap, in no order */
	} seams;
	char ring[BACKLOG_RING]; /* a byte's place is its offset modulo the size */
};

_Static_assert(sizeof(struct backlog) <= sizeof(struct debt), "the backlog must fit");

static inline void seen_set(struct seen *seen, const struct chain_head *head, uint64_t end)
{
	const unsigned next = !seen->current;

	seen->lines[next].head = *head;
	seen->lines[next].end = end;
	in_this_order();
	seen->current = next;
}

static inline struct chain_head seen_head(const struct seen *seen)
{
	return seen->lines[seen->current != 0].head;
}

static inline uint64_t seen_end(const struct seen *seen)
{
	return seen->lines[seen->current != 0].end;
}

#endif
