/* Defines struct archive, which holds what `lokt export` saves, and converts it to and from JSON. lokt-formats(5)
 * describes the JSON under EXPORTS. */
#ifndef TOOLS_ARCHIVE_H
#define TOOLS_ARCHIVE_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>

#include <cjson/cJSON.h>

#include "client/freeze.h"
#include "commands/declare/file.h"
#include "core/base/array.h"
#include "core/base/spec.h"
#include "core/base/text.h"

#define ARCHIVE_FORMAT "lokt-export"
/* The newest version of the export format. Each export states the lowest version that can express it, so an older lokt
 * either imports all of it or refuses it. Version 2 adds leases that take several slots. Version 3 adds watches,
 * declarations, and freezes with a freeze label or on a prefix. Version 4 adds pools with named slots, and version 5 fair
 * names. */
#define ARCHIVE_VERSION 5
#define ARCHIVE_BYTES (1UL << 30)            /* the largest size of an export, in bytes */
#define ARCHIVE_ITEMS 262144                 /* the most items in an export; see archive_items() */
#define ARCHIVE_NUMBER_MAX ((1LL << 53) - 1) /* the highest integer that JSON carries exactly */

enum term_kind { TERM_FREEZE, TERM_LEASE, TERM_COOLDOWN, TERM_KINDS };

/* The size of run_keys. That table lists the optional JSON members in which a cooldown describes its job's last run, such
 * as "exit", each with its highest valid value. An older lokt ignores these members. */
#define RUN_KEYS 5
extern const struct run_key {
	const char *key;
	int64_t most;
} run_keys[RUN_KEYS];

/* A freeze, a lease or a cooldown. */
struct term {
	enum term_kind kind;
	/* The lock's name. For a group of locks, the sorted names joined by '+'. For a freeze it may also be a path, a
	 * prefix or "@all". */
	char names[SPEC_MAX + 1];
	char label[OWNER_MAX + 1]; /* the freeze label of a freeze, or empty */
	/* True for a freeze on a prefix that exempts the locks which are declared for other teams. */
	bool spares;
	char owner[OWNER_MAX + 1], reason[REASON_MAX + 1];
	/* For a lease: the names at which it only uses the lock of a watched job, joined by '+'. */
	char no_run_of[SPEC_MAX + 1];
	uint32_t uid;
	bool shared;
	/* For a lease: `slots` is the size of its pool, and `take` is how many slots the lease has. 0 means the same as
	 * 1. */
	uint32_t slots, take;
	/* The slots that a lease has in its pool: `take` slot numbers for each lock name. term_numbers() returns the
	 * total. */
	uint32_t slot[GROUP_MAX];
	int64_t token;
	int64_t ttl_ms; /* the TTL of a lease or a freeze, or the length of a cooldown */
	/* When the freeze, lease or cooldown began and when it expires, in ms since 1970. A cooldown has no
	 * `since_ms`. */
	int64_t since_ms, until_ms;
	/* For a cooldown: facts about its job's last run, such as the exit code, in the order of run_keys. -1 means
	 * unknown. */
	int64_t run[RUN_KEYS];
	/* True if the import leaves this item out. That happens if it has expired, or if it is a cooldown and the mount
	 * has a different cooldown on one of its lock names. */
	bool skipped;
	bool present; /* in an import: the mount has this item already */
};

/* What an export records about a watched job that has failed or is overdue. Times are milliseconds since 1970, or 0 for
 * none. In the JSON all of this is optional, and an older lokt ignores it. */
struct watch_trouble {
	uint32_t failures, acked_uid;
	/* When a run of the job last failed, or ended without an exit code. */
	int64_t failed_ms;
	int64_t due_ms; /* if the job is overdue, when its next success was due */
	int64_t acked_ms;
	/* When a freeze last kept the job from starting, if that still excuses the job for being overdue. */
	int64_t stopped_ms;
};

/* An exported watch, which expects a job to succeed at least every `overdue_ms`. The job is identified by its name and
 * its user. Its past runs are not exported. */
struct watch {
	char name[NAME_MAX_LEN + 1];
	uint32_t uid;
	int64_t overdue_ms;
	/* In an import: the `overdue_ms` of the watch that the mount already has for this job, or 0 if it has none. */
	int64_t present_ms;
	struct watch_trouble trouble;
};

enum file_kind { FILE_PLAIN, FILE_FOLDER, FILE_SYMLINK, FILE_HARDLINK, FILE_KINDS };

/* A file, folder or link below the mount's files/. For a hard link, `data` is the path of its target, and `stat` is not
 * exported. */
struct file {
	enum file_kind kind;
	char *path;       /* the path relative to files/; owned */
	struct text data; /* the file's contents or the link's target, followed by a NUL; owned */
	struct stat stat; /* only the mode, uid, gid, atime and mtime are exported */
	bool present;     /* in an import: the mount has a file at this path already */
};

struct archive {
	int64_t next_token, exported_ms;
	ARRAY(struct term) terms;                 /* the freezes, leases and cooldowns; owned */
	ARRAY(struct file) files;                 /* owned; sorted by path */
	ARRAY(struct watch) watches;              /* owned; sorted as by archive_sort() */
	ARRAY(struct declared_file) declarations; /* owned; sorted by pattern_compare() */
	/* The watched jobs that have failed or are overdue, and whose watch comes from a declaration; owned. */
	ARRAY(struct watch) declared_watches;
};

/* The words for the values of enum term_kind and enum file_kind, such as "lease" and "folder", for JSON and messages. */
extern const char *const term_words[TERM_KINDS], *const file_words[FILE_KINDS];

/* archive.c */

/* Frees all that an archive owns, and empties it. */
void archive_finish(struct archive *archive);

/* Says that memory has run out, and ends the program. */
_Noreturn void starve(void);

/* Like malloc(3), but ends the program if memory runs out. */
void *memory_get(size_t size);

/* Appends an item to an ARRAY. Ends the program if memory runs out. */
#define array_push(array, ...)                                                                     \
	(array_add(array, (__VA_ARGS__)), (array)->failed ? starve() : (void)0)

/* Each of these appends a zeroed item to one of the archive's arrays, and returns the item. The pointer is valid until
 * that array grows again. */
struct term *archive_add_term(struct archive *archive, enum term_kind kind);
struct file *archive_add_file(struct archive *archive);
struct watch *archive_add_watch(struct archive *archive);
struct watch *archive_add_declared_watch(struct archive *archive);
struct declared_file *archive_add_declaration(struct archive *archive);

/* Returns the total number of an archive's freezes, leases, cooldowns, watches, declarations and files. */
size_t archive_items(const struct archive *archive);

/* Returns how many slot numbers a lease has in term::slot. Returns 0 if the lease is not in a pool, or has more slots
 * than that array can hold. */
size_t term_numbers(const struct term *term);

/* Returns the archive's first lease that takes more than one slot, or NULL. It ignores leases that an import leaves
 * out. */
const struct term *archive_find_take(const struct archive *archive);

/* Returns the archive's first freeze that has a freeze label or is on a prefix, or NULL. Such a freeze needs version 3 of
 * the export format. It ignores freezes that an import leaves out. */
const struct term *archive_find_new_freeze(const struct archive *archive);

/* Returns true if an archive declares `name` as a pool with named slots. With NULL it looks for any such pool. */
bool archive_has_pool(const struct archive *archive, const char *name);

/* Returns the declaration with exactly this name or prefix in a sorted archive, or NULL. */
const struct declared_file *archive_find_declaration(
	const struct archive *archive, const char *pattern);

/* Returns true if the job has failed or is overdue. */
static inline bool watch_trouble_is_set(const struct watch_trouble *trouble)
{
	return trouble->failed_ms || trouble->due_ms;
}

/* Returns true if the import leaves this watch out, because the mount already watches the job with another `overdue_ms`. */
bool watch_is_skipped(const struct watch *watch);

/* Terminates `text` with a NUL. Ends the program if memory has run out, now or while the text was built. */
void text_end(struct text *text);

/* Compares the patterns of two declarations, as for qsort(3). Exact names sort before prefixes, and "ab*" sorts before
 * "a*". So in sorted order, the first declaration that matches a lock's name is the one that applies. */
int pattern_compare(const char *a, const char *b);

/* Sorts an archive into the order of import. Declarations are sorted by pattern_compare(), and files by path, so that a
 * folder precedes its contents. Watches are sorted by descending uid and then by name. That puts root's watches last:
 * they count towards the total that max_jobs limits, but only other users are refused by that limit. */
void archive_sort(struct archive *archive);

/* Returns the file with this path in a sorted archive, or NULL. */
struct file *archive_find(const struct archive *archive, const char *path);

/* Returns the watch in a sorted archive that has the same name and uid as `job`, or NULL. */
struct watch *archive_find_watch(const struct archive *archive, const struct watch *job);

/* Parses the member `key` of a JSON object as a time in RFC 3339. Returns milliseconds since 1970, or -1 if the member is
 * missing or invalid. */
int64_t json_time(const cJSON *object, const char *key);

/* Writes the SHA-256 of a JSON value as 64 hex digits. Whitespace and the order of an object's members do not affect
 * it. */
void json_sum(const cJSON *value, char hex[65]);

/* archive_write.c */

/* Appends an archive to `text` as a JSON object. It leaves the object open, so that the caller can add the checksum. */
void archive_write(const struct archive *archive, struct text *text);

/* Appends the JSON members "names" and "token" of a lease or a cooldown to `text`. For a lease it adds the mode and the
 * slots, and for a cooldown the facts about its job's last run. */
void term_write_grant(const struct term *term, struct text *text);

/* Appends the JSON members that describe a watch to `text`, without braces. */
void watch_write(const struct watch *watch, struct text *text);

/* archive_parse.c */

/* Reads `fd` to its end, and parses it as JSON. The caller deletes the result. Returns NULL after printing an error, in
 * which `name` names the input. */
cJSON *archive_parse(int fd, const char *name);

/* Prints an error which says that the input `name` was not written by `lokt export`. Always returns false. */
bool foreign_refuse(const char *name);

/* archive_check.c */

/* Checks that the items of a sorted archive are consistent with each other. Returns false after printing an error, in
 * which `name` names the input. */
bool archive_check(const struct archive *archive, const char *name);

/* archive_read.c */

/* Reads an export from `fd` into `archive`, and validates all of it. Returns false after printing an error, in which
 * `name` names the input. */
bool archive_read(struct archive *archive, int fd, const char *name);

#endif
