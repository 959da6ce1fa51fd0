/* etcd's three members, and the network between them and the hosts. */
#ifndef TESTS_CLUSTER_NET_H
#define TESTS_CLUSTER_NET_H

#include "world.h"

struct host;

/* The injected faults of the network and of etcd. Times are simulated time, in nanoseconds. */
extern struct net {
	/* Fault rates, each as N in "one in N", or 0 for none. `late` delays a message, `twice` duplicates a call, and
	 * `never` drops a call or a reply. */
	unsigned late, twice, never;
	unsigned skips;      /* one in this many watch events is lost; 0: none */
	uint64_t lateness;   /* longest delay of a late or duplicated message */
	uint64_t leaderless; /* time until which etcd has no leader, so that calls wait */
	uint64_t slow;       /* delay that is added to every call */
	struct {
		/* Time until which the member is paused; it handles its calls afterwards. */
		uint64_t paused;
		/* Time until which the member reports its status, but commits nothing and sends no watch events. */
		uint64_t deposed;
		/* Time until which the member is a different, empty etcd, and the client has not noticed. */
		uint64_t strange;
		uint64_t down; /* time until which the member refuses connections */
	} members[MEMBERS];
	struct {
		uint64_t cut;     /* time until which the host's calls are lost */
		uint64_t mute;    /* time until which the host's transactions are held back */
		uint64_t slow;    /* time until which the replies to the host are held back */
		uint64_t deaf;    /* time until which the host's watch events are held back */
		unsigned skip;    /* number of the host's next watch events that are lost */
		uint64_t byte_ns; /* transfer time per byte of a large batch on the host's link */
		uint64_t parts;   /* time until which no part of a checkpoint reaches the host */
		/* Only the stories (scripted tests) use the fields below. */
		/* Delay after which a duplicate of each of the host's transactions arrives; 0 for no duplicates. */
		uint64_t echo;
		unsigned calls[16]; /* number of calls that the host has sent, by call kind */
		unsigned large; /* number of large calls that the host has sent over a slow link */
		/* Size in bytes of the largest value that the host has read from the log's key. */
		size_t probed;
	} hosts[HOSTS_MAX];
} net;

/* Sends a host's call. */
void net_call(struct host *host, const struct etcd_call *call);

/* Crashes a host's server. The next server receives no checkpoint and no batch for `time` nanoseconds, so it needs that
 * long to load the state. */
void net_load_slowly(struct host *host, uint64_t time);

/* Ends a host's watch, with an error or in silence. */
void net_unwatch(struct host *host, bool silent);

#endif
