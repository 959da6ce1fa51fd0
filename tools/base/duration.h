/* Durations for people to read. core/base/duration.h parses what people write. */
#ifndef TOOLS_DURATION_H
#define TOOLS_DURATION_H

#include <stddef.h>
#include <stdint.h>

#define DURATION_NONE INT64_MAX /* "none": a hold without a TTL, or a wait without a timeout */
#define DURATION_UNSET (-1)     /* not given: the mount's default applies */

#define DURATION_TEXT 40 /* the buffer size for duration_spell() */

/* Spells milliseconds for people: "41 s", "12 ms", "1 h 30 min". */
void duration_spell(char out[DURATION_TEXT], int64_t ms);

/* Writes milliseconds in six columns: "120ms", "4.2s", "41s", "3m20s", "1h30m", "2d4h"; "-" below 0. */
void duration_abridge(char *out, size_t room, int64_t ms);

/* Formats milliseconds for a sentence, as duration_spell() does: "1 h 30 min". Returns a string of str.h. */
const char *duration_text(int64_t ms);

/* Formats milliseconds in a single unit, rounded down: "45s", "2m", "29h", "3d". Returns a string of str.h. */
const char *duration_coarse(int64_t ms);

/* Formats milliseconds in a single unit, rounded to the nearest: 26 hours less a second are "26h". Returns a string of
 * str.h. */
const char *duration_rounded(int64_t ms);

/* Returns the current CLOCK_MONOTONIC in microseconds, for measuring durations. */
int64_t monotonic_us(void);
/* Returns the current CLOCK_MONOTONIC in milliseconds. */
int64_t monotonic_ms(void);

/* The current CLOCK_BOOTTIME, which also runs while the machine is suspended. */
int64_t boot_ms(void);

#endif
