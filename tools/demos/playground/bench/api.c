/* Handles the HTTP requests that control the benchmark. The load comes from a separate process, so a run continues when a
 * node is killed. */
#include <limits.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/json_exact.h"
#include "bench.h"
#include "base/output.h"
#include "plan.h"
#include "playground/web/events.h"
#include "playground/web/thread.h"
#include "shared.h"

#define CANNOT "cannot start the benchmark: "

enum { NUMBERS = 4, FLAG_SIZE = 48, WATCH_US = 100000 };

/* The numeric members of a start request's JSON body, and the command-line flags that they become. */
static const struct {
	const char *name, *flag, *unit;
	int least, most;
} numbers[NUMBERS] = {
	{"concurrency", "concurrency", "", 1, CONCURRENCY_MAX},
	{"duration_secs", "duration", "s", 1, SECONDS_MAX},
	{"payload_size", "payload-size", "", 0, PAYLOAD_MAX},
	{"rate", "rate", "", 0, RATE_MAX},
};

/* Converts one member of the request's JSON body to a command-line flag in `flags`. Returns false after it has replied
 * with an error. */
static bool member_take(struct http_request *request, const cJSON *member, char flags[][FLAG_SIZE])
{
	const char *name = member->string;

	if (strcmp(name, "type") == 0) {
		if (cJSON_IsString(member) && plan_write_percent(member->valuestring) >= 0) {
			snprintf(flags[NUMBERS], FLAG_SIZE, "--type=%s", member->valuestring);
			return true;
		}
		http_error(
			request, 400, name, CANNOT "the type is unknown; use write, read or mixed");
		return false;
	}
	for (int i = 0; i < NUMBERS; i++) {
		const int value = member->valueint;

		if (strcmp(name, numbers[i].name) != 0)
			continue;
		if (cJSON_GetNumberValue(member) == value && value >= numbers[i].least &&
			value <= numbers[i].most) {
			snprintf(flags[i], FLAG_SIZE, "--%s=%d%s", numbers[i].flag, value,
				numbers[i].unit);
			return true;
		}
		http_error(request, 400, name,
			CANNOT "%s is not valid; use a whole number from %d to %d", name,
			numbers[i].least, numbers[i].most);
		return false;
	}
	http_error(request, 400, name,
		CANNOT
		"a field is unknown; use type, concurrency, duration_secs, payload_size or rate");
	return false;
}

/* Runs this program outside the node's process group, and returns its exit code. */
static int self_run(const char *const argv[])
{
	posix_spawn_file_actions_t files;
	posix_spawnattr_t attributes;
	sigset_t none;
	int err, status;
	pid_t child;

	sigemptyset(&none);
	posix_spawnattr_init(&attributes);
	posix_spawnattr_setsigmask(&attributes, &none);
	posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK);
	posix_spawn_file_actions_init(&files);
	posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
	err = posix_spawn(
		&child, "/proc/self/exe", &files, &attributes, (char *const *)argv, environ);
	posix_spawn_file_actions_destroy(&files);
	posix_spawnattr_destroy(&attributes);
	if (err != 0) {
		say(CANNOT "%s; check `ulimit -a`", strerror(err));
		return CODE_ERROR;
	}
	return waitpid(child, &status, 0) == child && WIFEXITED(status) ? WEXITSTATUS(status)
									: CODE_ERROR;
}

static void handle_start(struct http_request *request)
{
	const char *argv[NUMBERS + 7] = {
		"lokt-playground", "bench", "--detach", "--dir", http_options(request)->dir};
	char flags[NUMBERS + 1][FLAG_SIZE] = {""};
	int code;

	for (const cJSON *member = http_body(request)->child; member; member = member->next)
		if (!member_take(request, member, flags))
			return;
	for (int i = 0, argc = 5; i <= NUMBERS; i++)
		if (*flags[i])
			argv[argc++] = flags[i];
	if ((code = self_run(argv)) == CODE_OK)
		http_json(request, 202, shared_read());
	else if (code == CODE_HELD)
		http_error(request, 409, NULL,
			CANNOT "another one is running; wait until it ends, or stop it");
	else
		http_error(request, 500, NULL,
			CANNOT "the load generator did not start; see this node's web.log");
}

static void handle_status(struct http_request *request)
{
	long long from = -1;
	cJSON *status;

	if (!http_query_number(request, "from", 0, INT_MAX, &from))
		return;
	status = shared_read();
	if (from >= 0)
		shared_add_samples(status, (unsigned)from);
	http_json(request, 200, status);
}

static void handle_stop(struct http_request *request)
{
	shared_stop();
	http_json(request, 200, shared_read());
}

/* Runs as a thread that polls the benchmark's status, and publishes it as an event whenever it has changed. */
static void *watch(void *unused)
{
	for (char *last = NULL;; usleep(WATCH_US)) {
		cJSON *status = shared_read();
		char *text = json_format(status);

		if (text && (!last || strcmp(text, last) != 0))
			events_publish(STREAM_BENCHMARK, text);
		cJSON_Delete(status);
		free(last);
		last = text;
	}
	return unused;
}

static bool bench_start(const struct web_options *options)
{
	(void)options;
	return shared_open() && web_thread(watch, NULL);
}

static const struct http_route routes[] = {
	{.method = "POST",
		.path = "/_playground/benchmark/start",
		.role = ROLE_OPERATOR,
		.handle = handle_start},
	{.method = "GET",
		.path = "/_playground/benchmark/status",
		.role = ROLE_VIEWER,
		.handle = handle_status},
	{.method = "POST",
		.path = "/_playground/benchmark/stop",
		.role = ROLE_OPERATOR,
		.handle = handle_stop},
	{0},
};

const struct http_module bench_module = {routes, bench_start};
