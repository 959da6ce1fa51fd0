/* An export in memory, and its JSON. lokt-formats(5) describes that format under EXPORTS. */
#ifndef TOOLS_ARCHIVE_H
#define TOOLS_ARCHIVE_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>

#include <cjson/cJSON.h>

#include "client/freeze.h"
#include "commands/declare/file.h"
#include "core/base/spec.h"
#include "core/base/text.h"

#define ARCHIVE_FORMAT "lokt-export"
/* The newest version of the export format. An export gets the lowest version that can express its contents, so an older
 * lokt imports all of it or nothing. Version 2 adds "take". Version 3 adds "watches", "declarations", and freezes with a
 * freeze label or a prefix. */
#define ARCHIVE_VERSION 3
#define ARCHIVE_BYTES (1UL << 30)            /* the largest size of an export */
#define ARCHIVE_ITEMS 262144                 /* the most items in an export; see archive_items() */
#define ARCHIVE_NUMBER_MAX ((1LL << 53) - 1) /* the highest integer that JSON carries exactly */

enum term_kind { TERM_FREEZE, TERM_LEASE, TERM_COOLDOWN, TERM_KINDS };

/* run_keys lists the optional JSON members that describe the last run of a cooldown, each with its highest valid value.
 * An older lokt ignores these members. */
#define RUN_KEYS 5
extern const struct run_key {
	const char *key;
	int64_t most;
} run_keys[RUN_KEYS];

/* A freeze, a lease or a cooldown. */
struct term {
	enum term_kind kind;
	/* The lock's name, or the sorted names of a group of locks joined by '+'. A freeze may also have a path, a prefix
	 * or @all here. */
	char names[SPEC_MAX + 1];
	char label[OWNER_MAX + 1]; /* the freeze label of a freeze, or empty */
	/* True for the freeze of a prefix that does not apply to the names of other teams. */
	bool spares;
	char owner[OWNER_MAX + 1], reason[REASON_MAX + 1];
	uint32_t uid;
	bool shared;
	/* For a lease: the size of its pool, and how many of the slots it takes. In both, 0 may stand for 1. */
	uint32_t slots, take;
	/* The slot numbers of a lease in a pool: `take` numbers for each name. term_numbers() counts them. */
	uint32_t slot[GROUP_MAX];
	int64_t token;
	int64_t ttl_ms; /* the TTL of a lease or a freeze, or the length of a cooldown */
	/* The start and the end, in milliseconds since 1970. A cooldown has no `since_ms`. */
	int64_t since_ms, until_ms;
	/* For a cooldown: the value of each member in run_keys, or -1 if the member is absent. */
	int64_t run[RUN_KEYS];
	/* True if the import leaves this item out: it has expired, or it is a cooldown and the mount has another on one
	 * of its names. */
	bool skipped;
	bool present; /* in an import: the mount has this item already */
};

/* What an export records about a watched job that has failed or is overdue. The JSON members are optional, and an older
 * lokt ignores them. Times are milliseconds since 1970, or 0 for none. */
struct watch_trouble {
	uint32_t failures, acked_uid;
	/* When the job last failed, or a run of guard ended without an outcome. */
	int64_t failed_ms;
	int64_t due_ms; /* the deadline that the overdue job has missed */
	int64_t acked_ms;
	/* When a freeze last refused the job's start, while that refusal excuses the job for being overdue. */
	int64_t stopped_ms;
};

/* The watch of a job: its name, its user, and the time without a success after which it is overdue. An export does not
 * include the job's runs. */
struct watch {
	char name[NAME_MAX_LEN + 1];
	uint32_t uid;
	int64_t overdue_ms;
	/* In an import: the `overdue_ms` with which the mount already watches this job, or 0. */
	int64_t present_ms;
	struct watch_trouble trouble;
};

enum file_kind { FILE_PLAIN, FILE_FOLDER, FILE_SYMLINK, FILE_HARDLINK, FILE_KINDS };

/* A file, folder or link below the mount's files/. A hard link uses only `path`, and `data` for the path of its target. */
struct file {
	enum file_kind kind;
	char *path;       /* the path relative to files/; owned */
	struct text data; /* the contents or the link's target, with a NUL behind `len`; owned */
	struct stat stat; /* only the mode, uid, gid, atime and mtime are exported */
	bool present;     /* in an import: the mount has a file at this path already */
};

struct archive {
	int64_t next_token, exported_ms;
	struct term *terms;                 /* the freezes, leases and cooldowns; owned */
	struct file *files;                 /* owned; sorted by path */
	struct watch *watches;              /* owned; sorted as by archive_sort() */
	struct declared_file *declarations; /* owned; sorted by pattern_compare() */
	/* The watches that `declarations` set, but only of jobs that have failed or are overdue; owned. */
	struct watch *declared_watches;
	size_t n_terms, n_files, n_watches, n_declarations, n_declared_watches;
};

/* The name of each enum term_kind and of each enum file_kind, as the JSON and the messages spell it. */
extern const char *const term_words[TERM_KINDS], *const file_words[FILE_KINDS];

/* archive.c */

/* Frees all that an archive owns, and empties it. */
void archive_finish(struct archive *archive);

/* Makes room for one more item in an array of `count`, and returns the array. Ends the program if there is no memory. */
void *array_grow(void *array, size_t count, size_t size);

/* Each of these appends a zeroed item to one of the archive's arrays, and returns the item. The pointer is valid until
 * that array grows again. */
struct term *archive_add_term(struct archive *archive, enum term_kind kind);
struct file *archive_add_file(struct archive *archive);
struct watch *archive_add_watch(struct archive *archive);
struct watch *archive_add_declared_watch(struct archive *archive);
struct declared_file *archive_add_declaration(struct archive *archive);

/* Returns the total number of an archive's freezes, leases, cooldowns, watches, declarations and files. */
size_t archive_items(const struct archive *archive);

/* Returns how many entries of term::slot a lease uses. Returns 0 if the lease is not in a pool, or if term::slot has no
 * room for all its slot numbers. */
size_t term_numbers(const struct term *term);

/* Returns the first lease that is not skipped and takes several slots, or NULL. */
const struct term *archive_find_take(const struct archive *archive);

/* Returns the first freeze that is not skipped and has a freeze label or a prefix, or NULL. Such a freeze needs version 3
 * of the format. */
const struct term *archive_find_new_freeze(const struct archive *archive);

/* Returns true if the job has failed or is overdue. */
static inline bool watch_trouble_is_set(const struct watch_trouble *trouble)
{
	return trouble->failed_ms || trouble->due_ms;
}

/* Returns true if the import leaves this watch out, because the mount already watches the job with another `overdue_ms`. */
bool watch_is_skipped(const struct watch *watch);

/* Puts a NUL behind a text. Ends the program if an allocation for the text has failed. */
void text_end(struct text *text);

/* Compares the names or prefixes of two declarations, as for qsort(3). Exact names come first, and a prefix comes before
 * any shorter prefix of it. So the first declaration that matches a lock's name is the one that governs the lock. */
int pattern_compare(const char *a, const char *b);

/* Sorts an archive. Declarations are sorted by pattern_compare(). Files are sorted by path, so that each folder comes
 * before its contents. Watches are sorted by falling uid, and then by name. The total of max_jobs does not limit root, so
 * root's watches come last and do not use up that total before the other users' are imported. */
void archive_sort(struct archive *archive);

/* Returns the file with this path in a sorted archive, or NULL. */
struct file *archive_find(const struct archive *archive, const char *path);

/* Returns the watch in a sorted archive that has the same name and uid as `job`, or NULL. */
struct watch *archive_find_watch(const struct archive *archive, const struct watch *job);

/* Parses the member `key` of a JSON object as a time in RFC 3339. Returns milliseconds since 1970, or -1 if the member is
 * missing or invalid. */
int64_t json_time(const cJSON *object, const char *key);

/* Writes the SHA-256 of a value as 64 hex digits. Neither blanks nor the order of members change it. */
void json_sum(const cJSON *value, char hex[65]);

/* archive_write.c */

/* Appends the JSON of an archive, without its checksum and the closing brace. */
void archive_write(const struct archive *archive, struct text *text);

/* Appends the JSON members "names" and "token" of a lease or a cooldown. For a lease it adds the mode and the slots, and
 * for a cooldown the last run. */
void term_write_grant(const struct term *term, struct text *text);

/* Appends the members of a watch. */
void watch_write(const struct watch *watch, struct text *text);

/* archive_parse.c */

/* Reads `fd` to its end, and parses it as JSON. The caller deletes the result. Returns NULL after printing an error, in
 * which `name` names the input. */
cJSON *archive_parse(int fd, const char *name);

/* Prints the error that the input `name` is not an export. Returns false. */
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
