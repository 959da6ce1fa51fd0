/* Runs a `lokt` command on this node's mount when the web page asks for it, and builds the equivalent shell line for
 * display. The command is in the web server's process group, so it pauses and ends with its node. */
#ifndef TOOLS_PLAYGROUND_WEB_JOB_H
#define TOOLS_PLAYGROUND_WEB_JOB_H

#include "http.h"

/* Returns {"command"}, the shell line for the arguments `argv`, which end with NULL. If the first
 * is job_lokt, the line sets the mount and the owner. The caller deletes the result. */
cJSON *job_describe(const struct web_options *options, const char *const argv[]);

/* The name by which the user's shell finds this playground's `lokt`, after job_init(). */
extern char job_lokt[];

/* Finds `lokt`. Returns false, after printing why, if there is none. */
bool job_init(const struct web_options *options);

/* Starts a job, and returns what job_report() does. With `wait`, the job has ended by then.
 * Returns NULL with errno, which is EBUSY if too many jobs are running. */
cJSON *job_run(const struct web_options *options, const char *const argv[], bool wait);

/* Returns {"job", "command", "output", "exit"}, which the caller deletes. `exit` is null while the
 * job runs. Returns NULL if there is no such job, or if newer ones have replaced it. */
cJSON *job_report(int id);

#endif
