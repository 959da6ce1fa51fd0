/* Prints the table of `lokt status`. The detailed view of one lock uses some of these functions too. */
#ifndef TOOLS_STATUS_TABLE_H
#define TOOLS_STATUS_TABLE_H

#include "base/table.h"
#include "client/view/view.h"

/* Prints a table of all locks in status.json, with lines about freezes and cooldowns above the table. */
void status_table_print(const struct mount_view *status);

/* Returns the text that identifies the process of a holder or waiter: its pid, with `word` as a prefix. If there is no
 * pid to show, returns "lease", "orphan" or "-". */
const char *status_process_text(const struct party *party, const char *word);

/* Prints a line about a lock's cooldown, if it has one. */
void status_cooldown_print(const struct lock_view *lock);

/* Returns the terminal colour in which a lock's state, such as "held", is printed. */
const char *status_style(const char *state);

#endif
