/* The simulation's clock, random numbers and memory. Each run is a process of its own, so all globals begin as zero. */
#ifndef TESTS_CLUSTER_WORLD_H
#define TESTS_CLUSTER_WORLD_H

#include "core/base/list.h"
#include "fs/cluster/cluster.h"
#include "core/base/timer.h"

#define MS 1000000ULL /* one millisecond in simulated time, which counts nanoseconds */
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
	int hosts; /* number of hosts created so far */
	bool tells;
	struct tally *tally;
	struct heap *heap; /* heap of the server whose code is running, or NULL */
} world;

/* The memory of one server. */
struct heap {
	struct list blocks;
	/* Planned allocation failures: the next `fails_in` allocations succeed, and then `failures` allocations fail. */
	unsigned fails_in, failures;
};

/* Frees all that a server has allocated. */
void heap_clear(struct heap *heap);

/* Returns a random number below `n`. */
uint64_t dice(uint64_t n);

/* Returns true with a probability of 1 in `n`. Always returns false if `n` is 0. */
bool one_in(uint64_t n);

/* Returns a random duration of up to about `most` nanoseconds, and often a much shorter one. */
uint64_t some_time(uint64_t most);
#define ANY(array) (array)[dice(COUNT(array))]

/* Calls `act` after a delay. */
void later(uint64_t delay, void (*act)(void *), void *what);

/* Advances simulated time by `time` nanoseconds, and runs all that becomes due. A host pauses by calling this inside a
 * callback. */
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

/* Runs the random schedule of requests and faults that `seed` selects. */
void schedule_run(uint64_t seed);

/* Runs the story (scripted test) of the rule with this number in fs/cluster/README.md. */
void rule_run(uint64_t rule);

/* Runs the schedule of `seed`, and then feeds damaged copies of its batches and checkpoints to state machines. */
void damage_run(uint64_t seed);

/* Ends all faults and all work, and checks that the hosts come to rest in the same state. */
void schedule_end(void);

#endif
