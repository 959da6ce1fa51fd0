/* Ends a server that lacks memory or descriptors, so that a new server can try again. */
#ifndef FS_RESTART_H
#define FS_RESTART_H

/* Logs errno and exits, so that a new server can try again. Call it when the server lacks the memory or a descriptor to
 * keep track of a holder, waiter or open file, which must not be mistaken for gone. */
_Noreturn void server_restart(void);

#endif
