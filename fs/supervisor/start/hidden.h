/* Looks for files that a mount hides, because they were in the mount point's directory before, and keeps programs from making
 * any. A job that has locked such a file does not exclude any user of the mount, and does not know that. */
#ifndef FS_HIDDEN_H
#define FS_HIDDEN_H

/* Warns the operator of the files that the mount at `mountpoint` hides, and of the processes that have them open. `dir`
 * is the covered directory, opened before the mount. */
void hidden_warn(int dir, const char *mountpoint);

/* Leaves the links of fs/os/placeholders.h in `dir`, the covered directory. Warns if they are missing and the daemon lacks the
 * permission to make them. Does nothing if `dir` is -1. */
void hidden_protect(int dir, const char *mountpoint);

#endif
