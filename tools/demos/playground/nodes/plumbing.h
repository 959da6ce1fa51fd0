/* Wraps the system calls with which the playground starts its processes, probes its ports and detaches its mounts. */
#ifndef PLAYGROUND_NODES_PLUMBING_H
#define PLAYGROUND_NODES_PLUMBING_H

#include <stdbool.h>
#include <sys/types.h>

/* Redirects this process's standard output and error to the end of the file `log`, and its standard input to
 * /dev/null. */
void output_redirect(const char *log);

/* Forks a child that leads a new process group, and gets `death_signal` when the parent ends. The child inherits no
 * descriptors, and its output goes to the file `log`. Returns as fork(2) does. */
pid_t group_fork(const char *log, int death_signal);

/* Returns 0 if a server could listen on this port of the loopback address, or else an errno. */
int port_check(int port);

/* Returns true if a server accepts connections on this port of the loopback address. */
bool port_listens(int port);

/* Unmounts `path` lazily if it is a mount point. That check needs Linux 5.8. */
void point_detach(const char *path);

#endif
