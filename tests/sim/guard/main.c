/* Runs the main loop of lokt-guard-sim, the simulator of guard; see README.md. It exits with 0 if all checks pass, 1 if
 * any fails, and 64 after a usage error. */
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "core/base/duration.h"
#include "world.h"

#define START_MS 1000000
#define RUN_MS 7200000 /* after which every process must have ended */
#define FAILURES 10    /* after so many it stops */

struct world world = {.now_ms = START_MS};

/* The generator is splitmix64. */
int64_t draw(int64_t limit)
{
	uint64_t z = world.dice += 0x9e3779b97f4a7c15;

	z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9;
	z = (z ^ (z >> 27)) * 0x94d049bb133111eb;
	return (int64_t)((z ^ (z >> 31)) % (uint64_t)limit);
}

const char *name_of(enum actor who)
{
	static const char *const names[] = {"", "init", "guard", "the renewer", "the warden",
		"the courier", "the command", "its child"};

	return names[who];
}

static void line_print(const char *label, const char *format, va_list arguments)
{
	printf("%7" PRId64 " %s", world.now_ms - START_MS, label);
	vprintf(format, arguments);
	putchar('\n');
}

void tell(const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	if (world.tells)
		line_print("", format, arguments);
	va_end(arguments);
}

void demand(bool holds, const char *format, ...)
{
	va_list arguments;

	if (holds)
		return;
	va_start(arguments, format);
	line_print("violation: ", format, arguments);
	va_end(arguments);
	exit(1);
}

static bool anyone_runs(void)
{
	for (enum actor who = GUARD; who < PROCESSES; who++)
		if (world.processes[who].alive)
			return true;
	return false;
}

/* Does all that happens in this millisecond. Returns when something next does. */
static int64_t moment_run(void)
{
	const int64_t next_ms = faults_run();
	int64_t more_ms;
	uint64_t changes;

	judge_moment();
	timer_fire();
	do {
		changes = world.changes;
		more_ms = service_run();
		more_ms = least(more_ms, workers_run());
		more_ms = least(more_ms, tasks_run());
		if (world.plan.container && !world.processes[GUARD].alive)
			for (enum actor who = GUARD; who < PROCESSES; who++)
				process_end(who, SIGKILL);
	} while (world.changes != changes);
	judge_rest();
	return least(least(next_ms, more_ms), timer_due_ms());
}

static _Noreturn void schedule_run(uint64_t seed)
{
	world.dice = seed << 20;
	plan_draw();
	service_grant();
	guard_start();
	for (int64_t next_ms; (next_ms = moment_run()) < START_MS + RUN_MS && anyone_runs();)
		world.now_ms = next_ms;
	judge_end();
	exit(0);
}

/* Each run has a process of its own, so that it begins with fresh memory. */
static bool schedule_passes(uint64_t seed)
{
	int status = -1;

	if (fork() == 0)
		schedule_run(seed);
	wait(&status);
	if (status != 0)
		printf("failed%s: --seed %" PRIu64 " --story\n",
			WIFSIGNALED(status) ? " by a signal" : "", seed);
	return status == 0;
}

static int usage(void)
{
	fputs("usage: lokt-guard-sim --seeds A-B | --seeds A- --for DURATION | --seed N "
	      "[--story]\n",
		stderr);
	return 64;
}

int main(int argc, char **argv)
{
	const bool timed = argc == 5 && strcmp(argv[3], "--for") == 0;
	const time_t start = time(NULL);
	uint64_t first = 0, last = timed ? UINT64_MAX : 0, failures = 0, seed;
	uint64_t limit_ms = UINT64_MAX;

	world.tells = argc == 4 && strcmp(argv[3], "--story") == 0;
	if ((argc != 3 && !world.tells && !timed) ||
		strncmp(argv[1], "--seed", strlen("--seed")) != 0 ||
		sscanf(argv[2], "%" SCNu64 "-%" SCNu64, &first, &last) < 1 ||
		(timed && duration_parse(argv[4], strlen(argv[4]), &limit_ms) != 0))
		return usage();
	setvbuf(stdout, NULL, _IOLBF, 0);
	seed = first;
	do {
		failures += !schedule_passes(seed++);
	} while (seed <= last && failures < FAILURES &&
		(uint64_t)(time(NULL) - start) * 1000 < limit_ms);
	printf("%" PRIu64 " runs, %" PRIu64 " failed\n", seed - first, failures);
	return failures > 0;
}
