/* Lists in a status file the locks that were lost with the host's session. See lost/note.h. */
#ifndef FS_LOST_VIEW_H
#define FS_LOST_VIEW_H

#include "fs/files/common/daemon.h"

/* Writes the JSON member "lost_locks" of a status, or nothing if no lock is lost. `name` selects one lock, and NULL
 * selects all. */
void lost_locks_view(const struct daemon *daemon, const char *name, struct text *text);

/* Adds the same locks to the rows of a status table. */
void lost_locks_table(const struct daemon *daemon, const char *name, struct text *rows);

#endif
