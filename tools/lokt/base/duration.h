/* Formats durations for the commands' messages, and reads the monotonic clocks. core/base/duration.h has what the daemon
 * needs too. */
#ifndef TOOLS_DURATION_H
#define TOOLS_DURATION_H

#include <stddef.h>
#include <stdint.h>

#include "core/base/duration.h"

/* No time limit: a hold without a TTL, or a wait without a timeout. */
#define DURATION_NONE INT64_MAX
#define DURATION_UNSET (-1) /* the user gave no duration, so the mount's default applies */

/* Returns true if the text of a duration has an M that could mean minutes or months. An M is not ambiguous after weeks, days or
 * hours, or in an ISO 8601 duration. */
bool duration_is_ambiguous(const char *text);

/* Formats a duration for a sentence, such as "1 h 30 min". The result lasts until str_release(). */
const char *duration_text(int64_t ms);

/* Formats a duration exactly, as one word for a suggested command: "90m", "1500ms". The result lasts until str_release(). */
const char *duration_argument(int64_t ms);

/* Formats a duration in a single unit, rounded down: "45s", "2m", "29h", "3d". The result lasts until str_release(). */
const char *duration_coarse(int64_t ms);

/* Formats a duration in a single unit, rounded to the nearest whole number: 25 h 59 min becomes "26h". The result lasts
 * until str_release(). */
const char *duration_rounded(int64_t ms);

/* Returns the current CLOCK_MONOTONIC in microseconds, for measuring durations. */
int64_t monotonic_us(void);
/* Returns the current CLOCK_MONOTONIC in milliseconds. */
int64_t monotonic_ms(void);

/* Returns the current CLOCK_BOOTTIME in milliseconds. That clock also runs while the machine is suspended. */
int64_t boot_ms(void);

#endif
