/* Parses the command line of `lokt demo playground`, and runs the subcommand. */
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "base/args.h"
#include "bench/bench.h"
#include "nodes/directory.h"
#include "nodes/parts.h"
#include "nodes/supervisor.h"
#include "base/system.h"
#include "base/output.h"
#include "security/secrets.h"
#include "security/settings.h"

#define PORT_DEFAULT 8080
#define PORT_MAX (65535 - ETCD_PORT_OFFSET)
#define STOP_MS 30000

static const char *dir, *peers, *address;
static uint64_t port, node_id = NODES;
static bool foreground, auth;

static const struct flag flags[] = {
	{FLAG("dir", FLAG_TEXT, &dir, "DIR", "the data (demo/playground in $LOKT_ROOT or .lokt)")},
	{FLAG("port", FLAG_NUMBER, &port, "PORT",
		 "the first of three ports (8080); etcd's are 100 higher"),
		.least = 1, .limit = PORT_MAX - 2},
	{FLAG("foreground", FLAG_ON, &foreground, NULL, "stay in the foreground until Ctrl-C")},
	{FLAG("auth", FLAG_ON, &auth, NULL, "ask for a login on this machine too")},
	{FLAG("listen", FLAG_TEXT, &address, "ADDR",
		"also serve on this IPv4 address, without TLS; implies --auth")},
	{FLAG("node-id", FLAG_NUMBER, &node_id, "N", "start or stop only node 0, 1 or 2"),
		.least = 0, .limit = NODES - 1},
	{FLAG("peers", FLAG_TEXT, &peers, "PORTS",
		"with --node-id: the other two ports by id, as 8081,8082")},
};

static struct args args = {.command = "demo playground",
	.synopsis = "start|stop|status|clean|passwords|bench [flags]",
	.about = "Runs a cluster of three nodes on this machine, with a web page that\n"
		 "shows it live. Kill a node there, and watch the others carry on.\n\n"
		 "  start      starts the nodes and prints their addresses\n"
		 "  stop       stops them and keeps the data\n"
		 "  status     lists them; exits with 3 if none is started\n"
		 "  clean      stops them and removes the data\n"
		 "  passwords  prints new passwords and logs everybody out\n"
		 "  bench      measures them; see bench --help\n",
	.flags = flags,
	.nflags = sizeof(flags) / sizeof(*flags)};

/* Fills in the ports for a node that starts alone. Returns false if --peers is invalid. */
static bool peers_parse(int ports[NODES])
{
	char rest;

	ports[node_id] = (int)port;
	if (strspn(peers, "0123456789,") != strlen(peers) ||
		sscanf(peers, "%5d,%5d%c", &ports[node_id == 0 ? 1 : 0],
			&ports[node_id == 2 ? 1 : 2], &rest) != 2)
		return false;
	for (int i = 0; i < NODES; i++) {
		int gap = abs(ports[i] - ports[(i + 1) % NODES]);

		if (ports[i] < 1 || ports[i] > PORT_MAX || gap == 0 || gap == ETCD_PORT_OFFSET)
			return false;
	}
	return true;
}

/* Stores --listen and --auth in `options`; --listen implies --auth. Returns false if --listen is invalid. 0.0.0.0 is
 * invalid too, because the server must know its address to check Host headers. */
static bool access_parse(struct supervisor_options *options)
{
	if (address && (!address_parse(address, &options->address) || !options->address))
		return false;
	if (options->address == INADDR_LOOPBACK)
		options->address = 0;
	options->auth = auth || address;
	return true;
}

static bool installed(const char *program, const char *package)
{
	char path[PATH_MAX];

	if (program_find(path, program))
		return true;
	say("cannot start: %s is not in PATH; install %s", program, package);
	return false;
}

static int start(void)
{
	struct supervisor_options options = {.last = NODES - 1, .foreground = foreground};
	int code;

	for (int id = 0; id < NODES; id++)
		options.ports[id] = (port ? (int)port : PORT_DEFAULT) + id;
	if (node_id < NODES || peers) {
		if (node_id == NODES || !peers || !port)
			return args_refuse(
				&args, "a single node needs --node-id, --port and --peers");
		if (!peers_parse(options.ports))
			return args_refuse(&args,
				"--peers takes two other ports, as in 8081,8082, not '%s'", peers);
		options.first = options.last = (int)node_id;
	}
	if (!access_parse(&options))
		return args_refuse(&args,
			"--listen takes one IPv4 address of this machine, not '%s'", address);
	if (!installed("etcd", "it (Debian: etcd-server)") || !installed("loktfs", "Lokt"))
		return CODE_ERROR;
	if ((code = directory_open(dir, true)) != CODE_OK)
		return code;
	return supervisor_start(&options);
}

/* Ends the supervisors of these nodes, and waits until they have cleaned up. */
static int nodes_stop(int first, int last)
{
	int64_t end_ms = monotonic_ms() + STOP_MS;

	for (int id = first; id <= last; id++)
		board->nodes[id].quit = true;
	for (int id = first; id <= last; id++) {
		while (board_claimed(id) && monotonic_ms() < end_ms)
			sleep_ms(10);
		if (board_claimed(id)) {
			say("cannot stop node %d: its supervisor does not react; kill process %d",
				id, board->nodes[id].supervisor);
			return CODE_ERROR;
		}
	}
	return CODE_OK;
}

static int stop(void)
{
	int code = directory_open(dir, false), id = (int)node_id;

	if (code != CODE_OK)
		return code == CODE_NOT_FOUND ? CODE_OK : code;
	if (id == NODES)
		return nodes_stop(0, NODES - 1);
	if (board_claimed(id) &&
		board->nodes[id].supervisor == board->nodes[(id + 1) % NODES].supervisor) {
		say("cannot stop only node %d: it was started with the others; kill it in the page",
			id);
		return CODE_ERROR;
	}
	return nodes_stop(id, id);
}

static int clean(void)
{
	int code = stop();

	return code == CODE_OK && board ? directory_remove() : code;
}

static int passwords(void)
{
	int code = directory_open(dir, false);

	return code == CODE_OK ? output_end(passwords_make(true) ? CODE_OK : CODE_ERROR) : code;
}

static int status(void)
{
	int code = directory_open(dir, false), started = 0;

	if (code != CODE_OK)
		return code;
	for (int id = 0; id < NODES; id++) {
		if (!board_claimed(id)) {
			printf("node %d  stopped\n", id);
			continue;
		}
		printf("node %d  %-11s  http://localhost:%d  supervisor %d  %s/" NODE_MOUNT "\n",
			id, node_state_name(node_state(id)), board->nodes[id].port,
			board->nodes[id].supervisor, board_dir, id);
		started++;
	}
	return output_end(started ? CODE_OK : CODE_NOT_FOUND);
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		int (*run)(void);
	} actions[] = {{"start", start}, {"stop", stop}, {"status", status}, {"clean", clean},
		{"passwords", passwords}};
	int code;

	if (argc > 1 && strcmp(argv[1], "bench") == 0)
		return bench_main(argc - 2, argv + 2);
	if (!args_parse(&args, argc - 1, argv + 1, &code))
		return code;
	for (size_t i = 0; args.noperands == 1 && i < sizeof(actions) / sizeof(*actions); i++) {
		int (*run)(void) = actions[i].run;

		if (strcmp(args.operands[0], actions[i].name) != 0)
			continue;
		if (run != start &&
			(port || peers || foreground || auth || address ||
				(run != stop && node_id < NODES)))
			return args_refuse(&args, "%s takes only --dir%s", actions[i].name,
				run == stop ? " and --node-id" : "");
		return run();
	}
	return args_refuse(
		&args, "give one of start, stop, status, passwords and clean, or bench first");
}
