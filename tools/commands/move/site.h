/* The mount that an export comes from, or that an import goes to. */
#ifndef TOOLS_SITE_H
#define TOOLS_SITE_H

#include "archive.h"
#include "client/mount.h"

struct site {
	struct mount mount;
	const char *verb;           /* "export" or "import", for messages */
	int renew, files, declared; /* descriptors of these three, or -1; owned */
	cJSON *status;              /* status.json, with the bytes of its texts unchanged; owned */
	cJSON *jobs;                /* jobs.json; NULL: the daemon is too old for it; owned */
};

/* site.c */

/* Finds the mount (`flag` as for mount_find()), checks that this user is an admin there, and reads its current status.
 * Returns CODE_OK, or another exit code after a message. site_close() follows in both cases. */
int site_open(struct site *site, const char *verb, const char *flag);
void site_close(struct site *site);

/* Reads the status and the jobs again. Returns false after a message. */
bool site_read(struct site *site);

/* Returns an array of the status, or a member of one of its objects. NULL: there is none. */
const cJSON *site_member(const cJSON *object, const char *key);

/* Adds the leases, cooldowns and freezes in the status to an archive. */
void site_terms(const struct site *site, struct archive *archive);

/* Adds the watches that users have set to an archive, and the declared ones that are in trouble. Sorts the archive. */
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

/* Creates those that the mount lacks. Call it last, since no limit binds them but they count towards some. Returns false after a
 * message. */
bool declarations_put(const struct site *site, const struct archive *archive);

/* conflict.c */

/* Sets `skipped`, `present` and `present_ms` for the items of an import. Returns CODE_OK if the rest fits into the mount, or another
 * exit code after naming the conflicts. Changes nothing in the mount. */
int conflicts_find(const struct site *site, struct archive *archive);

/* limits.c */

/* Returns false after a message if the items that are neither skipped nor present would exceed a limit of the mount. */
bool limits_check(const struct site *site, const struct archive *archive);

#endif
