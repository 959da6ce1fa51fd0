/* The mount options for a cluster, taken together. */
#ifndef FS_CLUSTER_OPTIONS_H
#define FS_CLUSTER_OPTIONS_H

#include "fs/engine/uplink.h"

#define PASSWORD_HIDE_ROOM 128 /* for password_hide() */

/* Checks that they fit together, fills in the defaults, and makes paths absolute. Returns false after a message. */
bool cluster_options_check(struct uplink_options *options);

/* Frees their texts. */
void cluster_options_finish(struct uplink_options *options);

/* Returns false after a message if a list of options begins with etcd=NAME:PASSWORD@HOST. The password may have commas. */
bool cluster_address_check(const char *list);

/* Returns `text`, or a copy in `out` that ends where a password may begin. Messages show the command line only through this. */
const char *password_hide(const char *text, char out[PASSWORD_HIDE_ROOM]);

#endif
