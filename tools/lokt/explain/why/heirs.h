/* Builds the kill command that ends the processes which have inherited a hold. */
#ifndef TOOLS_HEIRS_H
#define TOOLS_HEIRS_H

#include <stdint.h>

#include "client/view/view.h"

/* Returns a command "kill PID…" for the processes that have inherited a hold. The caller frees it. Returns NULL if there are
 * no such processes, or the caller may not kill them all. Also returns NULL if one of them has a child that would keep
 * running without the lock. `*parent` is then the pid of that child's parent, and otherwise 0. */
char *heirs_kill_command(const struct party *holder, int64_t *parent);

#endif
