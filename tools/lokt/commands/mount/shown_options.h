/* Prepares mount options for printing, without etcd's password. The results last until str_release(). */
#ifndef TOOLS_SHOWN_OPTIONS_H
#define TOOLS_SHOWN_OPTIONS_H

/* Returns the list of options with "..." in place of each password. */
const char *options_show(const char *list);

/* Returns the list of options as one word of a shell command, with the variable ETCD_PASSWORD in place of each password. If the
 * user has not set that variable, the shell says so and runs nothing. */
const char *options_quote(const char *list);

#endif
