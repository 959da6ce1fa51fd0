/* Reads and creates the files that users keep in a mount, for an export or an import. Other users can change them
 * meanwhile, so these functions never follow a symbolic link or enter another file system. `root` is a descriptor of
 * files/ or run/. */
#ifndef TOOLS_TREE_H
#define TOOLS_TREE_H

#include <limits.h>

#include "archive.h"

/* tree.c */

/* Returns "FOLDER/NAME", or only the name if `folder` is "". The caller frees the result. */
char *tree_join(const char *folder, const char *name);

/* Copies the part of `path` before its last slash to `folder`, and returns the part after that slash. Without a slash,
 * `folder` is "". */
const char *tree_split(const char *path, char folder[PATH_MAX]);

/* Opens the parent folder of `path` with O_PATH, and points `*name` at the last component of `path`. `path` is relative
 * to the folder `root`. Returns the descriptor, or -1 with errno set. */
int tree_parent(int root, const char *path, const char **name);

/* Fills in file::kind and file::stat for the file at file::path, which is relative to the folder `root`. If `whole` is
 * true, also reads its contents or its link target. Returns 0 or an errno. */
int tree_load(int root, struct file *file, bool whole);

/* Adds all files and folders below `root` to an archive, unsorted. Hard links are listed as separate files. If `whole` is
 * true, it also reads their contents, and returns false after a message at the first failure. Otherwise it skips any file
 * that it cannot read. */
bool tree_list(int root, struct archive *archive, bool whole);

/* tree_put.c */

/* Returns true if `path`, relative to files/, is a temporary name that an import gives a file while writing it. */
bool tree_is_draft(const char *path);

/* Returns the mode that a file has while the import runs. That is its final mode, except that a folder also gets u+rwx if
 * the caller is not root, so that the import can fill it. */
mode_t tree_draft_mode(const struct file *file);

/* Creates an archive's files below the folder `root`, and syncs them. It skips those that exist already (file::present),
 * and never replaces a file. Each file appears whole or not at all. Returns false after a message. */
bool tree_put(int root, const struct archive *archive);

#endif
