/* The steps that all requests about locks share. `what` begins the message of an error, as in "cannot take the lock". */
#ifndef TOOLS_PLAYGROUND_WEB_LOCK_ACTION_H
#define TOOLS_PLAYGROUND_WEB_LOCK_ACTION_H

#include "http.h"

/* Returns the parsed status.json for the caller to delete, or NULL after replying with an error. */
cJSON *action_status(struct http_request *request, const char *what);

/* Returns true if the mount is a member of its cluster. A stalled mount counts as a member, because its holds and requests
 * survive an election. */
bool status_is_member(const cJSON *status);

/* Returns false, after replying, unless the mount is in its cluster. */
bool action_is_possible(struct http_request *request, const char *what);

/* Replies that a command could not start, with the errno of job_run(). */
void action_start_refuse(struct http_request *request, const char *what, int error);

/* Like job_run(), but replies if that fails. */
cJSON *action_run(struct http_request *request, const char *what, const char **argv,
	const char *files, bool wait);

/* Adds a message to a job's description or report, and replies with that. */
void action_reply(struct http_request *request, unsigned status, cJSON *job, const char *format,
	...) __attribute__((format(printf, 4, 5)));

#endif
