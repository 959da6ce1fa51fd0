/* Replaces the rest of this folder in a daemon that is built without cluster support. Joining a cluster and the test
 * run of a cluster host's upgrade both fail with a message. */
#include <syslog.h>

#include "fs/engine/backend.h"
#include "fs/system/message.h"
#include "trial.h"

static bool cluster_refuse(void)
{
	message(LOG_ERR,
		"cannot join a cluster: this loktfs was built without libnghttp2; "
		"install libnghttp2-dev and build it in a new build directory");
	return false;
}

static bool absent_open(struct host *host, const struct host_setup *setup)
{
	(void)host, (void)setup;
	return cluster_refuse();
}

const struct backend backend_cluster = {.open = absent_open};

bool uplink_trial_passes(const struct uplink_trial *trial)
{
	(void)trial;
	return cluster_refuse();
}
