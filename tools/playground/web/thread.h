/* Starts the background threads of the playground's web server. */
#ifndef TOOLS_PLAYGROUND_WEB_THREAD_H
#define TOOLS_PLAYGROUND_WEB_THREAD_H

#include <stdbool.h>

/* Starts a detached thread. Returns false, after printing why, if that fails. */
bool web_thread(void *(*run)(void *data), const void *data);

/* Calls `run` at once, on an idle thread or on a new one, so it may block. Fails as web_thread(). */
bool web_work(void (*run)(void *data), void *data);

#endif
