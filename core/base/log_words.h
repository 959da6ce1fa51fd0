/* Puts an entry of the log into words, for `lokt audit`, `lokt top` and the mount's recent.txt. */
#ifndef CORE_LOG_WORDS_H
#define CORE_LOG_WORDS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define ENTRY_TEXT 1536 /* the buffer size for log_words_spell() */
#define RANGE_TEXT 64   /* and for byte_range_spell() */

/* The value of one member of a log entry. A missing member has the text "" and the number -1. For a uid, the caller may put the user's
 * name into `text`, which is then printed instead of the number. */
struct log_value {
	const char *text; /* not owned */
	int64_t number;
};

/* The members that have words, or decide them. lokt-formats(5) describes them. `names` and `slot_list` are joined into a
 * text. `cycle` stays empty unless the caller explains it. */
struct log_words {
	struct log_value seq, ts, event, name, names, path, to, label, owner, uid, pid, host,
		host_id, token, next_token, slot, slot_list, take, every_ms, passed, reason,
		cooldown, limit, exit, signal, told, overdue_ms, returned, job_uid, all, size,
		waited_ms, held_ms, ttl_ms, by_uid, by_pid, count, start, end, mode, kind, cycle,
		detail;
};

/* Makes an entry that lacks all members. */
void log_words_init(struct log_words *entry);

/* Returns the member with this key, or NULL if `struct log_words` has none. */
struct log_value *log_words_member(struct log_words *entry, const char *key);

/* Parses a line of the log, without its newline. Overwrites the line with the texts, which may have any bytes. Returns false if the
 * line is damaged or is a checkpoint. The entry then has the members before that point. */
bool log_words_parse(struct log_words *entry, char *line, size_t len);

/* Writes all but the time and the event: "deploy  ada  pid 4123  token 91  waited 12 ms". The result is only as safe to print
 * as the entry's texts. */
void log_words_spell(char out[ENTRY_TEXT], const struct log_words *entry);

/* Writes "byte 7", "bytes 0-99" or "bytes 100-end". Each offset is -1 if it is missing, and the result is "" if both are. */
void byte_range_spell(char out[RANGE_TEXT], double start, double last);

/* Returns words for the reasons "declared" and "slots", which no wait can overcome. Returns NULL for any other reason. */
const char *refusal_of_terms(const char *reason);

#endif
