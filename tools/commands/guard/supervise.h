/* Guard's own process while the job runs, see duty.h. */
#ifndef TOOLS_SUPERVISE_H
#define TOOLS_SUPERVISE_H

#include "duty.h"

/* Runs the command under the hold, and returns guard's exit code when the command has ended. On a cluster it
 * also drops the hold, and waits a bounded time until that is committed. */
int supervise_run(struct duty *duty);

#endif
