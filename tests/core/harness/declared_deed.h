/* Helpers with which engine tests change the files in declared/. Each change returns the engine's answer. */
#ifndef TESTS_CORE_DECLARED_DEED_H
#define TESTS_CORE_DECLARED_DEED_H

#include "core/state/declared.h"
#include "story.h"

#define TEAM 2000 /* Unix group of each new declaration; its members are `maria` and `m1` */

/* Makes `world` prepare each event as a host would, and returns `world`. Each event then says whether its user is in the
 * Unix group TEAM, and each claim is marked as `barred`, so the engine alone decides who may take a name. Without this
 * call, a world acts like a host that has not seen the declarations yet. It works for only one world at a time. */
struct world *world_wary(struct world *world);

/* Has the user `who` ask for a file change of any kind. Returns the engine's answer. */
enum err changes_as(
	struct world *world, const char *who, enum record_kind kind, struct change change);

/* Returns the place of a name in declared/. */
struct location in_declared(const char *file);

/* Creates `file` in declared/ as root, with `mode` and the Unix group TEAM. Returns the engine's answer. */
enum err declares(struct world *world, const char *file, uint32_t mode);

/* Renames a file in declared/ as root. Returns the engine's answer. */
enum err redeclares(struct world *world, const char *from, const char *to);

/* Removes a file from declared/ as root. Returns the engine's answer. */
enum err undeclares(struct world *world, const char *file);

/* As root, makes the user `whom` the owner of `file` in declared/, and sets its mode. Returns the engine's answer. */
enum err gives(struct world *world, const char *file, const char *whom, uint32_t mode);

/* Returns the name of the file that governs a name, or "". */
const char *governor_of(const struct world *world, const char *name);

#endif
