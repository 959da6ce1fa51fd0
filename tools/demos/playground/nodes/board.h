/* Defines the playground's shared memory, a mapped file called the board. Web servers write their node's status there,
 * and orders such as "kill node 1". The nodes' supervisor carries out the orders. Reading the board never blocks, even if
 * a node is paused or dead. */
#ifndef PLAYGROUND_NODES_BOARD_H
#define PLAYGROUND_NODES_BOARD_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "playground/security/report.h"

#define NODES 3
/* A node's etcd member listens for clients on the node's web port plus this offset. */
#define ETCD_PORT_OFFSET 100

enum node_state { NODE_RUNNING, NODE_STARTING, NODE_KILLED, NODE_PAUSED, NODE_PARTITIONED };

/* The processes of a playground node, called its parts. They start in this order and stop in reverse. */
enum part { PART_RELAY, PART_ETCD, PART_MOUNT, PART_WEB, PARTS };

enum run_state { RUN_IDLE, RUN_PAINTING, RUN_VERIFIED, RUN_FAILED, RUN_STOPPED };

/* The status of a member of etcd. */
struct member_report {
	int64_t at_ms; /* when the etcd member answered, by monotonic_ms() */
	uint64_t id, leader, term, commit_index, applied_index, revision, db_bytes;
};

/* The state of a node's mount, with the sequence number and hash of the last line in its audit log. */
struct mount_report {
	int64_t at_ms;
	uint64_t seq;
	char hash[65], state[16], trouble[256];
};

struct board_node {
	_Atomic int port;
	_Atomic pid_t supervisor;    /* the pid of the node's supervisor, or 0 if it has none */
	_Atomic pid_t groups[PARTS]; /* the process group of each of the node's processes, or 0 */
	_Atomic bool quit;           /* set to ask the node's supervisor to exit */
	_Atomic enum node_state desired_state; /* the node's requested state; never NODE_STARTING */
	/* The signal with which the supervisor is to end the node's processes. It is reset to 0 once they have ended. */
	_Atomic int signal;
	/* The supervisor delays the requested state change until this time, so that the node can still send its HTTP
	 * reply. */
	_Atomic int64_t due_ms;
	/* The supervisor keeps the node's loktfs stopped until this time, to simulate a hang; 0 if no hang is
	 * requested. */
	_Atomic int64_t hang_ms;
	/* When one of the node's processes last ended. Status reports from before then are ignored. */
	_Atomic int64_t ended_ms;
	_Atomic bool paused; /* true while the node's processes are paused with SIGSTOP */
	/* True once the node has granted locks and served HTTP. It is reset when one of the node's processes ends. */
	_Atomic bool ready;
	/* How often `members` and `mounts` have been written. The count modulo 2 selects the current copy. The writer
	 * fills the other copy, so pausing the writer blocks no reader. */
	_Atomic unsigned member_count, mount_count;
	struct member_report members[2];
	struct mount_report mounts[2];
	struct security_report security;
};

/* The latest run of the mosaic demo. Setting `state` to RUN_PAINTING asks a supervisor to start the run. */
struct board_run {
	_Atomic enum run_state state;
	_Atomic unsigned id;
	_Atomic bool stop;
	_Atomic pid_t group;
	int node; /* the node whose supervisor runs the mosaic demo */
	int columns, rows, workers, seed, tile_ms;
	bool hosts[NODES];
};

struct board {
	struct board_node nodes[NODES];
	struct board_run run;
	uint32_t address; /* the IPv4 address given with --listen, or 0 */
	bool auth;
};

/* `board` is the playground's shared memory, and `board_dir` the absolute path of its directory. board_open() sets
 * both. */
extern struct board *board;
extern const char *board_dir;

/* The name of the file that backs the playground's shared memory. It also identifies a directory as a playground's. */
#define BOARD_FILE "lokt-playground.board"

/* Maps the playground's shared memory from its file in `dir`, and resets it if no node has a supervisor. Returns false
 * after a message on failure. */
bool board_open(const char *dir);

/* Reserves node `id` for the calling supervisor with a file lock, which lasts until the returned descriptor is closed.
 * Returns -1 if the node is reserved already. */
int board_claim(int id);

/* Returns true if node `id` is reserved with board_claim(), by a supervisor or by the process that cleans up after it. */
bool board_claimed(int id);

/* Takes the file lock that serializes changes to the playground, such as killing a node. Returns a descriptor, which the
 * caller closes to unlock, or -1 if the lock is not free within `patience_ms`. */
int board_lock(int patience_ms);

/* Each node has a second file lock, its gate. After this call, board_lock() first takes the gate of node `id`, and holds
 * both. Each process that can be paused with that node must call it. */
void board_gate_use(int id);

/* Takes the gate of node `id`, so that none of its processes has board_lock() or can get it. Returns a descriptor, which the
 * caller closes to unlock, or -1 if the gate is in use. */
int board_gate_lock(int id);

/* Writes the absolute path of a file in the playground's directory, and returns `out`. */
char *board_path(char out[PATH_MAX], const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Returns the state of node `id` as it is shown to users. A node without a supervisor counts as killed. */
enum node_state node_state(int id);

/* Returns the name of a node state, such as "running". */
const char *node_state_name(enum node_state state);

#endif
