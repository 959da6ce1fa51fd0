/* The settings of a benchmark run. */
#ifndef PLAYGROUND_BENCH_PLAN_H
#define PLAYGROUND_BENCH_PLAN_H

#include <stdbool.h>
#include <stdint.h>

enum { CONCURRENCY_MAX = 512, SECONDS_MAX = 300, PAYLOAD_MAX = 4096, RATE_MAX = 100000 };

struct plan {
	const char *type;
	uint64_t concurrency;
	int64_t duration_ms;
	uint64_t payload_size; /* of an item's description */
	uint64_t rate;         /* requests a second; 0 is a closed loop */
};

/* The defaults. */
extern const struct plan plan_default;

/* Returns the percentage of writes for a type, or -1 if there is no such type. */
int plan_write_percent(const char *type);

#endif
