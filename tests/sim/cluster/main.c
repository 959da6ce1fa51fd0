/* This is the main program of lokt-cluster-sim, which simulates several hosts and their etcd in memory. See README.md. It
 * exits with 0 if all checks pass, 1 if a check fails, and 64 on a usage error. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "core/base/duration.h"
#include "world.h"

#define CPU_SECONDS 120 /* a run that takes longer is in a loop */
#define FAILURES 40     /* after so many it stops */

static const struct kind {
	const char *option;
	void (*run)(uint64_t number);
} kinds[] = {{"--seed", schedule_run}, {"--seeds", schedule_run}, {"--rules", rule_run},
	{"--damage", damage_run}};

static struct {
	const struct kind *kind;
	uint64_t first, last, ms;
	bool replays;
} job = {kinds, 1, NEVER, NEVER, false};

static bool run_passes(uint64_t number)
{
	const pid_t child = fork();
	int status = -1;

	if (child == 0) {
		setrlimit(RLIMIT_CPU, &(struct rlimit){CPU_SECONDS, CPU_SECONDS});
		world.dice = number;
		job.kind->run(number);
		_exit(0);
	}
	if (child > 0)
		waitpid(child, &status, 0);
	if (status)
		printf("failed%s: %s %" PRIu64 " --story\n",
			WIFSIGNALED(status) ? " by a signal" : "", job.kind->option, number);
	return status == 0;
}

static bool option_read(const char *option, const char *value)
{
	char *end;

	if (strcmp(option, "--for") == 0)
		return duration_parse(value, strlen(value), &job.ms) == OK;
	for (job.kind = kinds; strcmp(option, job.kind->option) != 0;)
		if (++job.kind == kinds + COUNT(kinds))
			return false;
	job.first = job.last = strtoull(value, &end, 10);
	if (*end == '-')
		job.last = *++end ? strtoull(end, &end, 10) : NEVER;
	return !*end && job.first > 0 && job.first <= job.last;
}

static bool options_read(char **args)
{
	for (; *args; args++) {
		if (strcmp(*args, "--story") == 0)
			world.tells = true;
		else if (strcmp(*args, "--replay") == 0)
			job.replays = true;
		else if (args[1] && option_read(args[0], args[1]))
			args++;
		else
			return false;
	}
	return job.replays || job.last != NEVER || job.ms != NEVER;
}

int main(int argc, char **argv)
{
	struct tally *sum =
		mmap(NULL, sizeof(*sum), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	const time_t began = time(NULL);
	uint64_t runs = 0, failures = 0;

	if (argc < 2 || !options_read(argv + 1)) {
		fputs("usage: lokt-cluster-sim [--seed N | --seeds A-B | --rules A-B | --damage "
		      "A-B | --replay] [--for 8h] [--story]\n",
			stderr);
		return 64;
	}
	must(sum != MAP_FAILED, "there is no memory");
	world.tally = sum;
	setvbuf(stdout, NULL, _IOLBF, 0);
	if (job.replays) {
		replay_run();
		return 0;
	}
	while (runs <= job.last - job.first && failures < FAILURES &&
		(uint64_t)(time(NULL) - began) * 1000 < job.ms)
		failures += !run_passes(job.first + runs++);
	printf("%" PRIu64 " runs, %" PRIu64 " failed: %" PRIu64 " simulated seconds, %" PRIu64
	       " batches, %" PRIu64 " grants, %" PRIu64 " faults, %" PRIu64 " restarts, %" PRIu64
	       " joins, %" PRIu64 " restores\n",
		runs, failures, sum->seconds, sum->batches, sum->grants, sum->faults, sum->crashes,
		sum->sessions, sum->restores);
	return failures > 0;
}
