/* Reads and creates the files that users keep in a mount, for an export or an import. Other users can change them
 * meanwhile, so these functions never follow a symbolic link or enter another file system. `root` is a descriptor of
 * files/ or run/. */
#ifndef TOOLS_TREE_H
#define TOOLS_TREE_H

#include <limits.h>

#include "archive.h"

/* tree.c */

/* Returns the path of a name in a folder, which the caller frees. "" is the root. */
char *tree_join(const char *folder, const char *name);

/* Writes the folder of a path, and returns its last name. */
const char *tree_split(const char *path, char folder[PATH_MAX]);

/* Opens the folder that a path is in, with O_PATH, and sets `*name`. Returns -1 with errno set. */
int tree_parent(int root, const char *path, const char **name);

/* Reads the kind and the attributes of the file at file::path, and with `whole` its data. Returns 0 or an errno. */
int tree_load(int root, struct file *file, bool whole);

/* Adds all names below `root` to an archive, unsorted and without hard links. With `whole` it reads their data, and returns
 * false after a message at the first failure. Otherwise it leaves out whatever it cannot read. */
bool tree_list(int root, struct archive *archive, bool whole);

/* tree_put.c */

/* Returns true for a name in the root under which an import prepares a file. */
bool tree_is_draft(const char *path);

/* Returns the mode that a file has until the import ends. Only root can fill a folder whatever its mode. */
mode_t tree_draft_mode(const struct file *file);

/* Creates the files of an archive that are not present, and syncs them. Each appears whole or not at all, and none is
 * replaced. Returns false after a message. */
bool tree_put(int root, const struct archive *archive);

#endif
