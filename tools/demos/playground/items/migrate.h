/* Creates the log that stores the playground's items. Lokt 0.1.0 kept the items in 16 separate logs, and any items in
 * those are copied over. */
#ifndef ITEMS_MIGRATE_H
#define ITEMS_MIGRATE_H

#include "logfile.h"

/* Creates the database log, with any items from Lokt 0.1.0, unless another node creates it first. Returns 0 or an errno. */
int migrate(const struct logfile *log);

/* Removes the database logs of Lokt 0.1.0. Call it only after migrate() has created their replacement. Returns 0 or an
 * errno. */
int migrate_tidy(const struct logfile *log);

#endif
