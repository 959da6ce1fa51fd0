/* Reads the files of a process in /proc. */
#ifndef FS_OS_PROCFS_H
#define FS_OS_PROCFS_H

#include <stddef.h>
#include <stdint.h>

#include "core/base/linux.h"

/* Reads the beginning of the file `name` in a process's directory into `text`, terminated, and returns its length. Returns 0
 * with errno set if that fails, and ENODATA means that the file is empty. The process can make this call wait, so the
 * server uses proc_read() instead. */
size_t procfs_read(int64_t pid, const char *name, char *text, size_t room);

/* Reads and parses /proc/PID/stat. `reader` is procfs_read(), or a function that behaves like it. Returns false if that
 * fails or the text is malformed. */
bool procfs_stat(int64_t pid, struct stat_line *stat,
	size_t (*reader)(int64_t pid, const char *name, char *text, size_t room));

#endif
