/* Simulates etcd's three members, and the network between them and the hosts. */
#ifndef TESTS_CLUSTER_NET_H
#define TESTS_CLUSTER_NET_H

#include "world.h"

struct host;

/* The injected faults of the network and of etcd. Times are simulated time, in nanoseconds. */
extern struct net {
	/* How often the network delays a message (`late`), duplicates a call (`twice`), or drops a call or a reply
	 * (`never`). A value of N means once in N times, and 0 means never. */
	unsigned late, twice, never;
	/* The network drops one in this many of etcd's watch events; 0 drops none. */
	unsigned skips;
	uint64_t lateness;   /* longest delay of a late or duplicated message */
	uint64_t leaderless; /* time until which etcd has no leader, so that calls wait */
	uint64_t slow;       /* delay that is added to every call */
	struct {
		/* Time until which this etcd member is paused. It handles the waiting calls afterwards. */
		uint64_t paused;
		/* Time until which this etcd member answers only status calls. It commits nothing and sends no watch
		 * events. */
		uint64_t deposed;
		/* Time until which an unrelated, empty etcd answers in place of this member, unnoticed by the hosts' etcd
		 * client. */
		uint64_t strange;
		uint64_t down; /* time until which this etcd member refuses connections */
	} members[MEMBERS];
	struct {
		uint64_t cut;  /* time until which the host's calls to etcd are lost */
		uint64_t mute; /* time until which the host's transactions are held back */
		uint64_t slow; /* time until which etcd's replies to the host are held back */
		uint64_t deaf; /* time until which etcd's watch events for the host are held back */
		/* How many of etcd's next watch events for the host will be dropped. */
		unsigned skip;
		/* Nanoseconds that each byte of a large message takes between the host and etcd. */
		uint64_t byte_ns;
		/* Time until which etcd's replies with checkpoint data do not reach the host. */
		uint64_t parts;
		/* Only the stories (scripted tests) use the fields below. */
		/* Delay after which a duplicate of each of the host's transactions arrives; 0 for no duplicates. */
		uint64_t echo;
		/* Number of calls that the host has sent to etcd, by call kind. */
		unsigned calls[16];
		/* Number of calls of over 16 KiB that the host has sent to etcd while `byte_ns` was set. */
		unsigned large;
		/* Size in bytes of the largest value that a probe of the host has read from LOG_KEY in etcd. */
		size_t probed;
	} hosts[HOSTS_MAX];
} net;

/* Sends a call from `host` to etcd over the simulated network. */
void net_call(struct host *host, const struct etcd_call *call);

/* Crashes a host's server. The next server receives no checkpoint and no batch for `time` nanoseconds, so it needs that
 * long to load the state. */
void net_load_slowly(struct host *host, uint64_t time);

/* Ends the etcd watch through which `host` receives batches. The host gets an error, unless `silent` is true. */
void net_unwatch(struct host *host, bool silent);

#endif
