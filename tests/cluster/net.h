/* etcd's three members, and the network between them and the hosts. */
#ifndef TESTS_CLUSTER_NET_H
#define TESTS_CLUSTER_NET_H

#include "world.h"

struct host;

/* The faults. A time is the one until which a fault lasts. */
extern struct net {
	unsigned late, twice, never; /* one in so many calls or replies */
	unsigned skips;              /* one in so many events of a watch is lost */
	uint64_t lateness;           /* at most */
	uint64_t leaderless;         /* calls wait for the election */
	uint64_t slow;               /* each call takes so much longer */
	struct {
		uint64_t paused;  /* it continues with its calls afterwards */
		uint64_t deposed; /* it tells its status, but commits and learns nothing */
		uint64_t strange; /* it is another etcd, and the client does not know yet */
		uint64_t down;    /* it refuses connections */
	} members[MEMBERS];
	struct {
		uint64_t cut;     /* its calls are lost */
		uint64_t mute;    /* its transactions wait */
		uint64_t slow;    /* the replies to its calls wait */
		uint64_t deaf;    /* the events of its watch wait */
		unsigned skip;    /* so many of them are lost */
		uint64_t byte_ns; /* for each byte of a large batch on its link */
		uint64_t parts;   /* the parts of checkpoints do not reach it */
		/* For the stories. */
		uint64_t echo;      /* a copy of each transaction arrives so much later */
		unsigned calls[16]; /* that it has sent, by kind */
		unsigned large;     /* those that took time on a slow link */
		size_t probed;      /* bytes of the largest value that a probe has fetched */
	} hosts[HOSTS_MAX];
} net;

/* Sends a host's call. */
void net_call(struct host *host, const struct etcd_call *call);

/* Crashes a host's server. The next one gets neither a checkpoint nor a batch for `time`, so its load takes as long. */
void net_load_slowly(struct host *host, uint64_t time);

/* Ends a host's watch, with an error or in silence. */
void net_unwatch(struct host *host, bool silent);

#endif
