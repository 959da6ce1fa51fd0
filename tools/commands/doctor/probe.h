/* Checks that need a system call which a filter may forbid. systemd's SystemCallFilter= kills the process that makes it. */
#ifndef TOOLS_DOCTOR_PROBE_H
#define TOOLS_DOCTOR_PROBE_H

/* Runs `act` in another process, which leaves no core dump. Returns the allocated text of `act`, which the caller frees. Returns
 * NULL if `act` does, or if that process is killed. */
char *probe_run(char *(*act)(const void *data), const void *data);

#endif
