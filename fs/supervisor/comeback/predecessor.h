/* Checks that a mount does not silently abandon the state directory that served its mount point before. With another
 * directory the mount would be a second lock service for the same path, and would grant every held or frozen lock again. */
#ifndef FS_PREDECESSOR_H
#define FS_PREDECESSOR_H

#include <stdbool.h>

#include "comeback.h"
#include "fs/options/options.h"

/* Checks the other state directories that have served this mount point, without changing them. Returns false after a
 * message if one may still have locks. If they have no locks, it only warns. The caller must first unmount any dead
 * mount there. With state= it never refuses, and warns as comeback_judge() decides. */
bool predecessor_check(const struct options *options);

/* Warns if the verdict says that the mount leaves its earlier service, and names the commands that return to it. */
void predecessor_left_warn(const struct options *options, struct comeback_verdict verdict);

/* Warns if another machine used this state directory last, or if the directory is new and another machine has its own
 * for the same mount point. Both happen when machines share a home. The caller has the directory's lock. */
void predecessor_machines_warn(const struct options *options);

#endif
