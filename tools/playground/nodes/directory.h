/* Opens, creates and removes the playground's directory. `wanted` is the value of --dir, or NULL for the default. */
#ifndef PLAYGROUND_NODES_DIRECTORY_H
#define PLAYGROUND_NODES_DIRECTORY_H

#include <stdbool.h>

/* Opens the board in the directory. With `create`, a missing or empty one becomes a playground's.
 * Without it, that case returns CODE_NOT_FOUND. Returns CODE_OK, or a code after a message. */
int directory_open(const char *wanted, bool create);

/* Removes the playground's files from the open directory, and the directory if it is empty then.
 * No node may run. Returns an exit code. */
int directory_remove(void);

#endif
