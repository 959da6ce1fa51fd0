/* Defines the settings of a benchmark run. */
#ifndef PLAYGROUND_BENCH_PLAN_H
#define PLAYGROUND_BENCH_PLAN_H

#include <stdbool.h>
#include <stdint.h>

enum { CONCURRENCY_MAX = 512, SECONDS_MAX = 300, PAYLOAD_MAX = 4096, RATE_MAX = 100000 };

struct plan {
	const char *type;
	uint64_t concurrency;
	int64_t duration_ms;
	uint64_t payload_size; /* the size in bytes of the description in each written item */
	/* Requests a second. With 0, each client sends its next request as soon as it has a reply. */
	uint64_t rate;
};

/* The default settings of a benchmark run. */
extern const struct plan plan_default;

/* Returns the percentage of writes in a benchmark of this type: "write", "mixed" or "read". Returns -1 for any other
 * type. */
int plan_write_percent(const char *type);

#endif
