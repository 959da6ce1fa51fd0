/* Makes the descriptions that the benchmark writes. A cluster compresses its commits, so a text that repeats would give a rate
 * that no real data gets. These texts all differ, and compress about as well as English. */
#ifndef PLAYGROUND_BENCH_PAYLOAD_H
#define PLAYGROUND_BENCH_PAYLOAD_H

#include <stddef.h>

/* Returns `size` new letters, blanks and punctuation marks, which no NUL ends. `size` is at most PAYLOAD_MAX. The first call
 * takes some hundredths of a second. */
const char *payload_next(size_t size);

#endif
