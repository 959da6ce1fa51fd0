/* lokt status --hosts: lists the hosts of a cluster, and the members of its etcd. */
#ifndef TOOLS_HOSTS_H
#define TOOLS_HOSTS_H

#include <stdbool.h>

struct mount;

/* Prints a cluster's hosts and the members of its etcd, as tables or as JSON. Returns the exit code. */
int hosts_show(const struct mount *mount, bool json);

#endif
