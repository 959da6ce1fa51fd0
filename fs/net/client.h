/* Declares the client that sends the calls of etcd.h to a real etcd over gRPC. The client runs in the caller's event
 * loop and never blocks. Every call has a deadline. */
#ifndef FS_CLIENT_H
#define FS_CLIENT_H

#include "client_options.h"
#include "core/base/text.h"
#include "etcd.h"

#define CLIENT_WHY 320 /* the size of a buffer for an error message */

struct client;

/* The callback that gets each reply from etcd. It may call client_call(). */
typedef void client_receiver(void *context, const struct etcd_reply *reply);

/* Creates an etcd client. Checks the addresses and reads the certificate and password files, but does not connect yet.
 * On failure it writes the reason into `why`, and returns NULL. */
struct client *client_create(const struct client_options *options, client_receiver *receiver,
	void *context, char why[CLIENT_WHY]);
void client_destroy(struct client *client);

/* Tells a new client that this host has used an etcd cluster before. `id` is that cluster's id as client_elected() last
 * returned it, or 0. */
void client_recall(struct client *client, uint64_t id);

/* Returns the etcd cluster id that a majority of the configured servers last agreed on, or 0 if they never have. */
uint64_t client_elected(const struct client *client);

/* Sends a call to an etcd server, at once if the connection is ready. The reply or error comes from a later
 * client_run(). */
void client_call(struct client *client, const struct etcd_call *call);

/* Returns one descriptor that is readable whenever client_run() has work, including its timers. */
int client_fd(const struct client *client);

/* Does the client's pending network I/O without blocking, and passes replies to the client's receiver. */
void client_run(struct client *client);

/* A summary of the health of the etcd servers. */
struct client_health {
	unsigned members;
	unsigned healthy; /* how many servers answer without an error, and have a leader */
	unsigned
		unreachable; /* how many servers cannot be connected to; a slow handshake does not count */
	unsigned alarmed; /* how many servers report the alarm NOSPACE or CORRUPT */
	/* The earliest expiry of a server's or this host's certificate, in ms since 1970; 0 if none is known. */
	int64_t expires_ms;
};

/* Returns a summary of the etcd servers' health. client_view() has the details. */
struct client_health client_health(const struct client *client);

/* Writes what is known of each etcd server into the object "cluster" of status.json, as "members". Adds
 * "compaction_denied" if etcd has refused to compact. */
void client_view(const struct client *client, struct text *text);

#endif
