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

/* Returns 1 + N for freezes/NAME@uid=N, and 0 for any other file. That is a second name for freezes/NAME while the freeze is of the
 * user N, so name_accept() cuts the user off. */
uint32_t name_freezer(const struct daemon *daemon, uint64_t dir, const char *file);

/* Returns true if `freezer`, from name_freezer(), is 0 or is the user of the freeze `name`. */
bool name_has_freezer(const struct daemon *daemon, const char *name, uint32_t freezer);

#endif
