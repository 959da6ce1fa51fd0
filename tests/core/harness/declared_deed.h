/* Declarations in a story. Each deed returns its answer. */
#ifndef TESTS_CORE_DECLARED_DEED_H
#define TESTS_CORE_DECLARED_DEED_H

#include "core/state/declared.h"
#include "story.h"

#define TEAM 2000 /* the group of each new declaration; its members are `maria` and `m1` */

/* Adds a host to a world, and returns that world. The host notes who is in TEAM, and marks each claim as barred. So the engine
 * alone decides who is a stranger. Without it a world is like a host that is behind. Only one world can have it at a time. */
struct world *world_wary(struct world *world);

/* Asks for any change. */
enum err changes_as(
	struct world *world, const char *who, enum record_kind kind, struct change change);

/* Returns the place of a name in declared/. */
struct location in_declared(const char *file);

/* Root creates, renames and removes a file in declared/. */
enum err declares(struct world *world, const char *file, uint32_t mode);
enum err redeclares(struct world *world, const char *from, const char *to);
enum err undeclares(struct world *world, const char *file);

/* Root gives such a file another owner and mode. */
enum err gives(struct world *world, const char *file, const char *whom, uint32_t mode);

/* Returns the name of the file that governs a name, or "". */
const char *governor_of(const struct world *world, const char *name);

#endif
