/* lokt demo playground bench: parses the flags, runs the benchmark once, and prints the results. */
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/args.h"
#include "base/json_exact.h"
#include "bench.h"
#include "fixture.h"
#include "load.h"
#include "base/output.h"
#include "playground/nodes/directory.h"
#include "shared.h"

static struct result current;
static const char *dir;
static bool json, keep, detach;

static const struct flag flags[] = {
	{FLAG("dir", FLAG_TEXT, &dir, "DIR", "the playground's data, as for start")},
	{FLAG("type", FLAG_TEXT, &current.plan.type, "TYPE", "write (the default), read or mixed")},
	{FLAG("concurrency", FLAG_NUMBER, &current.plan.concurrency, "N", "connections (100)"),
		.least = 1, .limit = CONCURRENCY_MAX},
	{FLAG("duration", FLAG_TIME, &current.plan.duration_ms, "TIME", "from 1s to 5m (10s)"),
		.least = 1000},
	{FLAG("payload-size", FLAG_NUMBER, &current.plan.payload_size, "BYTES",
		 "of an item's description (64)"),
		.least = 0, .limit = PAYLOAD_MAX},
	{FLAG("rate", FLAG_NUMBER, &current.plan.rate, "N",
		 "requests a second (0: as many as possible)"),
		.least = 0, .limit = RATE_MAX},
	{FLAG("json", FLAG_ON, &json, NULL, "print only the result, as JSON")},
	{FLAG("keep", FLAG_ON, &keep, NULL, "keep the items afterwards")},
	{FLAG("detach", FLAG_ON, &detach, NULL, "return at once; the page shows the run")},
};

static struct args args = {.command = "demo playground bench",
	.synopsis = "[flags]",
	.about = "Sends HTTP requests to /api/items of a started playground, and prints\n"
		 "their rate and latency. Ctrl-C ends the run early.\n",
	.flags = flags,
	.nflags = sizeof(flags) / sizeof(*flags)};

static void on_signal(int number)
{
	(void)number;
	shared_stop();
}

static void on_progress(const struct result *result)
{
	shared_write(result_json(result));
	if (!json)
		result_print_progress(result);
}

static void enter(enum bench_state state)
{
	current.state = state;
	shared_write(result_json(&current));
}

static void run(void)
{
	enum bench_state end = BENCH_FAILED;

	if (fixture_create(current.plan.payload_size)) {
		enter(BENCH_RUNNING);
		load_run(&current, on_progress);
		end = shared_stopping() ? BENCH_STOPPED : BENCH_FINISHED;
	} else if (shared_stopping()) {
		end = BENCH_STOPPED;
	} else {
		strcpy(current.trouble,
			"cannot create the items: the cluster has no quorum or is full; restart nodes or delete items");
	}
	enter(BENCH_CLEANING);
	if (!keep && !fixture_remove() && end != BENCH_FAILED)
		strcpy(current.trouble,
			"cannot remove the items: the cluster takes no writes; the next run removes them");
	enter(end);
}

static int print(void)
{
	if (json) {
		cJSON *status = result_json(&current);
		char *text = json_format(status);

		puts(text ? text : "null");
		free(text);
		cJSON_Delete(status);
	} else if (current.state != BENCH_FAILED) {
		result_print(&current);
	}
	if (*current.trouble)
		say("%s", current.trouble);
	return output_end(current.state == BENCH_FAILED ? CODE_ERROR : CODE_OK);
}

/* Makes this process the playground's only load generator, and moves it to the background if --detach is given. Returns
 * an exit code. */
static int claim(void)
{
	const int code = directory_open(dir, false);

	if (code != CODE_OK)
		return code;
	if (fixture_gone()) {
		say("cannot run the benchmark: the playground is stopped; start it first");
		return CODE_NOT_FOUND;
	}
	if (!shared_open())
		return CODE_ERROR;
	if (!(current.run = shared_claim())) {
		say("cannot run the benchmark: another one is running; wait until it ends, or stop it in the page");
		return CODE_HELD;
	}
	enter(BENCH_PREPARING);
	if (connections_init() && (!detach || daemon(0, 0) == 0))
		return CODE_OK;
	say("cannot run the benchmark: %s; check `ulimit -a`", strerror(errno));
	return CODE_ERROR;
}

int bench_main(int argc, char **argv)
{
	static const int signals[] = {SIGINT, SIGTERM, SIGHUP, SIGPIPE};
	int code;

	current.plan = plan_default;
	if (!args_parse(&args, argc, argv, &code))
		return code;
	if (args.noperands > 0)
		return args_refuse(&args, "bench takes only flags, not '%s'", args.operands[0]);
	if (plan_write_percent(current.plan.type) < 0)
		return args_refuse(
			&args, "--type is write, read or mixed, not '%s'", current.plan.type);
	if (current.plan.duration_ms > SECONDS_MAX * 1000)
		return args_refuse(&args, "--duration is at most %d seconds", SECONDS_MAX);
	if ((code = claim()) != CODE_OK)
		return code;
	prctl(PR_SET_NAME, "lokt-bench");
	for (size_t i = 0; i < sizeof(signals) / sizeof(*signals); i++)
		signal(signals[i], on_signal);
	run();
	return print();
}
