/* Records and finds the state directories that have served a mount point.
 *
 * The record is an extended attribute of the directory that the mount covers. So every user and every spelling of the
 * path finds the record, and it disappears with the mount point.
 *
 * State directories are also found by a search of the default state directories and their subfolders, since each names
 * its mount point in its lock file (occupant.h). If the attribute cannot be written or would not survive a reboot, a
 * symbolic link in the default state directory adds a directory to that search. */
#ifndef FS_SERVED_H
#define FS_SERVED_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

#include "fs/store/machine_mark.h"
#include "fs/options/options.h"

#define SERVED_NAME 32 /* the size of a file name that served_name() writes */

/* A state directory that has served the mount point. */
struct served {
	char state[PATH_MAX];
	/* The cluster that the state directory served, according to the mount point's extended attribute; "" if none or
	 * not known. */
	char cluster[CLUSTER_NAME_MAX + 1];
	/* The instance of the systemd unit loktfs@ that uses this state directory for the mount point, or NULL. */
	const char *unit;
	enum mark_match match;
	struct machine_mark mark;
};

/* Records, for later mounts, that the state directory in `options` serves the mount point. Warns if that cannot be
 * recorded. `below` is a descriptor of the directory that the mount covers, or -1. */
void served_note(const struct options *options, int below);

/* Records which state directory serves the mount point, for a supervisor that takes over a running mount. Unlike
 * served_note() it does not warn of a failure, since an earlier supervisor may have made the record. */
void served_note_covered(const struct options *options, int below);

/* Reads `state` and `cluster` from the mount point's extended attribute. Returns false if there is none. Call it only while
 * nothing is mounted there. */
bool served_noted(const char *mountpoint, struct served *served);

/* Returns true if the mount point's extended attribute says that the state directory in `options` served it last, as a
 * single host. Call it only while nothing is mounted there. */
bool served_by_own(const struct options *options);

/* Returns when the last daemon of `state` started, in nanoseconds since 1970, if that was at this mount point. Else returns 0,
 * with errno set. */
int64_t served_since(const char *state, const char *mountpoint);

/* Calls `visit` for each state directory that may have served the mount point more recently than options->state. It
 * visits options->state too if that served a cluster, and may visit a directory twice. Stops and returns false if
 * `visit` returns false. Call it only while nothing is mounted there. */
bool served_each(const struct options *options,
	bool (*visit)(const struct options *options, const struct served *served));

/* Returns the state directory that served the mount point last, which may be options->state, or NULL if there is none.
 * With a shared home it prefers this machine's directories, then those whose machine is uncertain, then those of other
 * machines. */
const struct served *served_last(const struct options *options);

/* Returns the name of the instance of the systemd unit loktfs@ that mounts at `mountpoint` with the state directory
 * `state`, or NULL. The name is the mount point, escaped as in systemd.unit(5). */
const char *served_unit(const char *state, const char *mountpoint);

/* Opens the directory that the mount at `mountpoint` hides. Returns its descriptor, or -1 on failure. Only root can do
 * this. */
int served_below(const char *mountpoint);

/* Reopens the directory `below` in such a way that the new descriptor does not prevent any unmount, and closes `below`.
 * Returns the new descriptor, or -1 on failure. Only root can do this. */
int served_detach(int below);

/* Returns true if two paths lead to one directory. Does not wait for a file system that is mounted at either. */
bool served_same_place(const char *one, const char *other);

/* Writes the path under which a mount point is recorded, so that a later mount finds its state directory. This is
 * `mountpoint`, which is already resolved, except that a symbolic link at ~/.local/mnt is put back into the path. So a
 * mount keeps its state if a link replaces that folder, or the reverse. Returns true if the mount point lies in
 * ~/.local/mnt of a user other than root. */
bool served_path(const char *mountpoint, char path[PATH_MAX]);

/* Returns true if the mount point's extended attributes may be lost while the state directory survives. That is so on a
 * tmpfs, in ~/.local/mnt, and on a network file system. */
bool served_is_volatile(const struct options *options, int below);

/* Writes a file name that consists of `prefix` and a hash of `path`, for use in the default state directory. */
void served_name(char name[SERVED_NAME], const char *prefix, const char *path);

#endif
