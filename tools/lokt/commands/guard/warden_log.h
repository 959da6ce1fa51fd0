/* Writes the warden's messages to standard error and the system log, once guard is gone. Such a write can hang, for
 * example on NFS. So separate threads do the writing, and the warden can still end the job in time. */
#ifndef TOOLS_WARDEN_LOG_H
#define TOOLS_WARDEN_LOG_H

/* Queues `text` for standard error and the system log, behind earlier messages, and returns at once. The message is lost
 * if no thread can start. */
void warden_log(const char *text);

/* Waits until the warden's queued messages are written, but for no longer than TIMED_CALL_MS. */
void warden_log_flush(void);

#endif
