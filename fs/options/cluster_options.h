/* Checks the mount options for a cluster. */
#ifndef FS_CLUSTER_OPTIONS_H
#define FS_CLUSTER_OPTIONS_H

#include "options.h"

/* Checks that the options fit together, and makes their file names absolute. Returns false after a message. */
bool cluster_options_check(struct options *options);

/* Returns false after a message if a list of options begins with etcd=NAME:PASSWORD@HOST. The password may have commas. */
bool cluster_address_check(const char *list);

#endif
