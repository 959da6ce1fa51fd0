/* lokt demo playground bench: parses the flags, sends requests to the playground's nodes, and prints the results.
 *
 * At a fixed rate, request N is due N / rate seconds after the start, and is sent by client N modulo concurrency. If a client
 * sends a request late, the delay counts as part of the latency. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/args.h"
#include "base/duration.h"
#include "base/json_exact.h"
#include "base/output.h"
#include "bench.h"
#include "fixture.h"
#include "playground/nodes/directory.h"
#include "result.h"
#include "shared.h"

enum {
	REPORT_US = 500000,
	GRACE_US = 100000, /* after the end, for sending requests that were due before it */
};

struct client {
	struct connection connection;
	int node;
	uint64_t next;      /* the number of the client's next request */
	int64_t arrival_us; /* when the current request was due; its latency counts from then */
	int64_t retry_us;   /* after a failure, the client sends nothing until then */
};

struct load {
	struct result *result;
	int64_t start_us, end_us, now_us;
	int write_percent;
	size_t count;
	struct client clients[CONCURRENCY_MAX];
};

static int64_t planned_us(const struct load *load, const struct client *client)
{
	const uint64_t rate = load->result->plan.rate;

	if (rate == 0)
		return load->now_us;
	return load->start_us + (int64_t)(client->next * 1000000 / rate);
}

static void client_send(const struct load *load, struct client *client)
{
	client->arrival_us = planned_us(load, client);
	client->next += load->count;
	fixture_send(&client->connection, client->node,
		random() % 100 < load->write_percent ? OP_WRITE : OP_READ,
		(unsigned)random() % FIXTURE_ITEMS);
}

static void client_fail(const struct load *load, struct client *client, int status)
{
	struct result *result = load->result;
	char what[32];

	snprintf(what, sizeof(what), "replied %d", status);
	snprintf(result->trouble, sizeof(result->trouble), "last error: node %d %s",
		client->connection.node,
		status > 0                     ? what
			: status == REPLY_LATE ? "did not reply in time"
					       : "could not be reached");
	result->errors++;
	client->node = fixture_node(client->connection.node + 1);
	client->retry_us = load->now_us + RETRY_US;
}

/* Counts a finished request in `tally`. The latency of a failed request is counted only if it was slow, so that quick
 * refusals cannot improve the figures. */
static void tally_count(
	struct tally *tally, const struct load *load, const struct client *client, bool success)
{
	const int64_t us = load->now_us - client->arrival_us;

	if (success || us >= RETRY_US)
		histogram_add(&tally->latency, us);
	if (success && load->now_us <= load->end_us) {
		tally->ops++;
		tally->bytes_sent += (int64_t)client->connection.body_sent;
		tally->bytes_received += (int64_t)client->connection.body_received;
	}
}

static void client_count(const struct load *load, struct client *client, int status)
{
	struct result *result = load->result;

	tally_count(&result->total, load, client, status == 200);
	tally_count(&result->recent, load, client, status == 200);
	if (status != 200) {
		client_fail(load, client, status);
		return;
	}
	result->writes += client->connection.body_sent > 0;
	result->reads += client->connection.body_sent == 0;
	result->by_node[client->connection.node]++;
}

/* Counts the client's reply if one has arrived, and sends its next request if that is due. Returns when to call again,
 * or INT64_MAX if the client has finished. */
static int64_t client_step(const struct load *load, struct client *client)
{
	struct connection *connection = &client->connection;
	const int status = connection_take(connection, load->now_us);

	if (status)
		client_count(load, client, status);
	if (!connection->busy) {
		const int64_t due_us = MAX(planned_us(load, client), client->retry_us);

		if (load->now_us >= load->end_us + (due_us < load->end_us ? GRACE_US : 0))
			return INT64_MAX;
		if (due_us > load->now_us)
			return MIN(due_us, load->end_us);
		client_send(load, client);
	}
	return connection->status ? load->now_us : connection->began_us + REPLY_WAIT_US;
}

/* Closes the client's connection, and counts the requests that were due but never sent. The latency of each is the time
 * from when it was due until the end of the run. */
static void client_end(const struct load *load, struct client *client)
{
	for (; planned_us(load, client) < load->end_us; client->next += load->count) {
		histogram_add(
			&load->result->total.latency, load->end_us - planned_us(load, client));
		load->result->unsent++;
	}
	connection_close(&client->connection);
}

/* Moves each client back to the node that it was first meant for, if that node is running. A client switches to another
 * node after a failed request. */
static void clients_return(struct load *load)
{
	for (int node = 0; node < NODES; node++)
		if (node_state(node) == NODE_RUNNING)
			for (size_t i = (size_t)node; i < load->count; i += NODES)
				load->clients[i].node = node;
}

static void load_report(struct load *load, void (*progress)(const struct result *result))
{
	struct result *result = load->result;

	result->recent.us = load->now_us - load->start_us - result->total.us;
	result->total.us += result->recent.us;
	progress(result);
	result->recent = (struct tally){0};
	clients_return(load);
	if (fixture_gone())
		shared_stop();
}

/* Runs the benchmark with the settings in `result->plan`, until its time is up or shared_stop() is called. Then waits for
 * the outstanding replies. It stores the measurements in `result`, and calls `progress` twice a second. */
static void load_run(struct result *result, void (*progress)(const struct result *result))
{
	struct load load = {.result = result,
		.count = result->plan.concurrency,
		.write_percent = plan_write_percent(result->plan.type)};

	for (size_t i = 0; i < load.count; i++)
		load.clients[i] = (struct client){.node = fixture_node((int)i), .next = i};
	load.start_us = monotonic_us();
	load.end_us = load.start_us + result->plan.duration_ms * 1000;
	for (;;) {
		const int64_t report_us = load.start_us + result->total.us + REPORT_US;
		int64_t wake_us = INT64_MAX;

		load.now_us = monotonic_us();
		if (shared_stopping())
			load.end_us = MIN(load.end_us, load.now_us);
		for (size_t i = 0; i < load.count; i++) {
			const int64_t next_us = client_step(&load, &load.clients[i]);

			wake_us = MIN(wake_us, next_us);
		}
		if (wake_us == INT64_MAX)
			break;
		if (load.now_us < load.end_us) {
			wake_us = MIN(wake_us, report_us);
			if (load.now_us >= report_us)
				load_report(&load, progress);
		}
		connections_wait(wake_us);
	}
	result->total.us = load.end_us - load.start_us;
	for (size_t i = 0; i < load.count; i++)
		client_end(&load, &load.clients[i]);
}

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
