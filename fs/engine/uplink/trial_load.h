/* Loads a cluster's state beside the running server, to learn how long a new server would take. It writes nothing to etcd. */
#ifndef FS_TRIAL_LOAD_H
#define FS_TRIAL_LOAD_H

#include "core/engine.h"
#include "fs/engine/uplink_options.h"

/* Returns true if the state was loaded within `ms` milliseconds. */
bool trial_load(const struct uplink_options *options, const struct settings *settings, uint64_t ms);

#endif
