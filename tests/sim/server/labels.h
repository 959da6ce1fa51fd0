/* Lets simulated processes set and lift freezes at random, bypass them with the option `ignore`, and give a reason for a
 * hold. A freeze may have a freeze label or cover a name prefix. */
#ifndef TESTS_SIM_LABELS_H
#define TESTS_SIM_LABELS_H

#include "world.h"

/* Returns true if this seed uses freezes with a freeze label or on a name prefix, the option `ignore`, and reasons for
 * holds. Other seeds draw no random number for these features. */
bool labels_are_used(void);

/* Returns `spec` if this seed uses no freeze labels, see labels_are_used(). Otherwise returns a copy of `spec` in `text`.
 * The copy may randomly get the option `ignore=LABEL`, which bypasses the freezes with that label. If the request can
 * wait, the copy may also get `frozen=wait`. `place` is where `spec` is opened, which decides whether it waits by default. */
const char *spec_with_pass(const char *spec, enum place place, char text[TEXT]);

/* If labels_are_used(), sometimes has `thread` set or lift a freeze, or give a hold a reason. Returns false if it started
 * no call. */
bool labels_act(struct process *process, struct thread *thread);

/* Begins the freeze that the process has open. Returns false if there is none. */
bool freeze_finish(struct process *process, struct thread *thread);

#endif
