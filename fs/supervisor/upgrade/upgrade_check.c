/* See upgrade_check.h. */
#include "upgrade_check.h"

#include <stdlib.h>
#include <syslog.h>
#include <unistd.h>

#include "core/base/timer.h"
#include "fs/carry/carry.h"
#include "fs/engine/uplink/trial.h"
#include "fs/log/recovery.h"
#include "fs/system/clock.h"
#include "fs/system/fuse/libfuse.h"
#include "fs/system/message.h"
#include "fs/system/fuse/wire.h"

#define LULL_S 4 /* seconds to wait for a moment without waiters; must fit into TRY_S */

/* Returns false, after a message, if the upgrade would make a waiting flock(2) or fcntl(2) fail, since a script might
 * then go on without its lock. First gives such waits LULL_S seconds to end. */
static bool lockers_survive(const struct options *options, int carry)
{
	const struct carry_head *head = carry_head_map(carry);
	const uint64_t until_ns = deadline_after(clock_mono(), LULL_S * UINT64_C(1000));

	if (!head || (!options->no_resend && wire_resends(head->init, head->init_len)))
		return true;
	while (carry_lacks_locker(carry, head)) {
		if (clock_mono() >= until_ns) {
			message(LOG_ERR,
				"a process waits in flock or fcntl, which version 0.1.0 cannot "
				"hand "
				"over before Linux 6.9; upgrade again when lokt status shows no "
				"waiter");
			return false;
		}
		usleep(10000);
	}
	return true;
}

int upgrade_tried(const struct options *options, int carry)
{
	const struct uplink_trial trial = {
		&options->uplink, &options->settings, options->state, options->mountpoint, carry};

	if (!carry_fits(carry)) {
		message(LOG_ERR,
			"the running server uses an incompatible memory layout; unmount and mount "
			"again instead");
		return EXIT_FAILURE;
	}
	if (!libfuse_try(options->fuse))
		return EXIT_FAILURE;
	if (options->uplink.cluster ? !uplink_trial_passes(&trial) : !recovery_try(options->state))
		return EXIT_FAILURE;
	return lockers_survive(options, carry) ? EXIT_SUCCESS : EXIT_FAILURE;
}
