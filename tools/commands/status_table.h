/* The table of lokt status, and the parts that it shares with the details of one name. */
#ifndef TOOLS_STATUS_TABLE_H
#define TOOLS_STATUS_TABLE_H

#include <cjson/cJSON.h>

#include "base/table.h"

/* Prints all names of status.json, with lines about freezes and cooldowns above them. */
void status_table_print(const cJSON *status);

/* Puts the process that has a hold now, or waits, into a cell. A lease has none. If `word` is not "" it comes before the pid,
 * and the host and place follow. */
void status_cell_process(struct table *table, size_t column, const cJSON *item, const char *word);

/* Prints a line about a lock's cooldown, if it has one. */
void status_cooldown_print(const cJSON *lock);

/* Returns the style of a cell for a lock's state. */
const char *status_style(const char *state);

#endif
