/* Writes the phrases of the file "why" that say who or what was in the way of a request. */
#ifndef FS_WHY_OBSTACLE_H
#define FS_WHY_OBSTACLE_H

#include "fs/files/common/refusal.h"

/* Writes "db is held by ada (pid 4123)". Returns false, and writes nothing, unless the obstacle is a hold or a waiter. */
bool why_party_write(const struct obstacle *found, struct text *text);

/* Writes "db was last run by ada at …, and may run again at …". Returns false, and writes nothing, unless the obstacle is a
 * cooldown. */
bool why_cooldown_write(const struct obstacle *found, struct text *text);

/* Writes "db is frozen by ada until 2026-12-18 05:12:30 UTC". Returns false, and writes nothing, unless the obstacle is a
 * freeze. */
bool why_freeze_write(const struct obstacle *found, struct text *text);

/* Writes which slots a pool with named slots lacks. Returns false, and writes nothing, for another obstacle. */
bool why_service_write(const struct obstacle *found, struct text *text);

/* Writes ", bytes 10 to 19", or nothing if the range is a whole file. */
void why_range_write(const struct range *range, struct text *text);

#endif
