/* The names of users: the owner label where a spec has none.
 *
 * The user directory may be a slow server elsewhere, so the loop never asks it: a thread does, one for each lookup,
 * and writes the answer into a pipe. An answer expires after ten seconds, and the user's next request starts another
 * lookup. A lookup that fails keeps the name that the user has. */
#ifndef FS_USERS_H
#define FS_USERS_H

#include <stdint.h>

/* Starts to look up the name of `uid` unless a recent answer is there. Returns 0 once it is settled, EINPROGRESS
 * until then, or ENOMEM. A user who has a name stays settled during a later lookup. */
int user_ask(uint32_t uid);

/* The name of `uid`. It is the number if the user has no name, and until the name is settled. The text is valid until
 * the next users_update(). */
const char *user_name(uint32_t uid);

/* Returns the other labels that `uid` may have had, by their index from 0, and NULL after the last. They are its number, and its
 * name before a renaming. The text is valid as long as that of user_name(). */
const char *user_alias(uint32_t uid, unsigned index);

/* A descriptor that is readable when a lookup has ended; -1 before the first lookup. */
int users_fd(void);

/* When the oldest lookup has taken too long (CLOCK_MONOTONIC, ns); NEVER if none is under way. */
uint64_t users_deadline(void);

/* Takes in the lookups that have ended. One that takes too long settles on the number, and a name that arrives later
 * replaces it. */
void users_update(void);

/* Waits until the names of all users that were asked for are settled: a few seconds at most. */
void users_await(void);

/* Forgets all of them. */
void users_finish(void);

#endif
