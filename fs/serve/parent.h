/* Lets the server start a new supervisor when its supervisor has died. */
#ifndef FS_PARENT_H
#define FS_PARENT_H

struct daemon;

/* Handles the death of the supervisor, without which nothing would restart this server. Stores in daemon::supervisor_ns
 * when to start a new supervisor: at once, or with exponential backoff if the last replacement lived for ten seconds or
 * less. */
void supervisor_lost(struct daemon *daemon);

/* Starts a new supervisor in place of the dead one. If that fails, schedules another attempt. */
void supervisor_replace(struct daemon *daemon);

#endif
