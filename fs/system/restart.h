/* Ends a server that lacks memory or descriptors, so that a new server can try again. */
#ifndef FS_RESTART_H
#define FS_RESTART_H

/* Something cannot be had, says errno: memory, or a descriptor. It is never taken for gone. Ends this server; the next one
 * tries again. */
_Noreturn void server_restart(void);

#endif
