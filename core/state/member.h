/* Describes the members (JSON fields) of the audit log's lines. Only record.c uses this table. */
#ifndef CORE_MEMBER_H
#define CORE_MEMBER_H

#include <stddef.h>

#include "record.h"

/* How a member of struct record is written in a log line. The less obvious types are:
 *
 *   TYPE_END    locker::tail, written as the number of the last byte
 *   TYPE_EXIT   record::exit, written as the exit code
 *   TYPE_USER   a uid plus 1, written as the uid
 *   TYPE_NAMES  an array of names, written in place of the TYPE_NAME member if there are several names
 *   TYPE_SLOTS  an array of slot numbers, written in place of the TYPE_SLOT member if there are several
 *   TYPE_PATH   a path, of which only the last name is read back
 *   TYPE_MODE   permission bits, as chmod(1) takes them
 *
 * No type is written as `true` or `false`, since released programs cannot skip those values. */
enum type {
	TYPE_U64,
	TYPE_U32,
	TYPE_END,
	TYPE_EXIT,
	TYPE_USER,
	TYPE_TIME,
	TYPE_STRING,
	TYPE_NAME,
	TYPE_NAMES,
	TYPE_SLOT,
	TYPE_SLOTS,
	TYPE_WORD,
	TYPE_HOST,
	TYPE_PATH,
	TYPE_MODE,
	TYPE_SETTINGS
};

/* Returns the bit that stands for a kind of record in the mask member::kinds. */
#define BIT(kind) (1ULL << (kind))
#define ALL (BIT(RECORD_KINDS) - 1)
/* The bit of member::kinds for a further name (hard link) of a file in a checkpoint. */
#define NAME BIT(60)
#define FILES BIT(61)  /* the bit of member::kinds for a file of run/ or files/ in a checkpoint */
#define HOLD BIT(62)   /* the bit of member::kinds for a hold in a checkpoint */
#define FREEZE BIT(63) /* the bit of member::kinds for a freeze in a checkpoint */

/* Returns the offset of a member in struct record. */
#define AT(member) offsetof(struct record, member)

/* How one member of struct record is written and read. */
struct member {
	const char *key;
	const char *written; /* the text before the value in a line: `,"KEY":` */
	size_t written_len;
	enum type type;
	size_t offset;
	uint64_t kinds; /* bit mask of the kinds of record that have this member, see BIT() */
	bool optional;  /* true if the member is not written when it is zero, empty or TIME_NONE */
	const char *const *word;
	size_t words;
};

/* The strings that the log uses for each enum record_kind and each enum reason. */
extern const char *const kind_words[RECORD_KINDS], *const reason_words[REASONS];

/* All members of a record, in the order in which they are written. Ordinary log lines use only the first
 * `line_member_count` entries. */
extern const struct member record_members[];
extern const size_t member_count, line_member_count;

/* The log lines about holds and freezes use only the first `lock_member_count` entries of record_members[]. Those lines
 * are the most frequent, so their writer skips the rest. */
extern const size_t lock_member_count;

#endif
