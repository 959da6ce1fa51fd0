/* Finds and signals the processes of a job, which are the descendants of the calling process. The caller is a subreaper,
 * so orphans remain its descendants. Without /proc, only the job's command is found. */
#ifndef TOOLS_JOB_H
#define TOOLS_JOB_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "client/proc/children.h"

struct job {
	pid_t command; /* the pid of guard's command, or 0 once it has ended */
	/* The caller's children that do not count as part of the job. They and their descendants get no signals. */
	struct family spared;
	/* The name of the memfd that puts a spared child back into the job, or NULL. Set by job_spare(); not owned. */
	const char *memfd;
	/* Until when to wait for nested runs of guard --grace to release their leases after the job was killed, on
	 * CLOCK_BOOTTIME. 0 if there is no such wait. */
	int64_t release_ms;
};

/* A count of a job's processes, usually of those that could not be signalled, with the pid of the first. */
struct survivors {
	unsigned count;
	pid_t pid; /* the pid of the first process that was counted */
	int err;
	/* True if an ancestor of the counted processes, such as sudo, got SIGTERM and may pass it on to them. */
	bool asked;
};

#define JOB_NO_GROUP (-1)
#define JOB_ALL (-2)
#define JOB_RELAY_MS 100 /* the time that sudo is given to pass a signal on */

/* Sends `sig` to the processes of the job. It skips the process group `group`, which has received the signal already.
 * JOB_NO_GROUP skips no process, and JOB_ALL skips all. Returns the processes that could not be signalled. */
struct survivors job_signal(const struct job *job, int sig, pid_t group);

/* Sends `sig` to the job's command alone. It sends nothing if the command has received the signal already, which means
 * that it is in the process group `group`, or that `group` is JOB_ALL. */
void job_signal_command(const struct job *job, int sig, pid_t group);

/* Sends SIGTERM to each process of the job, and returns those that could not be signalled. Processes to which an ancestor
 * such as sudo may pass the signal on are returned only if there are no others; survivors::asked is then set. */
struct survivors job_ask_to_end(const struct job *job);

/* Kills the job. It first stops all processes, so that none can react to another's death. Returns the processes that
 * could not be signalled. A process that is forking may leave a child, so repeat the call until the job has ended.
 *
 * If `ask` is true and a process may not be signalled, its parent gets SIGTERM instead of SIGKILL, since a parent such as
 * sudo passes SIGTERM on.
 *
 * The process that renews the lease of a nested guard --grace is only stopped. It continues once the rest of the job has
 * ended, and releases the lease. If the rest cannot be killed, that process is killed, so that the lease stays. */
struct survivors job_kill(struct job *job, bool ask);

/* Returns true if the job has ended although the caller still has children, because they are all excluded from the job
 * (job::spared). It never returns true before job::release_ms. If no child is excluded it returns false, and the caller
 * must use waitpid(2). */
bool job_has_ended(const struct job *job);

/* Returns the processes of the job that still run, not counting `except`. It can miss processes that fork or exit during
 * the search. */
struct survivors job_running(const struct job *job, pid_t except);

/* Returns how many children of the caller belong to the job, including zombies. If /proc is readable, 0 proves that the
 * job has ended: every process of the job descends from such a child, and no child vanishes until the caller reaps it. */
size_t job_children(const struct job *job);

/* Returns true if the job's command has set the signal `sig` to be ignored. If the command is another guard, it looks at that guard's
 * command instead. Returns false if the command has ended, or if /proc does not show it. */
bool job_command_ignores(const struct job *job, int sig);

/* Returns true if the sender of a signal may belong to the job, as after `kill 0`. `pid` and `uid` are from the signal's
 * siginfo_t. A sender of the caller's uid that is gone already counts as one of the job, because a subshell usually ends right
 * after its `kill 0`. The exception is the leader of the caller's process group, such as a timeout(1) that has ended with
 * the script that started guard. */
bool job_may_have_sent(pid_t pid, uid_t uid);

/* Returns true if /proc shows that a descendant of the caller has a memfd with this name open. Spared processes count too,
 * since they can still start a guard --reenter. */
bool job_has_memfd(const char *name);

/* Returns true if /proc shows that a process of the job has the hold's descriptor open. `spec` identifies the descriptor:
 * it is a file name in locks/, or "pipe:[INODE]" if the job runs under a lease. */
bool job_has_lock(const struct job *job, const char *spec);

/* Excludes the caller's children and their descendants from the job, so that they get no signals. If `spec` is not NULL,
 * a child stays in the job if it or a descendant may have the hold's descriptor open. `spec` identifies that descriptor,
 * as for job_has_lock(). If `memfd` is not NULL, a child also stays if it or a descendant has a memfd of that name open.
 * A child that was spared earlier comes back into the job on that condition. job_kill() checks this again, with the
 * `memfd` of the latest call.
 *
 * A process that hides its descriptors in /proc, as ssh-agent does, is assumed to have the hold's. A server stays in the job
 * while its parent does, so --max-time kills it if that parent still runs an inner guard. Starting it as `(server &)` avoids
 * that. */
void job_spare(struct job *job, const char *spec, const char *memfd);

#endif
