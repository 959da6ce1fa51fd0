/* Parses and formats points in time. It accepts forms such as `18:00`, `yesterday`, `friday`, `10m ago`, `20260128`,
 * `2026-01-28T20:15:12+01:00` and `@1769631312`. */
#ifndef TOOLS_MOMENT_H
#define TOOLS_MOMENT_H

#include <stdbool.h>
#include <stdint.h>

/* How to read a time without a date, such as 18:00 or friday: as its most recent occurrence, or as its next occurrence. */
enum moment_way { MOMENT_LAST = -1, MOMENT_NEXT = 1 };

#define MOMENT_TEXT 64  /* the buffer size for moment_spell() */
#define MOMENT_STAMP 32 /* the buffer size for moment_stamp() */

/* Returns the current wall-clock time, in milliseconds since 1970. */
int64_t moment_now_ms(void);

/* Parses a point in time into milliseconds since 1970. A time without a zone is local. With MOMENT_LAST it also accepts a
 * duration, so that "10m" means ten minutes ago. Returns false if the text is invalid. */
bool moment_parse(const char *text, enum moment_way way, int64_t *ms);

/* Formats a time for people to read, as local time with its zone. `ms` is in milliseconds since 1970. */
void moment_spell(char out[MOMENT_TEXT], int64_t ms);

/* Formats a time as the audit log does: RFC 3339 in UTC with milliseconds. Such timestamps sort correctly as text. */
void moment_stamp(char out[MOMENT_STAMP], int64_t ms);

/* Returns the age in milliseconds of a timestamp in the audit log's format, by the wall clock. The result is negative if the
 * timestamp is in the future or invalid. */
int64_t moment_age_ms(const char *stamp);

#endif
