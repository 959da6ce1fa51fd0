/* Guard's own process while the job runs, see duty.h. */
#ifndef TOOLS_SUPERVISE_H
#define TOOLS_SUPERVISE_H

#include "duty.h"

/* Confirms the hold, and prepares to watch it. Returns 0 or an errno. After a failure it may be called again, with a new hold. */
int supervise_prepare(const struct duty *duty);

/* Call supervise_prepare() first. Runs the command under the hold, drops the hold, and ends as the command has.
 * On a cluster it first waits a bounded time until the release is committed. Returns guard's exit code only if the
 * command could not begin. */
int supervise_run(struct duty *duty);

/* Drops the hold, and waits until the mount has seen that. */
void duty_finish(struct duty *duty);

#endif
