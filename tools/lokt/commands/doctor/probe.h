/* Runs a check of `lokt doctor` in a separate process. A check may need a system call that systemd's SystemCallFilter=
 * forbids, and such a call kills the process. */
#ifndef TOOLS_DOCTOR_PROBE_H
#define TOOLS_DOCTOR_PROBE_H

/* Calls `act` in another process, with core dumps turned off. Returns the string that `act` returns, and the caller frees
 * it. Returns NULL if `act` returns NULL, or if that process is killed. */
char *probe_run(char *(*act)(const void *data), const void *data);

#endif
