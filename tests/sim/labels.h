/* Random actions of simulated processes: freezes with freeze labels or on prefixes, the option `ignore`, and holders'
 * reasons. */
#ifndef TESTS_SIM_LABELS_H
#define TESTS_SIM_LABELS_H

#include "world.h"

/* Returns true if this seed uses freeze labels, frozen prefixes, `ignore` and reasons. Other seeds draw no random number
 * for them. */
bool labels_are_used(void);

/* Returns `spec`. If labels_are_used(), returns a copy in `text` instead, often with `ignore` or `frozen=wait` added. */
const char *spec_with_pass(const char *spec, enum place place, char text[TEXT]);

/* If labels_are_used(), sometimes has `thread` set or lift a freeze, or give a hold a reason. Returns false if it started
 * no call. */
bool labels_act(struct process *process, struct thread *thread);

#endif
