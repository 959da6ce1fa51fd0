/* Lets simulated processes set and lift freezes at random, bypass them with the option `ignore`, and give a reason for a
 * hold. A freeze may have a freeze label or cover a name prefix. */
#ifndef TESTS_SIM_LABELS_H
#define TESTS_SIM_LABELS_H

#include "world.h"

/* Returns true if this seed uses freezes with a freeze label or on a name prefix, the option `ignore`, and reasons for
 * holds. Other seeds draw no random number for these features. */
bool labels_are_used(void);

/* If labels_are_used(), copies a lock's `spec` into `text`, randomly adds the option `ignore` or `frozen=wait`, and returns
 * the copy. Otherwise returns `spec`. */
const char *spec_with_pass(const char *spec, enum place place, char text[TEXT]);

/* If labels_are_used(), sometimes has `thread` set or lift a freeze, or give a hold a reason. Returns false if it started
 * no call. */
bool labels_act(struct process *process, struct thread *thread);

#endif
