/* Lists in a status file the locks that were lost with the host's session. See lost/note.h. */
#ifndef FS_LOST_VIEW_H
#define FS_LOST_VIEW_H

#include "fs/files/common/daemon.h"

/* Writes the member "lost_locks" of a status, or nothing if there are none. `name` is that of one lock, or NULL for all. */
void lost_locks_view(const struct daemon *daemon, const char *name, struct text *text);

#endif
