/* See parts.h. */
#include "parts.h"

#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <curl/curl.h>

#include "playground/web/web.h"
#include "plumbing.h"
#include "relay.h"
#include "base/system.h"

/* While etcd has no leader, held locks survive for about half of session_ttl. 3s is meant to let them outlast an
 * election, which takes up to a second. */
#define MOUNT_OPTIONS                                                                              \
	"fsname=lokt-private-demo,cluster=playground,session_ttl=3s,"                              \
	"max_files=262144,max_space=192M,max_file_size=64M"

/* Sets up the environment for a node's etcd. First removes the user's ETCD_* variables, except ETCD_UNSUPPORTED_ARCH,
 * because etcd reads settings from them and they are meant for another etcd. */
static void etcd_environment(void)
{
	for (size_t i = 0; environ[i];) {
		char name[256];

		if (sscanf(environ[i], "%255[^=]", name) == 1 && strncmp(name, "ETCD_", 5) == 0 &&
			strcmp(name, "ETCD_UNSUPPORTED_ARCH") != 0 && getenv(name))
			unsetenv(name);
		else
			i++;
	}
	setenv("GOGC", "400", 1);
	/* etcd keeps its last 5,200 commits, up to about 250 MiB. The limit must be well above that, or etcd spends all its
	 * time collecting garbage. */
	setenv("GOMEMLIMIT", "350MiB", 1);
	/* Keep the steps of a compaction small, because commits wait for each step. An etcd that lacks this setting
	 * ignores it. */
	setenv("ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT", "200", 1);
	setenv("GOMAXPROCS", "1", 1); /* three members share the CPUs, and idle threads spin */
}

/* Executes the etcd member of node `id`. Its JSON gateway is turned off, because any web page in the user's browser
 * could call it. */
static int etcd_main(int id)
{
	char name[32], data[32], client[48], peer[32], relay[32];

	snprintf(name, sizeof(name), NODE_NAME, id);
	snprintf(data, sizeof(data), NODE_NAME "/etcd", id);
	snprintf(client, sizeof(client), "http://127.0.0.1:%d",
		board->nodes[id].port + ETCD_PORT_OFFSET);
	snprintf(peer, sizeof(peer), "unix://" PEER_SOCKET, id);
	snprintf(relay, sizeof(relay), "unix://" RELAY_SOCKET, id);
	etcd_environment();
	program_run((const char *[]){"etcd", "--name", name, "--data-dir", data,
		"--listen-client-urls", client, "--advertise-client-urls", client,
		"--listen-peer-urls", peer, "--initial-advertise-peer-urls", relay,
		"--initial-cluster=node0=unix://relay:0,node1=unix://relay:1,node2=unix://relay:2",
		"--election-timeout=500", "--heartbeat-interval=50", "--pre-vote",
		"--snapshot-count=200", "--max-wals=2", "--enable-grpc-gateway=false",
		"--logger=zap", "--log-level=error", NULL});
}

/* Executes loktfs for node `id`. The path in state= is relative, because an absolute path might contain a comma, which
 * would end the option. */
static int mount_main(int id)
{
	char options[256], point[PATH_MAX];

	snprintf(options, sizeof(options),
		MOUNT_OPTIONS ",host=" NODE_NAME ",state=" NODE_NAME "/state,etcd=127.0.0.1:%d", id,
		id, board->nodes[id].port + ETCD_PORT_OFFSET);
	board_path(point, NODE_MOUNT, id);
	unsetenv("NOTIFY_SOCKET");
	program_run((const char *[]){"loktfs", "-f", "-o", options, point, NULL});
}

static int server_main(int id)
{
	static char point[PATH_MAX];
	static struct web_options options;

	options = (struct web_options){.node_id = id,
		.port = board->nodes[id].port,
		.mount = board_path(point, NODE_MOUNT, id),
		.address = board->address,
		.auth = board->auth,
		.dir = board_dir};
	for (int i = 0; i < NODES; i++)
		options.ports[i] = board->nodes[i].port;
	curl_global_init(CURL_GLOBAL_DEFAULT);
	return web_main(&options);
}

static const struct {
	const char *name;
	int (*run)(int id);
	/* The signal that the process gets when the playground's supervisor ends. The mount gets SIGTERM,
	 * because loktfs has two processes, and the survivor would restart one that got SIGKILL. */
	int death_signal;
} parts[PARTS] = {
	[PART_RELAY] = {"relay", relay_main, SIGKILL},
	[PART_ETCD] = {"etcd", etcd_main, SIGKILL},
	[PART_MOUNT] = {"mount", mount_main, SIGTERM},
	[PART_WEB] = {"web", server_main, SIGKILL},
};

const char *part_name(enum part part)
{
	return parts[part].name;
}

char *part_log(char out[PATH_MAX], int id, enum part part)
{
	return board_path(out, NODE_NAME "/%s.log", id, parts[part].name);
}

pid_t part_start(int id, enum part part)
{
	char log[PATH_MAX], title[32];
	pid_t child = group_fork(part_log(log, id, part), parts[part].death_signal);

	if (child != 0)
		return child > 0 ? child : 0;
	board_gate_use(id);
	snprintf(title, sizeof(title), "lokt-%s-%d", parts[part].name, id);
	prctl(PR_SET_NAME, title);
	/* Under SCHED_BATCH, a process that is woken does not preempt the process that woke it. So each process gets
	 * more work done before the next switch. */
	sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){0});
	_exit(chdir(board_dir) < 0 ? 1 : parts[part].run(id));
}
