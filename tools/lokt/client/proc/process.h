/* Other processes, as far as /proc shows them to the caller. */
#ifndef TOOLS_PROCESS_H
#define TOOLS_PROCESS_H

#include <stdbool.h>
#include <stdint.h>

#include "client/view/view.h"

#define PROCESS_NAME 64
#define PROCESS_WITNESS "witness"    /* the name of the warden's other child */
#define PROCESS_RENEWER "renewer"    /* keeps the lease of --grace; `pkill lokt` must miss it */
#define PROCESS_WARDEN "lokt-warden" /* the name of the process between guard and its command */

/* With a token, the name of the memfd of a guard that runs under another's hold or under a lease. */
#define PROCESS_MARKER "lokt-reenter-"

/* The name of the command that a holder's process runs (proc_pid_comm(5)), with what guard runs,
 * and whether it is stopped; cleaned. False if it cannot be known: it runs elsewhere, has ended,
 * or hides. */
bool process_name(const struct party *holder, char out[PROCESS_NAME]);

/* Returns the state of a process as in proc_pid_stat(5), such as 'T' if it is stopped; its parent; and its start time, in
 * nanoseconds of CLOCK_BOOTTIME. They return 0 if it has ended. */
char process_state(int64_t pid);
int64_t process_parent(int64_t pid);
int64_t process_start_ns(int64_t pid);

/* Returns the caller's number in /proc. That is not its pid after `unshare --pid` without a new /proc. */
int64_t process_self(void);

/* Returns 1 if a process has a descriptor whose link `wanted` accepts, 0 if it has none, and -1 if it hides its descriptors.
 * No file system is asked. */
int process_has_link(
	int64_t pid, bool (*wanted)(const char *link, const void *context), const void *context);

/* Does the same for a descriptor of the lock `name`. */
int process_has_lock(int64_t pid, const char *name);

/* Returns true if the command line of a guard or its warden has this word before the command: as an argument, one name of
 * a group, or the value of a flag. */
bool guard_has_argument(int64_t pid, const char *word);

/* Returns true if a process was started with this NAME=VALUE in its environment. */
bool process_has_variable(int64_t pid, const char *variable);

/* Returns true if the last --on-lost on the command line of a guard or its warden is `warn`. */
bool guard_only_warns(int64_t pid);

/* Returns true if the process is guard's witness, which is no part of the job. */
bool process_is_witness(int64_t pid);

/* Returns the eldest process of a warden's job, or 0. */
int64_t warden_command(int64_t pid);

/* Returns the process that does a holder's work: for a guard or its warden the command, if that runs, or else `pid` itself. */
int64_t process_job(int64_t pid);

/* Returns true if that is its name in proc_pid_comm(5). */
bool process_is_named(int64_t pid, const char *name);

/* Returns true if the process is `lokt guard` or its warden. Either keeps the lock until its whole job has ended. */
bool process_is_guard(int64_t pid);

/* What becomes of the caller's container when the caller ends. */
enum container_end {
	CONTAINER_STAYS, /* or there is none */
	CONTAINER_MAY_END, /* each ancestor is a known init or has no other child, as below an entrypoint script */
	CONTAINER_ENDS, /* the caller is PID 1, or each ancestor is both, as under `docker run --init` */
};

enum container_end process_container_end(void);

#define PROCESS_COMMAND 100

/* Its command line, with blanks between the arguments, cut to fit and cleaned; "" if it has ended. */
void process_command(int64_t pid, char out[PROCESS_COMMAND]);

/* Returns true if a process has this pid and has not ended, even if /proc hides it. */
bool process_runs(int64_t pid);

/* Returns true if a visible process has this pid in its own pid namespace, such as a container's. */
bool process_runs_nested(int64_t pid);

/* Returns true if the process has another pid in its own namespace than here. */
bool process_is_nested(int64_t pid);

/* Returns the pid here of the process that the nested process `neighbour` knows as `inner`. Returns 0 if none runs, and -1 if
 * the caller may not see their namespaces. */
int64_t process_beside(int64_t neighbour, int64_t inner);

#endif
