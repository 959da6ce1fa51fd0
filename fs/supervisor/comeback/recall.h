/* Saves the options with which a mount point was last served, so that `lokt mount` can use them again. They are one
 * line in the file "options" of the state directory, in the syntax of -o. The line has absolute paths, and leaves out
 * the options `state` and `restored`. */
#ifndef FS_RECALL_H
#define FS_RECALL_H

#include "fs/options/options.h"

#define RECALL_NONE 3 /* the exit code of recall_print() if it has used no saved options */

/* Saves the mount's options in its state directory. A failure is not reported, and leaves no saved options. */
void recall_note(const struct options *options);

/* Prints the options with which to mount this mount point again. The state directory is the given one, or else this
 * machine's last one, or else a new one. If no other options are given, it prints those saved in that directory.
 * Returns 0, RECALL_NONE if it has used no saved options, or 1 after a message. */
int recall_print(const struct options *options);

#endif
