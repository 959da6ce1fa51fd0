/* Opens, creates and removes the playground's directory. `wanted` is the value of --dir, or NULL for the default. */
#ifndef PLAYGROUND_NODES_DIRECTORY_H
#define PLAYGROUND_NODES_DIRECTORY_H

#include <stdbool.h>

/* Opens the playground's directory, and maps its shared memory (board.h). If the directory is missing or empty, sets it
 * up if `create` is true, and otherwise fails with CODE_NOT_FOUND. Returns CODE_OK, or an exit code after a message. */
int directory_open(const char *wanted, bool create);

/* Removes the playground's files, and then its directory if that is empty. Call it after directory_open(), while no node
 * runs. Returns an exit code. */
int directory_remove(void);

/* Returns the shell line that runs `action`, such as "stop", for this playground. It works from any directory, and without an
 * install. The result is valid until str_release(). */
const char *directory_command(const char *action);

/* Returns the shell line that starts all nodes again after a stop, with the same ports and logins. The result is valid until
 * str_release(). */
const char *directory_start_command(void);

#endif
