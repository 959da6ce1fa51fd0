/* Formats durations, and parses them as people write them: `500ms`, `10m`, `1h 30m`, `1.5 hours`, `PT10M`, `2d`; a bare
 * number is seconds. */
#ifndef CORE_DURATION_H
#define CORE_DURATION_H

#include <stddef.h>
#include <stdint.h>

#define DURATION_MAX_MS (30ULL * 24 * 3600 * 1000) /* thirty days */

/* Skips what editors and shells leave around a word: blanks, line ends, a byte-order mark. Moves
 * `*text` to the word and returns its length, 0 if there is none. */
size_t blanks_trim(const char **text, size_t len);

/* Reads all of `text[0..len)` into `*ms`: numbers with units, the largest unit first. Returns
 * ERR_INVALID, and leaves `*ms` alone, for anything else and for more than thirty days. Zero is a
 * duration: callers that do not allow it check for it. */
int duration_parse(const char *text, size_t len, uint64_t *ms);

/* Does the same with another limit than thirty days. */
int duration_parse_up_to(const char *text, size_t len, uint64_t most_ms, uint64_t *ms);

/* Does the same for the time of a watch, which also has months of 32 days and years of 367. */
int duration_parse_watch(const char *text, size_t len, uint64_t most_ms, uint64_t *ms);

#define DURATION_TEXT 40 /* the buffer size for duration_spell() */

/* Formats a duration for people to read: "41 s", "12 ms", "1 h 30 min". */
void duration_spell(char out[DURATION_TEXT], int64_t ms);

/* Formats a duration in at most six characters: "120ms", "4.2s", "41s", "3m20s", "1h30m", "2d4h". Writes "-" if `ms` is
 * negative. */
void duration_abridge(char *out, size_t room, int64_t ms);

#endif
