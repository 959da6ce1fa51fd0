/* Checks the file names that users give in the mount outside run/ and files/, and decides whether such a file exists. */
#ifndef FS_NAMES_H
#define FS_NAMES_H

#include "fs/files/common/daemon.h"

/* Reads a file name in the root, locks/, leases/, freezes/ or status/. Returns OK or the error to reply with. After OK,
 * `*name` is the text for its inode, which may lie in `spec`. */
enum err name_accept(
	const struct daemon *daemon, uint64_t dir, const char **name, struct spec *spec);

/* Returns false for a freeze or a lease that does not exist. All other accepted names do. So does a lease that may wait,
 * since a wait in a create would block its folder (fact 1). */
bool name_exists(const struct daemon *daemon, uint64_t dir, const char *name);

#endif
