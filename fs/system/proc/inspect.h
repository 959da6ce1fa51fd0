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

/* A function that inspect() runs in another thread to examine a process. `data` is a copy of the caller's data, and a
 * longer result may be appended to `more`. The function may still run after inspect() has returned, so it must not
 * touch the caller's memory, even through a pointer in `data`. */
typedef void inspection(void *data, struct text *more);

/* Runs `work` in another thread to examine the process `pid`. `work` gets a copy of the `size` bytes at `data`, which
 * is copied back afterwards. `*more` receives the text that `work` appends, and the caller frees it; `more` may be NULL
 * if there is none. `work` may itself call inspect().
 *
 * Returns false, with errno set, if there is no result. EBUSY means that the process has blocked `work` for 50 ms, as
 * it can during execve(2). Further calls then fail at once, until the process moves on. */
bool inspect(int32_t pid, inspection *work, void *data, size_t size, struct text *more);

#endif
