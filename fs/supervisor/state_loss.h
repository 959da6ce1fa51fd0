/* Detects that a single host's log was deleted or replaced since the last mount, by comparing it with a note kept at
 * the mount point. After such a loss, locks that were held are free, and tokens could repeat. */
#ifndef FS_STATE_LOSS_H
#define FS_STATE_LOSS_H

#include <stdbool.h>

#include "options.h"

/* Warns of such a loss, and leaves a note (watermark.h) for the server and for lokt doctor. The directory must be
 * locked, and nothing may be mounted yet. `made`: it did not exist before this start. Returns false, after a message, if
 * the directory cannot be listed, or tokens cannot be made to jump. */
bool state_loss_check(const struct options *options, bool made);

#endif
