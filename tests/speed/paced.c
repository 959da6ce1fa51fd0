/* Measures the latency of a lock at a fixed request rate. The requests are planned at even intervals, and go to the
 * processes in turn. Each latency counts from the planned time, so a stall shows in every request that it delays. */
#include "crew.h"
#include "locker.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

struct plan {
	const char *kind;
	char **places; /* the processes take turns among them */
	int n_places, processes;
	size_t count;
	double interval_ns;
	uint64_t *start_ns, *took_ns; /* shared */
};

static bool requests_make(struct crew_board *board, int id, void *arg)
{
	const struct plan *plan = arg;
	struct locker *locker;
	char name[32];
	int err = 0;

	snprintf(name, sizeof(name), "bench-%d", id);
	if (!(locker = locker_create(plan->kind, plan->places[id % plan->n_places], name)))
		return crew_fail(board, plan->kind, errno);
	crew_ready(board);
	for (size_t i = (size_t)id; err == 0 && i < plan->count; i += (size_t)plan->processes) {
		const uint64_t due_ns = *plan->start_ns + (uint64_t)((double)i * plan->interval_ns);
		const uint64_t now = now_ns();

		if (now < due_ns)
			pause_ns(due_ns - now);
		if ((err = locker_acquire(locker)) == 0)
			err = locker_release(locker);
		plan->took_ns[i] = now_ns() - due_ns;
	}
	locker_destroy(locker);
	return err == 0 || crew_fail(board, plan->kind, err);
}

static int shortest_first(const void *left, const void *right)
{
	const uint64_t a = *(const uint64_t *)left, b = *(const uint64_t *)right;

	return (a > b) - (a < b);
}

int main(int argc, char **argv)
{
	struct plan plan;
	struct crew crew;

	if (argc < 6 || atoi(argv[2]) < 1 || atoi(argv[3]) * atof(argv[4]) < 1) {
		fputs("usage: paced KIND PROCESSES RATE SECONDS WHERE...\n"
		      "Prints p50 and p99 in milliseconds. KIND and WHERE are those of cycles.\n",
			stderr);
		return EXIT_FAILURE;
	}
	plan = (struct plan){.kind = argv[1],
		.places = argv + 5,
		.n_places = argc - 5,
		.processes = atoi(argv[2]),
		.count = (size_t)(atoi(argv[3]) * atof(argv[4])),
		.interval_ns = 1e9 / atoi(argv[3])};
	if (!(plan.start_ns = shared_create((1 + plan.count) * sizeof(uint64_t))))
		return EXIT_FAILURE;
	plan.took_ns = plan.start_ns + 1;
	*plan.start_ns = now_ns() + 1000000000; /* by then all have connected */
	if (!crew_start(&crew, plan.processes, requests_make, &plan)) {
		perror("cannot start the processes");
		return EXIT_FAILURE;
	}
	crew_go(&crew);
	if (!crew_finish(&crew))
		return EXIT_FAILURE;
	qsort(plan.took_ns, plan.count, sizeof(uint64_t), shortest_first);
	printf("%.2f %.2f\n", (double)plan.took_ns[plan.count / 2] / 1e6,
		(double)plan.took_ns[plan.count * 99 / 100] / 1e6);
	return EXIT_SUCCESS;
}
