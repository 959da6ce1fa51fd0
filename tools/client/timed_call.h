/* Calls to a mount that may hang. Another process makes them, so that the caller can give up. */
#ifndef TOOLS_TIMED_CALL_H
#define TOOLS_TIMED_CALL_H

#include <sys/types.h>

#define TIMED_CALL_MS 3000 /* how long a mount may take */

/* Runs `act` in another process. `act` returns allocated text, or NULL with errno set. Returns that text, which the
 * caller frees, or NULL with that errno. It is ETIMEDOUT after TIMED_CALL_MS. */
char *timed_call(char *(*act)(const void *data), const void *data);

/* Runs `act` in another process and returns its text, as timed_call() does, but gives up with ETIMEDOUT after `ms`. */
char *timed_call_for(int ms, char *(*act)(const void *data), const void *data);

/* Kills a process that uses the mount. Waits only a moment for its end, because it may be stuck in the kernel. */
void timed_call_end(pid_t pid);

#endif
