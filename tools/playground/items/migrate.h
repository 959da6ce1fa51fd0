/* Creates a playground's first log of items, and copies into it any items from the 16 logs of version 0.1.0. */
#ifndef ITEMS_MIGRATE_H
#define ITEMS_MIGRATE_H

#include "logfile.h"

/* Creates the log, unless another node does so first. Returns 0 or an errno. */
int migrate(const struct logfile *log);

/* Removes the old logs, once the new one exists. Returns 0 or an errno. */
int migrate_tidy(const struct logfile *log);

#endif
