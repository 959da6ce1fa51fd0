/* Reads and changes the mount that `lokt export` saves or `lokt import` fills. struct transfer_mount represents that mount. */
#ifndef TOOLS_TRANSFER_MOUNT_H
#define TOOLS_TRANSFER_MOUNT_H

#include "archive.h"
#include "client/mount/mount.h"
#include "client/policy.h"
#include "client/view/view.h"

struct transfer_mount {
	struct mount mount;
	const char *verb; /* "export" or "import", for messages */
	/* Descriptors of the file "renew" and the folders files/ and declared/ in the mount, or -1; owned. */
	int renew, files, declared;
	/* The mount's status.json, parsed without altering any bytes in its strings; owned. */
	struct mount_view *status;
	struct records *jobs; /* the mount's jobs.json; owned */
	struct policy policy; /* an index of the declarations in `jobs` */
};

/* transfer_mount.c */

/* Finds the mount, checks that this user is an admin there, and reads its status. `flag` is the value of --mount, or
 * NULL. Returns CODE_OK, or another exit code after a message. Call transfer_mount_close() in either case. */
int transfer_mount_open(struct transfer_mount *transfer, const char *verb, const char *flag);
void transfer_mount_close(struct transfer_mount *transfer);

/* Reads the mount's status.json and jobs.json again. Returns false after a message. */
bool transfer_mount_read(struct transfer_mount *transfer);

/* Adds the mount's leases, cooldowns and freezes to an archive, as transfer_mount::status shows them. */
void transfer_mount_terms(const struct transfer_mount *transfer, struct archive *archive);

/* Adds the mount's watched jobs to an archive, and sorts the archive. A job whose watch comes from a declaration is added
 * only if it has failed or is overdue. */
void transfer_mount_watches(const struct transfer_mount *transfer, struct archive *archive);

/* Writes a summary of an archive, such as "1 freeze, 3 leases, 0 cooldowns and 7 files". Watches and declarations are
 * mentioned only if there are any. Items that an import leaves out are not counted. */
void counts_spell(char out[128], const struct archive *archive);

/* declarations.c */

/* Adds the mount's declarations to an archive. Returns false after a message. */
bool transfer_mount_declarations(const struct transfer_mount *transfer, struct archive *archive);

/* Returns the mount's declaration with exactly this name or prefix, from transfer_mount::jobs, or NULL. */
const struct declaration *transfer_mount_declared(
	const struct transfer_mount *transfer, const char *pattern);

/* Returns an array with an element for each of the archive's declarations: the reason why it cannot be imported into the mount,
 * or NULL if it can. The caller frees the array. */
const char **declaration_conflicts(
	const struct transfer_mount *transfer, const struct archive *archive);

/* Creates the archive's declarations that the mount lacks. Returns false after a message. With `pools` it creates only those
 * for which declaration_shapes_pool() is true, and otherwise the rest. Create the rest after the other items are imported:
 * declarations count towards the mount's limits, but are never refused by them. */
bool declarations_put(
	const struct transfer_mount *transfer, const struct archive *archive, bool pools);

/* Returns true if a declaration makes a pool with named slots, or keeps a name from being a slot of one. */
bool declaration_shapes_pool(const struct archive *archive, const struct terms *terms);

/* conflict.c */

/* Checks whether an archive can be imported, without changing the mount. It marks the items that the mount already has,
 * and those that the import will leave out. Returns CODE_OK, or another exit code after printing the conflicts. */
int conflicts_find(const struct transfer_mount *transfer, struct archive *archive);

/* limits.c */

/* Returns false, after a message, if the items that an import would add exceed a limit of the mount. */
bool limits_check(const struct transfer_mount *transfer, const struct archive *archive);

#endif
