/* Defines the counters of the requests that a node's web server has allowed and refused. They are kept in shared memory
 * (nodes/board.h), so each node can show the counters of all nodes. */
#ifndef PLAYGROUND_SECURITY_REPORT_H
#define PLAYGROUND_SECURITY_REPORT_H

#include <stdint.h>

/* The checks that can refuse an HTTP request, in the order in which they run. */
enum guard {
	GUARD_FIREWALL,
	GUARD_CONNECTIONS,
	GUARD_RATE,
	GUARD_LOGIN,
	GUARD_ROLE,
	GUARD_CIRCUIT,
	GUARDS
};

/* How many IP addresses a node remembers as recently refused by an IP rule or a limit. */
enum { BLOCKED_KEPT = 16 };

/* One node's security counters and the state of its circuit breaker. Only that node's web server writes them. */
struct security_report {
	_Atomic uint64_t allowed, refused[GUARDS];
	_Atomic int connections;
	_Atomic unsigned blocked_count;
	/* A ring of the IP addresses that an IP rule or a limit has recently refused. Unused entries are 0. */
	_Atomic uint32_t blocked[BLOCKED_KEPT];
	/* When the statfs(2) call that tests the mount for a hang began, or 0 if none is in progress. */
	_Atomic int64_t probe_ms;
	/* After the mount has recovered from a hang, only one request at a time is admitted until this time. */
	_Atomic int64_t trial_ms;
};

#endif
