/* Finds out facts about the thread that sent a FUSE request, which the request itself does not carry. */
#ifndef FS_CALLER_H
#define FS_CALLER_H

#include <stdbool.h>
#include <stdint.h>

/* Returns true if the thread waits in readlink(2). Returns false if it waits in another call, or if that cannot be seen:
 * it takes the right to trace the thread. */
bool caller_reads_link(int32_t tid);

/* Returns false if the thread certainly has no memory mapping of the file `inode`, and true if it has one or may have
 * one. `device` is the file's file system, such as "0:53". Yama's ptrace_scope hides a thread's system call, but not its
 * mappings. */
bool caller_may_map(int32_t tid, const char *device, uint64_t inode);

#endif
