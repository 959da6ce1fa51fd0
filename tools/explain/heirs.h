/* How to end the processes that have inherited a hold. */
#ifndef TOOLS_HEIRS_H
#define TOOLS_HEIRS_H

#include <stdint.h>

#include <cjson/cJSON.h>

/* Returns the command that ends the processes which keep an inherited hold; the caller frees it. Returns NULL if there
 * are none, if the caller may not end them all, or if their job would continue without the lock. In the last case
 * `*parent` is the process whose child would continue; otherwise it is 0. */
char *heirs_kill_command(const cJSON *holder, int64_t *parent);

#endif
