/* The file of a log on the mount. Functions that return an int return 0 or an errno. */
#ifndef ITEMS_LOGFILE_H
#define ITEMS_LOGFILE_H

#include <limits.h>
#include <sys/types.h>

#include "model.h"

/* The most bytes in one write. Each member of etcd keeps the last 6,000 in memory. */
#define LOGFILE_APPEND_MAX (48 * 1024)

struct logfile {
	const char *mount;
	char folder[PATH_MAX - 2 * ITEM_ID_SIZE];
	int fd;                       /* -1 while it is closed */
	off_t offset;                 /* the end of the last line that was read */
	char successor[ITEM_ID_SIZE]; /* from the first seal, or empty */
};

/* Names a log in files/items. `below` is "", or a slash and a folder in there. */
void logfile_init(struct logfile *log, const char *mount, const char *below);

/* Creates the file with its first lines, all at once. Fails if it exists. */
int logfile_create(const struct logfile *log, const char *lines, size_t len);

/* Returns true if the file exists. */
bool logfile_exists(const struct logfile *log);

/* Opens the file. Fails with ENOENT only if the mount runs. */
int logfile_open(struct logfile *log);

/* Closes the open file. */
void logfile_close(struct logfile *log);

/* Calls `each` for every whole line that is new, up to the first seal. `json` is NULL if the line is none.
 * Only one thread at a time may read logs. */
int logfile_read(struct logfile *log,
	void (*each)(void *context, const char *line, const cJSON *json), void *context);

/* Appends lines in one commit. After an error they may still be committed. */
int logfile_append(const struct logfile *log, const char *lines, size_t len);

/* Creates the empty successor `name`, then appends the seal that names it. */
int logfile_seal(const struct logfile *log, const char *name);

/* Removes a successor whose seal was not the first. */
void logfile_discard(const struct logfile *log, const char *name);

/* Fills the successor and renames it over the file. Any number of nodes may do so at any time. */
int logfile_replace(const struct logfile *log, const char *snapshot, size_t len);

/* Returns true if a successor has replaced the file. */
bool logfile_is_replaced(const struct logfile *log);

#endif
