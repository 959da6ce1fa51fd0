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
#define ETCD_PORT_OFFSET 100 /* from a node's web port to the client port of its etcd */

enum node_state { NODE_RUNNING, NODE_STARTING, NODE_KILLED, NODE_PAUSED, NODE_PARTITIONED };

/* The processes of a node. They start in this order and stop in reverse. */
enum part { PART_RELAY, PART_ETCD, PART_MOUNT, PART_WEB, PARTS };

enum run_state { RUN_IDLE, RUN_PAINTING, RUN_VERIFIED, RUN_FAILED, RUN_STOPPED };

/* The status of a member of etcd. */
struct member_report {
	int64_t at_ms; /* when it answered, by monotonic_ms() */
	uint64_t id, leader, term, commit_index, applied_index, revision, db_bytes;
};

/* The status of a mount, and the last line of its audit log. */
struct mount_report {
	int64_t at_ms;
	uint64_t seq;
	char hash[65], state[16], trouble[256];
};

struct board_node {
	_Atomic int port;
	_Atomic pid_t supervisor;     /* 0: none */
	_Atomic pid_t groups[PARTS];  /* the process group of each part, or 0 */
	_Atomic bool quit;            /* order: the supervisor ends */
	_Atomic enum node_state wish; /* order: any state but NODE_STARTING */
	_Atomic int signal;           /* order: end all parts with it; 0 once they have ended */
	_Atomic int64_t due_ms;       /* the orders wait until then */
	_Atomic int64_t hang_ms;      /* order: the mount is stopped until then */
	_Atomic int64_t ended_ms;     /* when a part last ended; older reports are out of date */
	_Atomic bool paused;          /* the parts have got SIGSTOP */
	_Atomic bool ready;           /* the node has served since it was started */
	/* Each report is kept twice, so a writer that is paused halfway blocks no reader. */
	_Atomic unsigned member_count, mount_count;
	struct member_report members[2];
	struct mount_report mounts[2];
	struct security_report security;
};

/* The latest run of the mosaic. Setting `state` to RUN_PAINTING orders it. */
struct board_run {
	_Atomic enum run_state state;
	_Atomic unsigned id;
	_Atomic bool stop;
	_Atomic pid_t group;
	int node; /* its supervisor runs the mosaic */
	int columns, rows, workers, seed, tile_ms;
	bool hosts[NODES];
};

struct board {
	struct board_node nodes[NODES];
	struct board_run run;
	uint32_t address; /* of --listen, or 0 */
	bool auth;
	bool one_log; /* false while nodes of version 0.1.0 run, which keep the items in 16 logs */
};

/* The board and the playground's absolute directory, after board_open(). */
extern struct board *board;
extern const char *board_dir;

/* The name of the board's file. It marks a directory as a playground's. */
#define BOARD_FILE "lokt-playground.board"

/* Maps the board in `dir`, and resets it if no node is claimed. Returns false after a message. */
bool board_open(const char *dir);

/* Claims a node until the returned descriptor is closed. Returns -1 if it is claimed already. */
int board_claim(int id);

/* Returns true if a supervisor or its janitor has claimed the node. */
bool board_claimed(int id);

/* Takes the lock for giving and carrying out orders, and returns a descriptor to close.
 * Returns -1 if the lock is not free within `patience_ms`. */
int board_lock(int patience_ms);

/* Writes the absolute path of a file in the playground's directory, and returns `out`. */
char *board_path(char out[PATH_MAX], const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Returns the state that users see. A node without a supervisor counts as killed. */
enum node_state node_state(int id);

/* Returns the word for a state. */
const char *node_state_name(enum node_state state);

#endif
