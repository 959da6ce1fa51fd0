/* Finds and signals the processes of a job, which are all descendants of the calling process. The caller is a subreaper,
 * so that includes processes whose parent has ended. They are found in /proc. Without /proc, only the command is found. */
#ifndef TOOLS_JOB_H
#define TOOLS_JOB_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "client/children.h"

struct job {
	pid_t command; /* the pid of guard's command, or 0 once it has ended */
	/* The caller's children that are excluded from the job, together with their descendants. */
	struct family spared;
	/* Until when to wait for the spared renewers of nested guards to release their leases, on CLOCK_BOOTTIME. 0 if no
	 * renewer was spared. */
	int64_t release_ms;
};

/* Some processes of a job, such as those that a signal could not be sent to. */
struct survivors {
	unsigned count;
	pid_t pid; /* the pid of the first of these processes */
	int err;
	/* An ancestor such as sudo got SIGTERM, and may pass it on to these processes. */
	bool asked;
};

#define JOB_NO_GROUP (-1)
#define JOB_ALL (-2)
#define JOB_RELAY_MS 100 /* the time that sudo is given to pass a signal on */

/* Sends `sig` to each process of the job that has not had it yet. `group` says which have had it: the id of a process
 * group, JOB_NO_GROUP for none, or JOB_ALL for all. Returns the processes that could not be signalled. */
struct survivors job_signal(const struct job *job, int sig, pid_t group);

/* Sends `sig` to the job's command alone, unless the command has had it. `group` is as for job_signal(). */
void job_signal_command(const struct job *job, int sig, pid_t group);

/* Sends SIGTERM to each process of the job. Returns the processes that the signal cannot reach, not even through an
 * ancestor such as sudo. If there are none, returns the processes that only an ancestor can signal, with survivors::asked
 * set. */
struct survivors job_ask_to_end(const struct job *job);

/* Stops all processes of the job and then kills them, so that none can react to the end of another. Returns the processes
 * that could not be signalled. A process that forks meanwhile may leave a child: repeat the call until the job has ended.
 *
 * With `ask`, a parent of a process that the caller may not signal gets SIGTERM instead, which sudo passes on.
 *
 * The renewer of a nested guard --grace stays stopped until the rest of the job has ended. Then it is spared, and
 * releases its lease. If the rest cannot be killed, the renewer is killed too, so that the lease stays. */
struct survivors job_kill(struct job *job, bool ask);

/* Returns true if the caller has only children left that are excluded from the job (job::spared), and any renewers among
 * them have had time to release their leases. Always returns false if no child is excluded, since waitpid(2) then shows
 * the job's end. */
bool job_has_ended(const struct job *job);

/* Returns the processes of the job that still run, without the pid `except`. It can miss processes that fork and exit
 * meanwhile. */
struct survivors job_running(const struct job *job, pid_t except);

/* Counts the caller's children that belong to the job, zombies too. Each process of the job descends from such a child,
 * and a child disappears only when the caller reaps it. So 0 proves that the job has ended, provided that /proc is
 * readable. */
size_t job_children(const struct job *job);

/* Returns true if a process of the job is seen to have a memfd of this name open. */
bool job_has_memfd(const struct job *job, const char *name);

/* Returns true if /proc shows that a process of the job has the hold's descriptor open. `spec` is the hold's file name in
 * locks/, or the link of the renewer's pipe. */
bool job_has_lock(const struct job *job, const char *spec);

/* Excludes children of the caller from the job, with their descendants, so that they get no signals. If `spec` is NULL,
 * it excludes all present children. Otherwise a child stays in the job if it or a descendant may have the hold's
 * descriptor open. `spec` is then the hold's file name in locks/, or the link of the renewer's pipe. */
void job_spare(struct job *job, const char *spec);

#endif
