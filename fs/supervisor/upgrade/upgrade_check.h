/* The test run of an upgrade. The new program checks that it could take over the mount, while the old server keeps serving. */
#ifndef FS_UPGRADE_CHECK_H
#define FS_UPGRADE_CHECK_H

#include "fs/options/options.h"

#define TRY_S 10 /* the supervisor kills a test run after so many seconds */

/* Checks the shared memory `carry`, libfuse, and the log or the cluster. It changes nothing. Returns an exit code, which is
 * not 0 after a message. */
int upgrade_tried(const struct options *options, int carry);

#endif
