/* A node's security figures. They are in the shared file of nodes/board.h, so each node can show the figures of all
 * nodes. */
#ifndef PLAYGROUND_SECURITY_REPORT_H
#define PLAYGROUND_SECURITY_REPORT_H

#include <stdint.h>

/* The checks that can refuse a request, in their order. */
enum guard {
	GUARD_FIREWALL,
	GUARD_CONNECTIONS,
	GUARD_RATE,
	GUARD_LOGIN,
	GUARD_ROLE,
	GUARD_CIRCUIT,
	GUARDS
};

/* How many blocked addresses a node remembers. */
enum { BLOCKED_KEPT = 16 };

/* Only the node's web server writes this. */
struct security_report {
	_Atomic uint64_t allowed, refused[GUARDS];
	_Atomic int connections;
	_Atomic unsigned blocked_count;
	_Atomic uint32_t blocked[BLOCKED_KEPT]; /* a ring of addresses; 0 is none */
	_Atomic int64_t probe_ms;               /* since when the probe waits for the mount, or 0 */
	_Atomic int64_t trial_ms;               /* the circuit is half-open until then */
};

#endif
