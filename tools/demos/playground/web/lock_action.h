/* Helpers for HTTP requests about locks: they check the mount, run a command and send the reply. `what` begins the message
 * of an error, as in "cannot take the lock". */
#ifndef TOOLS_PLAYGROUND_WEB_LOCK_ACTION_H
#define TOOLS_PLAYGROUND_WEB_LOCK_ACTION_H

#include "http.h"

/* Returns the parsed status.json for the caller to delete, or NULL after replying with an error. */
cJSON *action_status(struct http_request *request, const char *what);

/* Returns true if the mount is a member of its cluster. A stalled mount counts as a member, because its holds and requests
 * survive an election. */
bool status_is_member(const cJSON *status);

/* Returns true if the mount is a member of its cluster. Otherwise replies with an HTTP error and returns false. */
bool action_is_possible(struct http_request *request, const char *what);

/* Replies that a command could not start, with the errno of job_run(). */
void action_start_refuse(struct http_request *request, const char *what, int error);

/* Runs a command with job_run(), and returns its result. Replies with an HTTP error and returns NULL if the mount is not in
 * its cluster or the command cannot start. */
cJSON *action_run(struct http_request *request, const char *what, const char **argv,
	const char *files, bool wait);

/* Adds the formatted text to the JSON object `job` as "notice", which the page shows. Returns `job`. Scripts may compare
 * the "message" of a success, so reword this text instead. */
cJSON *action_notice(cJSON *job, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Adds the formatted text to the JSON object `job` as "message", and sends that object as the HTTP reply. */
void action_reply(struct http_request *request, unsigned status, cJSON *job, const char *format,
	...) __attribute__((format(printf, 4, 5)));

#endif
