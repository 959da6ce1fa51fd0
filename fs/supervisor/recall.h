/* Saves the options with which a mount point was last served, so that `lokt mount` can use them again. They are one
 * line in the file "options" of the state directory, in the syntax of -o. The line has absolute paths, and leaves out
 * the options `state` and `restored`. */
#ifndef FS_RECALL_H
#define FS_RECALL_H

#include "options.h"

#define RECALL_NONE 3 /* the exit code if the options do not come from a note */

/* Notes the options. A failure is not reported, and leaves no note. */
void recall_note(const struct options *options);

/* Prints the options for another mount there. Its state directory is the given one, else this machine's last one, else a new one. The other
 * options are the given ones, else those that this directory has noted. Returns 0, RECALL_NONE, or 1 after a message. */
int recall_print(const struct options *options);

#endif
