/* Answers the FUSE requests that were lost in a restart. That happens if an older server without a spool had read them,
 * and the kernel cannot resend them (before Linux 6.9). Only their ids are known, so they cannot be handled again. */
#ifndef FS_ABANDON_H
#define FS_ABANDON_H

#include <stdint.h>

struct daemon;
struct resents;

/* Replies to every unanswered request that is not among `known`. Closes and unlocks are done. An open that waited
 * begins again, with a new place and its whole timeout. The others fail. */
void requests_abandon(struct daemon *daemon, const struct resents *known);

/* Takes back a logged grant, with its cooldown, since its request has been refused. */
void grant_withdraw(struct daemon *daemon, uint64_t token);

#endif
