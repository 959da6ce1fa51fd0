/* Checks that a mount without state= does not abandon the state directory that served its mount point before. With
 * another directory the mount would be a second lock service for the same path, and would grant every held or frozen lock
 * again. */
#ifndef FS_PREDECESSOR_H
#define FS_PREDECESSOR_H

#include <stdbool.h>

#include "options.h"

/* Looks into the other directories that have served the mount point, and changes nothing there. Returns false, after a
 * message, if one of them may still have locks. Warns if there is one without. A dead mount must be cleared first. */
bool predecessor_check(const struct options *options);

/* Warns if this machine takes over a shared state directory, or starts a new one beside that of another machine. The caller
 * has the directory's lock. */
void predecessor_machines_warn(const struct options *options);

#endif
