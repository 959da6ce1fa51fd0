/* Describes a holder or a waiter in words, for all commands that show one. The returned strings last until str_release(),
 * and are "" if there is nothing to say. */
#ifndef TOOLS_PARTY_H
#define TOOLS_PARTY_H

#include "client/view/view.h"

/* Returns the owner label of a holder or waiter. If the label is another user's name, the real user comes first:
 * "ada [label root]". */
const char *who_text(const struct origin *by);

/* Returns the name of a holder or waiter for a table cell or an event line. On a terminal that is who_text(). In a pipe it
 * is the plain owner label, which scripts rely on. */
const char *who_cell(const struct origin *by);

/* Names the host of a holder or waiter, as in " on web1". Returns "" outside a cluster. */
const char *host_text(const struct origin *by);

/* Names the process of a holder or waiter: "pid 4123", "lease", or "a process that the daemon cannot see". In a cluster,
 * " on HOST" follows. */
const char *process_text(const struct party *party);

/* Returns the names of a party's locks, joined by '+', or "" if they are only one pool and its named slots, which slots_text() describes. */
const char *group_text(const struct party *party);

/* Returns the slot numbers that a holder has in the pool `name`, such as "0,1" or "0-5,7". If `name` is NULL, it lists the
 * numbers for all of the holder's pools. */
const char *numbers_text(const struct party *party, const char *name);

/* Describes the slots of a holder or waiter by number or name: "slot 3", "slots 0-5,7" or "slot usb0". If neither is known, it
 * gives only a count above 1: "200 slots". */
const char *slots_text(const struct party *party);

/* Lists the options of a waiter's request, joined by commas. Examples are "for a lease", "takes 2 slots", "every 4 min",
 * "retry 1 min", "latest", "put first" and "byte 7". */
const char *terms_text(const struct party *waiter);

/* Returns the reason that a holder or waiter gave for wanting the lock, as `reason "TEXT"`, or "" if it gave none. */
const char *holder_reason_text(const struct party *holder);

/* Explains a hold that was inherited or has outlived its mount: "inherited from pid 12, which has ended", or "taken on an
 * earlier mount, process 77 still has it open". Returns "" for other holds. */
const char *keeper_text(const struct party *holder);

/* Describes a holder from a lock's status: "held by ada (pid 4123, 41 s, expires in 19 s)". */
const char *holder_text(const struct party *holder);

/* Returns "exited with 3" or "killed by signal 9", if an event or a cooldown says how its job ended. */
const char *outcome_text(struct ending ending);

#endif
