/* Declarations, as the mount shows them: the object "declared" of a name's status, and each one of that array in jobs.json. */
#ifndef TOOLS_DECLARED_H
#define TOOLS_DECLARED_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include <cjson/cJSON.h>

#include "label.h"

struct mount;
struct request;

#define DESCRIPTION_TEXT 1025 /* room for any description */

/* Returns the permission bits of a declaration's file. */
unsigned declared_mode(const cJSON *declared);

/* Returns who may take its names, besides admins: "root", "maria and group web", "everyone", "everyone but group web". */
struct who declared_takers(const cJSON *declared);

/* Returns who may freeze them: "root", or "maria and group web". */
struct who declared_freezers(const cJSON *declared);

/* Returns ", the declaration's owner maria", for a list of those who have an admin's rights. Returns "" for NULL. */
struct who declared_owner_clause(const cJSON *declared);

/* Returns true if the groups of the user database let a user take its names, or if `declared` is NULL. The daemon answers only
 * for the process that asks, whose groups may be others. */
bool declared_admits_account(const cJSON *declared, uid_t uid);

/* Returns true if the groups of a running process let it take them. */
bool declared_admits_process(const cJSON *declared, int64_t pid);

/* Reads its description as one line that is safe to print. Writes "" if there is none, or the caller may not read it. */
void declared_description(
	char out[DESCRIPTION_TEXT], const struct mount *mount, const cJSON *declared);

/* Asks the mount about one name. Returns true if it says that the caller may not take it. */
bool declared_bars(const struct mount *mount, const char *name);

/* Asks the mount for the size that is declared for one name. Returns 0 if there is none, or -1 with errno set. */
int64_t declared_size(const struct mount *mount, const char *name);

/* Gives a request that adapts the declared size of its name. Returns true if that has changed its size. */
bool declared_size_adopt(const struct mount *mount, struct request *request);

#endif
