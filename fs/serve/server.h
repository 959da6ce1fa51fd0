/* The server: all that answers for the mount while it lives. */
#ifndef FS_SERVER_H
#define FS_SERVER_H

#include "fs/options/options.h"
#include "fs/supervisor/start/spawn.h"

/* Serves the mount of these descriptors, from the beginning or where another server died, until the mount is
 * over. The exit code. */
int serve(struct options *options, struct kept *kept);

#endif
