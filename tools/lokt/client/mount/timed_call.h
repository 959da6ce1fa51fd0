/* Runs a function in a child process with a time limit, so that a mount that hangs cannot block the caller. The child
 * may stay stuck in the mount after that limit. So it first closes its descriptors: each may hold a lock, or be a pipe whose
 * reader waits for EOF. */
#ifndef TOOLS_TIMED_CALL_H
#define TOOLS_TIMED_CALL_H

#include <stdint.h>
#include <sys/types.h>

#define TIMED_CALL_MS 3000 /* how long timed_call() waits for a mount's answer */

/* Runs `act` in a child process, and returns a copy of the text that `act` returns. The caller frees it. Returns NULL with
 * the errno of `act` if `act` returns NULL, or with ETIMEDOUT after TIMED_CALL_MS. */
char *timed_call(char *(*act)(const void *data), const void *data);

/* As timed_call(), but gives up after `ms`, and the child keeps the descriptor `kept`, unless that is -1. Pass STDERR_FILENO if
 * `act` prints messages. If `kept` holds a lock, `act` must use it first and then close it. A child that got stuck in a later
 * request to the mount would otherwise keep the lock. */
char *timed_call_with(int ms, int kept, char *(*act)(const void *data), const void *data);

/* As timed_call_with(), for the time after a grant in which nothing renews the hold yet. Gives up after 2 seconds, or after a
 * quarter of `ttl_ms` if that is sooner. 0 means no TTL. */
char *timed_call_in_ttl(int64_t ttl_ms, int kept, char *(*act)(const void *data), const void *data);

/* For a child that may get stuck in the mount: closes all descriptors but these two, which may be -1. It reopens 0 to 2
 * as /dev/null if it has closed them. Folders stay open, since --mount may name one as /dev/fd/N. */
void descriptors_drop(int kept, int also_kept);

/* Kills the child process `pid` with SIGKILL. Waits at most 100 ms for its end, because it may be stuck in a request to the
 * mount. */
void timed_call_end(pid_t pid);

#endif
