/* Checks what a function's caller must ensure, in the builds that look for faults.
 *
 * The simulators, the fuzzers and the sanitized builds define LOKT_PRECONDITIONS. Installed programs do not, because a check that is
 * itself wrong would stop a mount. They do not evaluate the condition either. assert(3) stays on in every build. */
#ifndef CORE_PRECONDITION_H
#define CORE_PRECONDITION_H

#include <assert.h>

#ifdef LOKT_PRECONDITIONS
#define precondition(condition) assert(condition)
#else
#define precondition(condition) ((void)(0 && (condition)))
#endif

#endif
