/* The warden's messages once guard is gone. They go to standard error and to the system log. Either may hang, as a file on NFS
 * does when its host is cut off. So other threads write them, and the warden still ends the job in time. */
#ifndef TOOLS_WARDEN_LOG_H
#define TOOLS_WARDEN_LOG_H

/* Queues `text` for standard error and the system log, behind earlier messages, and returns at once. The message is lost
 * if no thread can start. */
void warden_log(const char *text);

/* Waits until all messages are written, for up to TIMED_CALL_MS. */
void warden_log_flush(void);

#endif
