/* Provides the simulation's clock, random numbers and memory allocation. Each run has a new process, so all globals begin
 * as zero. */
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
#define DRIFT 45 /* most that a host's clock may run fast or slow, in thousandths */
#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

/* Statistics of the simulator, added up over all its runs. */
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

/* The memory that one simulated server has allocated. */
struct heap {
	struct list blocks;
	/* Planned allocation failures: the next `fails_in` allocations succeed, and then `failures` allocations fail. */
	unsigned fails_in, failures;
};

/* Frees all memory in `heap`. */
void heap_clear(struct heap *heap);

/* A range of memory, and the address of its copy. */
struct relocation {
	uintptr_t from, to;
	size_t size;
};

/* Copies all memory of `from` into `to`, and returns the address that the copy of `root` has. Pointers into that memory
 * are changed to point into the copy. So are pointers into `outside`, a range that the caller copies. */
void *heap_copy(struct heap *to, const struct heap *from, void *root, struct relocation outside);

/* Returns the next 64 bits of the random sequence whose position is `state`. */
uint64_t random_next(uint64_t *state);

/* Returns a random number below `n`. */
uint64_t dice(uint64_t n);

/* Returns true with a probability of 1 in `n`. Always returns false if `n` is 0. */
bool one_in(uint64_t n);

/* Returns a random duration of up to about `most` nanoseconds, and often a much shorter one. */
uint64_t some_time(uint64_t most);
#define ANY(array) (array)[dice(COUNT(array))]

/* Schedules the call act(what) for `delay` nanoseconds of simulated time from now. */
void later(uint64_t delay, void (*act)(void *), void *what);

/* Advances simulated time by `time` nanoseconds, and makes the scheduled calls that become due. A server's callback may
 * call this function to simulate a pause of its host. */
void pass(uint64_t time);

/* Prints a line of trace output, if the simulator was started with --story. */
#define tell(...) (world.tells ? line_print(__VA_ARGS__) : (void)0)
void line_print(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Unless `condition` is true, prints the printf-style message and ends the run as failed. */
#define must(condition, ...)                                                                       \
	((condition) ? (void)0 : (line_print("violation: " __VA_ARGS__), fail()))
_Noreturn void fail(void);

/* Advances simulated time until `condition` is true. Fails the run if that takes `limit` nanoseconds. */
#define await(limit, condition)                                                                    \
	for (const uint64_t end_ = world.now + (limit); !(condition); pass(1 + (limit) / 2000))    \
	must(world.now < end_, "%s() waited in vain for %s", __func__, #condition)

/* Runs one simulation with random requests and faults, which `seed` selects. */
void schedule_run(uint64_t seed);

/* Runs the scripted test of rule number `rule` in fs/cluster/README.md. */
void rule_run(uint64_t rule);

/* Runs the random simulation of `seed`, and then feeds damaged copies of its batches and checkpoints to state machines. */
void damage_run(uint64_t seed);

/* Replays the recorded logs on standard input, and checks that they give the same bytes as when they were recorded. */
void replay_run(void);

/* Stops all faults, has the processes release their locks, and checks that all hosts end up in the same state. */
void schedule_end(void);

#endif
