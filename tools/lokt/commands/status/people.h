/* Prints the holders and waiters of one lock as a table, for `lokt status NAME` and `lokt queue`. */
#ifndef TOOLS_STATUS_PEOPLE_H
#define TOOLS_STATUS_PEOPLE_H

#include "client/view/view.h"

/* Prints a row for each holder, and then for each waiter. */
void people_print(const struct lock_view *status, bool colour);

/* Prints only the waiters, each with its waiter_word() in place of its pid. */
void people_print_queue(const struct lock_view *status, bool colour);

/* Returns the word that names a waiter in `lokt queue`: its pid, or in a cluster HOST_ID:PID. It lasts until str_release(). */
const char *waiter_word(const struct party *waiter);

#endif
