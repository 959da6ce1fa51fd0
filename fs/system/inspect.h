/* Inspects another process without ever waiting for it.
 *
 * Most of /proc/PID, kcmp(2) and process_madvise(2) take locks that the process can hold while it waits for this server,
 * or for another file system (fact 37 in fs/FUSE.md). These calls can also drop the last reference to the process's
 * memory, and must then write its mapped files back. So a thread makes the calls, and the caller gives up if that thread
 * is blocked. */
#ifndef FS_INSPECT_H
#define FS_INSPECT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/text.h"

#define INSPECT_DATA_MAX 4096

/* Works on a copy of the caller's data, and may append a longer result to `more`. It can outlive the call of
 * inspect(), so it must touch nothing else, and the data must have no pointer to the caller's memory. */
typedef void inspection(void *data, struct text *more);

/* Runs an inspection of the process `pid`, and copies `size` bytes of `data` to it and back. The caller owns `*more`
 * afterwards; it may pass NULL if the inspection appends nothing. An inspection may call this function itself.
 *
 * Returns false, with errno set, if there is no result. EBUSY means that the process blocks the inspection, as it can
 * during execve(2). Finding that out takes 50 ms. Further calls fail at once, until the process moves on. */
bool inspect(int32_t pid, inspection *work, void *data, size_t size, struct text *more);

#endif
