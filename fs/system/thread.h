/* Runs slow work in detached threads, so that the server's main thread does not wait for it. */
#ifndef FS_THREAD_H
#define FS_THREAD_H

#include <stdbool.h>

/* Runs `work` in a detached thread that takes no signals. Returns false if no thread can be started. */
bool thread_start(void *(*work)(void *), void *context);

/* Closes a descriptor in a background thread. If no thread can be started, or too many descriptors are queued, closes
 * it at once. */
void thread_close(int fd);

#endif
