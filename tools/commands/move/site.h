/* The mount that an export comes from, or that an import goes to. */
#ifndef TOOLS_SITE_H
#define TOOLS_SITE_H

#include "archive.h"
#include "client/mount.h"

struct site {
	struct mount mount;
	const char *verb; /* "export" or "import", for messages */
	/* Descriptors of the mount's file renew and its folders files/ and declared/, or -1; owned. */
	int renew, files, declared;
	cJSON *status; /* status.json, with the bytes of its texts unchanged; owned */
	cJSON *jobs;   /* jobs.json; NULL: the daemon is too old for it; owned */
};

/* site.c */

/* Finds the mount (`flag` as for mount_find()), checks that this user is an admin there, and reads its current status.
 * Returns CODE_OK, or another exit code after a message. site_close() follows in both cases. */
int site_open(struct site *site, const char *verb, const char *flag);
void site_close(struct site *site);

/* Reads the status and the jobs again. Returns false after a message. */
bool site_read(struct site *site);

/* Returns the member `key` of a JSON object, such as the mount's status, or NULL if there is none. */
const cJSON *site_member(const cJSON *object, const char *key);

/* Adds the leases, cooldowns and freezes in the status to an archive. */
void site_terms(const struct site *site, struct archive *archive);

/* Adds the mount's watches to an archive, and sorts the archive. A watch that a declaration sets is added only if its job
 * has failed or is overdue. */
void site_watches(const struct site *site, struct archive *archive);

/* Writes "1 freeze, 3 leases, 0 cooldowns and 7 files", for the items that are not skipped. Watches and declarations
 * appear if there are any. */
void counts_spell(char out[128], const struct archive *archive);

/* declarations.c */

/* Adds the mount's declarations to an archive. Returns false after a message. */
bool site_declarations(const struct site *site, struct archive *archive);

/* Returns why one of an archive's declarations cannot be imported, or NULL. */
const char *declaration_conflict(
	const struct site *site, const struct archive *archive, const struct declared_file *file);

/* Creates the archive's declarations that the mount lacks. Call it last in an import: no limit refuses a declaration, but
 * declarations count towards limits that could refuse other items. Returns false after a message. */
bool declarations_put(const struct site *site, const struct archive *archive);

/* conflict.c */

/* Compares an import with the mount, and sets `skipped`, `present` and `present_ms` in the archive's items. Returns
 * CODE_OK if the items that remain fit into the mount, or another exit code after printing the conflicts. Changes nothing
 * in the mount. */
int conflicts_find(const struct site *site, struct archive *archive);

/* limits.c */

/* Returns false after a message if the items that are neither skipped nor present would exceed a limit of the mount. */
bool limits_check(const struct site *site, const struct archive *archive);

#endif
