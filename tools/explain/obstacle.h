/* Words for what is in the way of a request. Each text is a string of base/str.h, or "" if nothing is. */
#ifndef TOOLS_OBSTACLE_H
#define TOOLS_OBSTACLE_H

#include <cjson/cJSON.h>

#include "frozen.h"
#include "party.h"

struct request;

/* Returns holder_text() for the status of a lock, with "and 2 more" if it has several holders. For a lock that is free but
 * waited for, it says who goes first. */
const char *obstacle_text(const cJSON *status);

/* Prints a line for each removed file in a target_status() that is still locked. */
void removed_print(const cJSON *status, const char *indent);

/* Prints a line for each lock in a status that was lost with the host's session, and whose holder has not unlocked it. */
void lost_print(const cJSON *status, const char *indent);

/* Returns the cycle of a denial for a deadlock: "pid 12 waits for a, pid 17 waits for b". */
const char *cycle_text(const cJSON *event);

/* Returns the text after "NAME is" for what is in the way of a request that got `err`. `status` may be NULL. */
const char *reason_text(const cJSON *status, const struct request *request, int err);

#endif
