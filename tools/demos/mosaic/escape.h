/* Ends the demo when the mount hangs. A process that waits for a reply from a FUSE mount reacts only to SIGKILL. If the
 * server has already read the request, the kernel delays even that exit until the reply. */
#ifndef MOSAIC_ESCAPE_H
#define MOSAIC_ESCAPE_H

/* Starts a thread that restores the terminal and ends the process once SIGINT, SIGTERM, SIGHUP or SIGQUIT has been
 * pending for four seconds. The caller blocks these signals and reads them from a descriptor. The workers end with the
 * process. If the thread cannot be started, only SIGKILL helps. */
void escape_start(void);

#endif
