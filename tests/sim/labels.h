/* Freezes with labels and prefixes, passes, and the reasons of holds: what processes do with them. */
#ifndef TESTS_SIM_LABELS_H
#define TESTS_SIM_LABELS_H

#include "world.h"

/* Returns true if this seed's processes use them. No other seed draws a random number for them. */
bool labels_are_used(void);

/* Returns the spec, in such a seed often with `ignore` or `frozen=wait`. It may be in `text`. */
const char *spec_with_pass(const char *spec, enum place place, char text[TEXT]);

/* Sometimes sets or lifts a freeze, or gives a reason. Returns false if the thread is to do something else. */
bool labels_act(struct process *process, struct thread *thread);

#endif
