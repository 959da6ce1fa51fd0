/* Lets tests of the engine change the files in declared/. Each change returns the engine's answer. */
#ifndef TESTS_CORE_DECLARED_DEED_H
#define TESTS_CORE_DECLARED_DEED_H

#include "core/state/declared.h"
#include "story.h"

/* The Unix group of each new file in declared/. Its members are the users `maria` and `m1`. */
#define TEAM 2000

/* Makes the engine of `world` check the access rights in declared/, and returns `world`. For that, each event says whether
 * its user is in the Unix group TEAM, and each claim is flagged `barred`. Without this call, a world acts like a host that
 * has not read declared/ yet. Only one world at a time can use this function. */
struct world *world_wary(struct world *world);

/* Has the user `who` create, rename, remove or otherwise change a file, as `kind` and `change` say. Returns the engine's
 * answer. */
enum err changes_as(
	struct world *world, const char *who, enum record_kind kind, struct change change);

/* Returns the struct location for the path declared/`file`. */
struct location in_declared(const char *file);

/* Creates `file` in declared/ as root, with `mode` and the Unix group TEAM. Returns the engine's answer. */
enum err declares(struct world *world, const char *file, uint32_t mode);

/* Renames a file in declared/ as root. Returns the engine's answer. */
enum err redeclares(struct world *world, const char *from, const char *to);

/* Removes a file from declared/ as root. Returns the engine's answer. */
enum err undeclares(struct world *world, const char *file);

/* As root, makes the user `whom` the owner of `file` in declared/, and sets its mode. Returns the engine's answer. */
enum err gives(struct world *world, const char *file, const char *whom, uint32_t mode);

/* Returns the name of the file in declared/ that applies to the lock `name`, or "" if none applies. */
const char *governor_of(const struct world *world, const char *name);

#endif
