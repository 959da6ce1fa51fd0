/* The table of lokt status, and the parts that it shares with the details of one name. */
#ifndef TOOLS_STATUS_TABLE_H
#define TOOLS_STATUS_TABLE_H

#include <cjson/cJSON.h>

#include "base/table.h"
#include "client/view.h"

/* Prints all names of status.json, with lines about freezes and cooldowns above them. */
void status_table_print(const cJSON *status);

/* Returns the cell for the process that has a hold now, or waits: `word` and its pid, "lease", "orphan" or "-". */
const char *status_process_text(const struct party *party, const char *word);

/* Prints a line about a lock's cooldown, if it has one. */
void status_cooldown_print(const struct lock_view *lock);

/* Returns the style of a cell for a lock's state. */
const char *status_style(const char *state);

#endif
