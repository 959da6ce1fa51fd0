/* Background threads of the web server. */
#ifndef TOOLS_PLAYGROUND_WEB_THREAD_H
#define TOOLS_PLAYGROUND_WEB_THREAD_H

#include <stdbool.h>

/* Starts a detached thread. Returns false, after printing why, if that fails. */
bool web_thread(void *(*run)(void *data), const void *data);

#endif
