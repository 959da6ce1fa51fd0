/* The files on the mount that make up a log of items. The first is `log.jsonl`. A seal is a line that ends a file and names
 * the next file. Functions that return an int return 0 or an errno. */
#ifndef ITEMS_LOGFILE_H
#define ITEMS_LOGFILE_H

#include <limits.h>
#include <sys/types.h>

#include "core/base/text.h"
#include "model.h"

/* The most bytes in one write, unless it has a single request. Each member of etcd keeps the last 6,000 in memory. */
#define LOGFILE_APPEND_MAX (32 * 1024)

/* The name of the first file. The others have a UUID that begins with their number. */
#define LOGFILE_FIRST "log"

/* A reader's place in a log. */
struct logfile {
	const char *mount;
	char folder[PATH_MAX - 2 * ITEM_ID_SIZE];
	char name[ITEM_ID_SIZE];
	int fd;                       /* -1 while it is closed */
	off_t offset;                 /* the end of the last line that was read */
	char successor[ITEM_ID_SIZE]; /* from the first seal, or empty */
	size_t weight; /* about the bytes that were read since the seal of a compaction */
};

/* Names a log in files/items. `below` is "", or a slash and a folder in there. */
void logfile_init(struct logfile *log, const char *mount, const char *below);

/* Creates the first file with its lines, all at once. Succeeds if it exists already. */
int logfile_create(const struct logfile *log, const struct text *lines);

/* Closes the file if it is open, and opens another. Fails with ENOENT only if the mount runs. */
int logfile_open(struct logfile *log, const char *name);

/* Closes the file if it is open. */
void logfile_close(struct logfile *log);

/* Calls `each` for every whole line that is new, up to the first seal. `json` is NULL if the line is none.
 * `each` must keep nothing that cJSON allocates. Only one thread at a time may read logs. */
int logfile_read(struct logfile *log,
	void (*each)(void *context, const char *line, const cJSON *json), void *context);

/* Appends lines in one commit. After an error they may still be committed. */
int logfile_append(const struct logfile *log, const char *lines, size_t len);

/* Makes up the name of a successor. */
void logfile_name_next(const struct logfile *log, char name[ITEM_ID_SIZE]);

/* Creates that successor, and for a compaction an empty draft of the next first file. Then appends the seal. It does not use `log->fd`. */
int logfile_seal(const struct logfile *log, const char *name, bool compacts);

/* Makes a snapshot of all lines before that seal the first file, and removes the files that it replaces.
 * Fails with ENOENT if a later snapshot has come first. */
int logfile_replace(const struct logfile *log, const char *name, struct text *snapshot);

#endif
