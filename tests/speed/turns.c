/* Times whole commands in turns, and prints the median of each in microseconds, on one line.
 *
 *	turns ROUNDS SECONDS [NAME=VALUE] COMMAND [ARG…] [, [NAME=VALUE] COMMAND [ARG…]]…
 *
 * It runs for ROUNDS times SECONDS. Exits with 1 if a command fails. */
#include <err.h>
#include <spawn.h>
#include <stdlib.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define COMMANDS 8
#define RUNS 100000

static double now_us(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (double)now.tv_sec * 1e6 + (double)now.tv_nsec / 1e3;
}

static double command_time(char **argv)
{
	double start;
	int status;
	pid_t pid;

	if (strchr(*argv, '='))
		putenv(*argv++);
	start = now_us();
	if (posix_spawnp(&pid, *argv, NULL, NULL, argv, environ) != 0 ||
		waitpid(pid, &status, 0) < 0 || status != 0)
		errx(1, "%s failed", *argv);
	return now_us() - start;
}

static int ascending(const void *a, const void *b)
{
	const double x = *(const double *)a, y = *(const double *)b;

	return (x > y) - (x < y);
}

int main(int argc, char **argv)
{
	static double times[COMMANDS][RUNS];
	char **commands[COMMANDS] = {argv + 3};
	size_t count = 1, runs = 0;
	double end;

	if (argc < 4)
		errx(64, "usage: turns ROUNDS SECONDS COMMAND… [, COMMAND…]…");
	for (int i = 4; i < argc - 1 && count < COMMANDS; i++)
		if (strcmp(argv[i], ",") == 0) {
			argv[i] = NULL;
			commands[count++] = argv + i + 1;
		}
	end = now_us() + atof(argv[1]) * atof(argv[2]) * 1e6;
	do
		for (size_t i = 0; i < count; i++)
			times[i][runs] = command_time(commands[i]);
	while (++runs < RUNS && now_us() < end);
	for (size_t i = 0; i < count; i++) {
		qsort(times[i], runs, sizeof(double), ascending);
		printf("%.0f%c", times[i][runs / 2], i + 1 < count ? ' ' : '\n');
	}
	return 0;
}
