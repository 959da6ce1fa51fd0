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
/* The newest version. An export gets the lowest that has all its members, so an older lokt imports all of it or nothing.
 * Version 2 adds "take", and version 3 "watches", "declarations" and freezes with a label or a prefix. */
#define ARCHIVE_VERSION 3
#define ARCHIVE_BYTES (1UL << 30)            /* the largest export */
#define ARCHIVE_ITEMS 262144                 /* the most items in one; see archive_items() */
#define ARCHIVE_NUMBER_MAX ((1LL << 53) - 1) /* the highest that JSON carries exactly */

enum term_kind { TERM_FREEZE, TERM_LEASE, TERM_COOLDOWN, TERM_KINDS };

/* The optional members about the last run of a cooldown, with their highest values. An older lokt skips them. */
#define RUN_KEYS 5
extern const struct run_key {
	const char *key;
	int64_t most;
} run_keys[RUN_KEYS];

/* A freeze, a lease or a cooldown. */
struct term {
	enum term_kind kind;
	char names[SPEC_MAX + 1];  /* as spec::names; of a freeze also a path, a prefix or @all */
	char label[OWNER_MAX + 1]; /* of a freeze; empty: none */
	bool spares;               /* of a freeze: as in the status */
	char owner[OWNER_MAX + 1], reason[REASON_MAX + 1];
	uint32_t uid;
	bool shared;
	uint32_t slots, take;     /* the size of its pool, and its share; 0 may stand for 1 */
	uint32_t slot[GROUP_MAX]; /* `take` numbers for each name; see term_numbers() */
	int64_t token;
	int64_t ttl_ms;             /* of a cooldown: its length */
	int64_t since_ms, until_ms; /* since 1970; only a lease or a freeze has the first */
	int64_t run[RUN_KEYS];      /* of a cooldown: the values of run_keys; -1: none */
	bool skipped;               /* of an import: it has ended, or the mount has a substitute */
	bool present;               /* of an import: the mount has it already */
};

/* The trouble of a watched job that has failed or is overdue. These members are optional, and an older lokt skips them.
 * Times are since 1970, and 0 stands for none. */
struct watch_trouble {
	uint32_t failures, acked_uid;
	int64_t failed_ms; /* also set after a run of guard without an outcome */
	int64_t due_ms;    /* the deadline that it has missed */
	int64_t acked_ms;
	int64_t stopped_ms; /* the last start that a freeze has refused, while that excuses it */
};

/* The watch of a job. An export has none of its runs. */
struct watch {
	char name[NAME_MAX_LEN + 1];
	uint32_t uid;
	int64_t overdue_ms;
	int64_t present_ms; /* of an import: the overdue_ms that the mount has for this job, or 0 */
	struct watch_trouble trouble;
};

enum file_kind { FILE_PLAIN, FILE_FOLDER, FILE_SYMLINK, FILE_HARDLINK, FILE_KINDS };

/* A name in files/. A hard link has only a path and data. */
struct file {
	enum file_kind kind;
	char *path;       /* from files/ on; owned */
	struct text data; /* the contents or the link's target, with a NUL behind `len`; owned */
	struct stat stat; /* an export has the mode, the owners, atime and mtime */
	bool present;     /* of an import: the mount has it already */
};

struct archive {
	int64_t next_token, exported_ms;
	struct term *terms;                 /* owned */
	struct file *files;                 /* owned; sorted by path */
	struct watch *watches;              /* owned; sorted as by archive_sort() */
	struct declared_file *declarations; /* owned; sorted by pattern_compare() */
	struct watch *declared_watches;     /* owned; those of `declarations` that are in trouble */
	size_t n_terms, n_files, n_watches, n_declarations, n_declared_watches;
};

/* The words for the kinds. */
extern const char *const term_words[TERM_KINDS], *const file_words[FILE_KINDS];

/* archive.c */

/* Frees all that an archive owns, and empties it. */
void archive_finish(struct archive *archive);

/* Makes room for one more item in an array of `count`, and returns the array. Ends the program if there is no memory. */
void *array_grow(void *array, size_t count, size_t size);

/* Append an item of zeros, and return it. It moves at the next call. */
struct term *archive_add_term(struct archive *archive, enum term_kind kind);
struct file *archive_add_file(struct archive *archive);
struct watch *archive_add_watch(struct archive *archive);
struct watch *archive_add_declared_watch(struct archive *archive);
struct declared_file *archive_add_declaration(struct archive *archive);

/* Returns the number of its freezes, leases, cooldowns, watches, declarations and files. */
size_t archive_items(const struct archive *archive);

/* Returns how many slot numbers a lease has. It has none outside a pool, or if term::slot has no room for all. */
size_t term_numbers(const struct term *term);

/* Returns the first lease that is not skipped and takes several slots, or NULL. */
const struct term *archive_find_take(const struct archive *archive);

/* Returns the first freeze that is not skipped and has a label or a prefix, or NULL. */
const struct term *archive_find_new_freeze(const struct archive *archive);

/* Returns true if the job has failed or is overdue. */
static inline bool watch_trouble_is_set(const struct watch_trouble *trouble)
{
	return trouble->failed_ms || trouble->due_ms;
}

/* Returns true if the mount of an import watches this job with another time. */
bool watch_is_skipped(const struct watch *watch);

/* Puts a NUL behind a text. Ends the program if an allocation for the text has failed. */
void text_end(struct text *text);

/* Orders the names and prefixes of declarations. Of those that match a name, the first one governs it. */
int pattern_compare(const char *a, const char *b);

/* Sorts the declarations, and the files by path, so that each folder comes before the names in it. Sorts the watches by falling uid and by name.
 * Root's watches then come last, and leave the total of max_jobs to the users that it binds. */
void archive_sort(struct archive *archive);

/* Returns the file with this path in a sorted archive, or NULL. */
struct file *archive_find(const struct archive *archive, const char *path);

/* Returns a watch of this job in a sorted archive, or NULL. */
struct watch *archive_find_watch(const struct archive *archive, const struct watch *job);

/* Returns a member that is a time as the mount writes it, in milliseconds since 1970, or -1. */
int64_t json_time(const cJSON *object, const char *key);

/* Writes the SHA-256 of a value as 64 hex digits. Neither blanks nor the order of members change it. */
void json_sum(const cJSON *value, char hex[65]);

/* archive_write.c */

/* Appends the JSON of an archive, without its checksum and the closing brace. */
void archive_write(const struct archive *archive, struct text *text);

/* Appends the members "names", "token" and those of a lease's mode and slots or a cooldown's last run. */
void term_write_grant(const struct term *term, struct text *text);

/* Appends the members of a watch. */
void watch_write(const struct watch *watch, struct text *text);

/* archive_parse.c */

/* Reads all of a descriptor as JSON, which the caller deletes. Returns NULL after a message that calls the input `name`. */
cJSON *archive_parse(int fd, const char *name);

/* Says that the input `name` is no export. Returns false. */
bool foreign_refuse(const char *name);

/* archive_check.c */

/* Checks that the items of a sorted archive fit together. Returns false after a message that calls it `name`. */
bool archive_check(const struct archive *archive, const char *name);

/* archive_read.c */

/* Reads an export from a descriptor, and checks all of it. Returns false after a message that calls it `name`. */
bool archive_read(struct archive *archive, int fd, const char *name);

#endif
