/* A line of the log, as any reader of the contract would take it apart. */
#ifndef TESTS_SIM_ENTRY_H
#define TESTS_SIM_ENTRY_H

#include "world.h"

#define TOKENS 64      /* of a checkpoint that are read */
#define SLOT_NUMBERS 8 /* of a grant that are read */

struct tokens {
	uint64_t list[TOKENS];
	unsigned count;
};

struct log_entry {
	uint64_t seq, token, ttl_ms, at_ns, until_ns, count;
	int64_t wall_ms;
	struct wish wish; /* names, mode, slots, kind, user and every */
	char event[16], reason[16], prev[72], h[72];
	char label[8];  /* of a freeze */
	char detail[8]; /* its beginning */
	int32_t pid, by_pid;
	uint32_t uid;
	unsigned slots[SLOT_NUMBERS], n_slots;
	unsigned exited, signal; /* the first as EXITED() */
	bool told;
	uint64_t attempt, after_ms;     /* of a grant with `every` */
	struct tokens holds, cooldowns; /* of a checkpoint */
	const char *freezes;            /* its array of them, within the line; NULL: none */
	size_t freezes_len;
	/* Of run/, files/ and declared/. */
	char path[32], to[32];
	uint64_t node;
	uint32_t mode;
	bool folder, exchange;
};

/* Takes a line apart. False: it is none. */
bool entry_read(const char *line, size_t len, struct log_entry *entry);

/* Returns true if this token is among them. */
bool tokens_have(const struct tokens *tokens, uint64_t token);

/* Returns true if a checkpoint has a freeze with this name and label. */
bool entry_has_freeze(const struct log_entry *entry, const struct freeze_seen *freeze);

#endif
