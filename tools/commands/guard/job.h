/* The processes of a job: all descendants of the calling process. The caller is a subreaper, so that includes those whose
 * parent has ended. They are found in /proc; without it, only the command is. */
#ifndef TOOLS_JOB_H
#define TOOLS_JOB_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "client/children.h"

struct job {
	pid_t command;        /* 0: it has ended */
	struct family spared; /* children that do not belong to the job, nor do their descendants */
	int64_t release_ms; /* until when spared renewers are waited for, on CLOCK_BOOTTIME; or 0 */
};

/* Some processes of a job, such as those that a signal could not be sent to. */
struct survivors {
	unsigned count;
	pid_t pid; /* the first of them */
	int err;
	bool asked; /* an ancestor of theirs was sent SIGTERM, and may pass it on */
};

#define JOB_NO_GROUP (-1)
#define JOB_ALL (-2)
#define JOB_RELAY_MS 100 /* enough for sudo to pass a signal on */

/* Sends `sig` to each process. `group` is a process group that has had this signal already, JOB_NO_GROUP or
 * JOB_ALL. */
struct survivors job_signal(const struct job *job, int sig, pid_t group);

/* Does the same for the command alone. */
void job_signal_command(const struct job *job, int sig, pid_t group);

/* Sends SIGTERM to each process. Returns those that it cannot reach even through an ancestor such as sudo. If there are
 * none, returns those that depend on an ancestor, with `asked`. */
struct survivors job_ask_to_end(const struct job *job);

/* Stops all processes and then kills them, so that none can react to the end of another. A process that forks meanwhile
 * may leave a child: repeat the call until the job has ended.
 *
 * With `ask`, a parent of a process that the caller may not signal gets SIGTERM instead, which sudo passes on.
 *
 * The renewer of a nested guard --grace stays stopped until the rest has ended. Then it is spared, and releases its lease.
 * If the rest cannot be killed, the renewer is killed too, so that the lease stays. */
struct survivors job_kill(struct job *job, bool ask);

/* Returns true if only spared children are left, and renewers among them have had time to release their leases. Returns
 * false if no child was spared; then waitpid(2) reports the end. */
bool job_has_ended(const struct job *job);

/* Returns the processes that have not ended, but for one. It can miss processes that fork and exit meanwhile. */
struct survivors job_running(const struct job *job, pid_t except);

/* Counts the caller's children in the job, zombies too. A process of the job always descends from one of them, and only the
 * caller can remove one, by reaping it. So 0 proves that the job has ended, where /proc shows it. */
size_t job_children(const struct job *job);

/* Returns true if a process of the job is seen to have a memfd of this name open. */
bool job_has_memfd(const struct job *job, const char *name);

/* Returns true if a process of the job is seen to have the hold open. `spec` is as for job_spare(). */
bool job_has_lock(const struct job *job, const char *spec);

/* Takes children out of the job, with their descendants. With `spec` NULL that is every present child. Otherwise a child
 * stays if it or a descendant may have locks/`spec` open, or the pipe whose link is `spec`. */
void job_spare(struct job *job, const char *spec);

#endif
