/* The words for a holder or a waiter, in every view. Each function returns a string of base/str.h, or "" for nothing. */
#ifndef TOOLS_PARTY_H
#define TOOLS_PARTY_H

#include "client/view.h"

/* Returns the party's owner label. If the label is another user's name, the real user comes first: "ada [label root]". */
const char *who_text(const struct party *party);

/* Returns the party's name for a table or an event: who_text() on a terminal, and in a pipe the plain owner label, which
 * scripts read. */
const char *who_cell(const struct party *party);

/* Returns " on web1" in a cluster. */
const char *host_text(const struct party *party);

/* Returns "pid 4123", "lease" or what is known in their place, and in a cluster the host. */
const char *process_text(const struct party *party);

/* Returns the lock names of an item of the status or the log: a group of locks joined by '+'. An event, a freeze or a lost
 * lock may have a single name instead. */
const char *names_text(const cJSON *item);

/* Returns the numbers of the slots that a holder has in the pool `name`, or in all its pools if `name` is NULL: "0,1" or
 * "0-5,7". */
const char *numbers_text(const struct party *party, const char *name);

/* Returns "slot 3", "slots 0-5,7", or "200 slots" if they have no numbers. */
const char *slots_text(const struct party *party);

/* Returns the terms of a waiter, joined by commas: "for a lease", "takes 2 slots", "every 4 min", "retry 1 min", "latest",
 * "byte 7". */
const char *terms_text(const struct party *waiter);

/* Returns `reason "TEXT"` if a holder has given one. */
const char *holder_reason_text(const struct party *holder);

/* Returns how another process than the opener came to have a hold: "inherited from pid 12, which has ended", or for an
 * orphan "taken on an earlier mount, process 77 still has it open". */
const char *keeper_text(const struct party *holder);

/* Returns "held by ada (pid 4123, 41 s, expires in 19 s)". */
const char *holder_text(const cJSON *item);

/* Returns "exited with 3" or "killed by signal 9", if an event or a cooldown says how its job ended. */
const char *outcome_text(const cJSON *item);

#endif
