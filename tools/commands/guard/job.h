/* The processes of a job: all descendants of the calling process. The caller is a subreaper, so that includes those whose
 * parent has ended. They are found in /proc; without it, only the command is. */
#ifndef TOOLS_JOB_H
#define TOOLS_JOB_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* A growing list of processes, numbered as in /proc. */
struct pids {
	pid_t *all; /* owned */
	size_t count, room;
};

struct job {
	pid_t command;      /* 0: it has ended */
	struct pids spared; /* children that do not belong to the job, nor do their descendants */
};

/* The processes that a signal could not be sent to. */
struct survivors {
	unsigned count;
	pid_t pid; /* the first of them */
	int err;
};

#define JOB_NO_GROUP (-1)

/* Sends `sig` to each process. `group` is a process group that has had this signal already, or JOB_NO_GROUP. */
struct survivors job_signal(const struct job *job, int sig, pid_t group);

/* Stops all processes and then kills them, so that none can react to the end of another. A process that forks meanwhile
 * may leave a child: repeat the call while job_count() is above the number of survivors. */
struct survivors job_kill(const struct job *job);

/* Returns the number of processes that have not ended. */
unsigned job_count(const struct job *job);

/* Takes children out of the job, with their descendants. With `spec` NULL that is every present child. Otherwise a child
 * stays if it or a descendant may have locks/`spec` open. */
void job_spare(struct job *job, const char *spec);

#endif
