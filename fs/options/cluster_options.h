/* Checks the mount options for a cluster, and keeps passwords out of messages. */
#ifndef FS_CLUSTER_OPTIONS_H
#define FS_CLUSTER_OPTIONS_H

#include "options.h"

#define PASSWORD_HIDE_ROOM 128 /* size of the buffer of password_hide(), in bytes */

/* Checks that the options fit together, and makes their file names absolute. Returns false after a message. */
bool cluster_options_check(struct options *options);

/* Returns false after a message if a list of options begins with etcd=NAME:PASSWORD@HOST. The password may have commas. */
bool cluster_address_check(const char *list);

/* Returns `text`, or a copy in `out` that ends where a password may begin. Messages show the command line only through this function. */
const char *password_hide(const char *text, char out[PASSWORD_HIDE_ROOM]);

#endif
