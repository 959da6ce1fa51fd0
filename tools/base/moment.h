/* Moments as people write them: `18:00`, `yesterday`, `10m ago`, `20260128`, `2026-01-28T20:15:12+01:00`, `@1769631312`. */
#ifndef TOOLS_MOMENT_H
#define TOOLS_MOMENT_H

#include <stdbool.h>
#include <stdint.h>

/* How to read a time without a date, such as 18:00: as its most recent occurrence, or as its next occurrence. */
enum moment_way { MOMENT_LAST = -1, MOMENT_NEXT = 1 };

#define MOMENT_TEXT 64  /* room for moment_spell() */
#define MOMENT_STAMP 32 /* room for moment_stamp() */

/* The current wall-clock time, in milliseconds since 1970. */
int64_t moment_now_ms(void);

/* Parses a point in time into milliseconds since 1970. A time without a zone is local. With MOMENT_LAST it also accepts a
 * duration, which means that long ago. Returns false if the text is invalid. */
bool moment_parse(const char *text, enum moment_way way, int64_t *ms);

/* Spells a moment in local time, with its zone. */
void moment_spell(char out[MOMENT_TEXT], int64_t ms);

/* Writes a time as the log does: RFC 3339 in UTC with milliseconds, which sorts as text. */
void moment_stamp(char out[MOMENT_STAMP], int64_t ms);

/* Returns the age in milliseconds of a timestamp in the log's format, by the wall clock. The result is negative if the
 * timestamp is in the future or invalid. */
int64_t moment_age_ms(const char *stamp);

#endif
