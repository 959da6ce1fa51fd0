/* The cluster's part of an upgrade's test run. The new program checks that it could continue this host's session, while the old
 * server keeps serving. It writes nothing to etcd. */
#ifndef FS_UPLINK_TRIAL_H
#define FS_UPLINK_TRIAL_H

#include "core/engine.h"
#include "fs/engine/uplink_options.h"

/* The mount that is to be upgraded. */
struct uplink_trial {
	const struct uplink_options *options;
	const struct settings *settings;
	const char *state, *mountpoint; /* the paths of its state directory and its mount point */
	int carry;                      /* the running server's shared memory */
};

/* Returns false after a message if the upgrade could cost this host its session or a lock. Hangs while the state directory's
 * disk takes no writes, so the caller needs a time limit. */
bool uplink_trial_passes(const struct uplink_trial *trial);

#endif
