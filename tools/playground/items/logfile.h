/* The file of one shard on the mount. Functions that return an int return 0 or an errno. */
#ifndef ITEMS_LOGFILE_H
#define ITEMS_LOGFILE_H

#include <stdbool.h>
#include <sys/types.h>

/* The most bytes in one append. The kernel would split a much longer write. */
#define LOGFILE_APPEND_MAX (48 * 1024)

struct logfile {
	const char *mount;
	int shard;
	int fd;       /* -1 while it is closed */
	off_t offset; /* the end of the last line that was read */
};

/* Creates the file and its folders, unless they exist. */
int logfile_create(const struct logfile *log);

/* Opens the file. It stays closed, without an error, if the shard has no file yet. */
int logfile_open(struct logfile *log);

/* Closes the file if it is open. */
void logfile_close(struct logfile *log);

/* Calls `each` for every whole line that is new. */
int logfile_read(struct logfile *log, void (*each)(void *context, const char *line), void *context);

/* Appends lines in one commit. After an error they may still be committed. */
int logfile_append(const struct logfile *log, const char *lines, size_t len);

/* Creates the empty successor `name`, then appends the seal that names it. */
int logfile_seal(const struct logfile *log, const char *name);

/* Removes a successor whose seal was not the first. */
void logfile_discard(const struct logfile *log, const char *name);

/* Fills the successor and renames it over the file. Any number of nodes may do so at any time. */
int logfile_replace(const struct logfile *log, const char *name, const char *snapshot, size_t len);

/* Returns true if the successor has replaced the file. */
bool logfile_is_replaced(const struct logfile *log, const char *name);

#endif
