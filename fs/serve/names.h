/* Checks the file names that users give in the mount outside run/ and files/, and decides whether such a file exists. */
#ifndef FS_NAMES_H
#define FS_NAMES_H

#include "fs/files/common/daemon.h"

/* Parses the file name `*name` in the folder `dir`, which is the mount's root or a folder such as locks/ or status/.
 * Returns OK or the error to reply with. After OK, `*name` is the name to store in the file's inode, and may point into
 * `spec`. */
enum err name_accept(
	const struct daemon *daemon, uint64_t dir, const char **name, struct spec *spec);

/* Returns true if a look-up should find a name that name_accept() has accepted. Only a job, a freeze or a lease can be
 * absent. A lease whose spec allows waiting is always found, since waiting in a create would block the whole folder
 * (fact 1 in fs/FUSE.md). */
bool name_exists(const struct daemon *daemon, uint64_t dir, const char *name);

#endif
