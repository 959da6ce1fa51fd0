/* The simulated world: its true time, its dice and its memory. Each run is a process of its own, and begins with zeros. */
#ifndef TESTS_CLUSTER_WORLD_H
#define TESTS_CLUSTER_WORLD_H

#include "core/base/list.h"
#include "fs/cluster/cluster.h"
#include "core/base/timer.h"

#define MS 1000000ULL /* nanoseconds */
#define SECOND (1000 * MS)
#define HOSTS_MAX 8
#define HOSTS (world.hosts)
#define MEMBERS 3
#define DRIFT 45 /* thousandths by which a clock may be fast or slow */
#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

/* Sums over all runs. */
struct tally {
	uint64_t seconds, batches, grants, faults, crashes, sessions, restores;
};

extern struct world {
	uint64_t now, dice;
	int hosts; /* that exist so far */
	bool tells;
	struct tally *tally;
	struct heap *heap; /* of the server whose code is running, or NULL */
} world;

/* The memory of one server. */
struct heap {
	struct list blocks;
	unsigned fails_in, failures; /* after so many allocations, so many fail */
};

/* Frees all that a server has allocated. */
void heap_clear(struct heap *heap);

/* Return a number below `n`, true once in `n` times (0: never), and a time up to `most` that is often much shorter. */
uint64_t dice(uint64_t n);
bool one_in(uint64_t n);
uint64_t some_time(uint64_t most);
#define ANY(array) (array)[dice(COUNT(array))]

/* Calls `act` after a delay. */
void later(uint64_t delay, void (*act)(void *), void *what);

/* Lets time pass. A host that pauses calls it from inside its callback. */
void pass(uint64_t time);

/* Prints a line for --story. */
#define tell(...) (world.tells ? line_print(__VA_ARGS__) : (void)0)
void line_print(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Ends the run with a violation, unless the condition holds. */
#define must(condition, ...)                                                                       \
	((condition) ? (void)0 : (line_print("violation: " __VA_ARGS__), fail()))
_Noreturn void fail(void);

/* Lets time pass until the condition holds, which it must within `limit`. */
#define await(limit, condition)                                                                    \
	for (const uint64_t end_ = world.now + (limit); !(condition); pass(1 + (limit) / 2000))    \
	must(world.now < end_, "%s() waited in vain for %s", __func__, #condition)

/* Run the schedule of a seed, the story of a rule, and a schedule whose batches and checkpoints are then damaged. */
void schedule_run(uint64_t seed);
void rule_run(uint64_t rule);
void damage_run(uint64_t seed);

/* Ends all faults and all work, and checks that the hosts come to rest in the same state. */
void schedule_end(void);

#endif
