/* Starts the background threads of the playground's web server. */
#ifndef TOOLS_PLAYGROUND_WEB_THREAD_H
#define TOOLS_PLAYGROUND_WEB_THREAD_H

#include <stdbool.h>

/* Starts a detached thread. Returns false, after printing why, if that fails. */
bool web_thread(void *(*run)(void *data), const void *data);

/* Calls `run(data)` at once on an idle or new worker thread, so `run` may block. Returns false if no thread can be
 * started. */
bool web_work(void (*run)(void *data), void *data);

#endif
