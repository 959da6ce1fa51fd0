/* Notes and finds the state directories that have served a mount point.
 *
 * The note is an extended attribute of the directory that the mount covers. So every user and every spelling of the path
 * finds the note, and it disappears with the mount point.
 *
 * The lock file of a state directory also names its mount point (occupant.h). So the default state directories, and the
 * state directories inside them such as the systemd unit's, are found without a note. Where the attribute cannot be
 * written or would not survive a reboot, a link in the default directory adds a state directory to that search. */
#ifndef FS_SERVED_H
#define FS_SERVED_H

#include <limits.h>
#include <stdbool.h>

#include "fs/store/machine_mark.h"
#include "options.h"

#define SERVED_NAME 32 /* room for the name of a note in the default directory */

/* A state directory that has served the mount point. */
struct served {
	char state[PATH_MAX];
	char cluster[CLUSTER_NAME_MAX + 1]; /* by the note; "": none, or not known */
	const char *unit; /* the instance of loktfs@ that uses it for this mount point; or NULL */
	enum mark_match match;
	struct machine_mark mark;
};

/* Notes that the state directory of `options` serves its mount point, and warns if there is no place for the note. `below`
 * is the directory below the mount, or -1. */
void served_note(const struct options *options, int below);

/* The same for a supervisor that takes over a mount. It does not warn, since an earlier one may have written the note. */
void served_note_covered(const struct options *options, int below);

/* Returns true if the attribute names the directory of `options`, for a single host. Nothing may be mounted there. */
bool served_by_own(const struct options *options);

/* Calls `visit` for each directory that may have served the mount point since that of `options` did, perhaps twice. That
 * directory itself is among them only if it served a cluster. Nothing may be mounted there. Returns false as soon as
 * `visit` does. */
bool served_each(const struct options *options,
	bool (*visit)(const struct options *options, const struct served *served));

/* Returns the directory that served the mount point last on this machine, which may be that of `options`. If there is none,
 * it returns the last uncertain one, else another machine's, else NULL. */
const struct served *served_last(const struct options *options);

/* Returns the instance of loktfs@ that mounts at `mountpoint` with this directory, or NULL. systemd.unit(5) has the rules
 * by which an instance names a path. */
const char *served_unit(const char *state, const char *mountpoint);

/* Opens the directory that the mount covers. Returns -1 if it cannot be reached, as for every user but root. */
int served_below(const char *mountpoint);

/* Closes `below`, and returns a descriptor of that directory which keeps no mount busy. Returns -1 for every user but root. */
int served_detach(int below);

/* Returns true if two paths lead to one directory. Does not wait for a file system that is mounted at either. */
bool served_same_place(const char *one, const char *other);

/* Writes the path by which names and notes know a mount point. It is the resolved one, except that ~/.local/mnt stays in it
 * if that is a link. So a mount keeps its state when the folder and the link replace each other. Returns true if the path
 * lies in ~/.local/mnt of an ordinary user. */
bool served_path(const char *mountpoint, char path[PATH_MAX]);

/* Returns true if the mount point may lose its attributes while the state directory stays: on a tmpfs, in ~/.local/mnt,
 * or where another machine writes them. */
bool served_is_volatile(const struct options *options, int below);

/* Writes the name of a note in the default directory: `prefix` and a hash of `path`. */
void served_name(char name[SERVED_NAME], const char *prefix, const char *path);

#endif
