/* Detects that a single host's log was deleted or replaced since the last mount, by comparing it with a note kept at
 * the mount point. After such a loss, locks that were held are free, and tokens could repeat. */
#ifndef FS_STATE_LOSS_H
#define FS_STATE_LOSS_H

#include <stdbool.h>

#include "fs/options/options.h"

/* Warns if the log was deleted or replaced since the last mount, and leaves a note (watermark.h) for the server and for
 * lokt doctor. The state directory must be locked, and nothing may be mounted yet. `made` is true if this start has
 * created the directory. Returns false after a message if the directory cannot be listed, or if the note, which makes
 * tokens skip ahead, cannot be written. */
bool state_loss_check(const struct options *options, bool made);

#endif
