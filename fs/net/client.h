/* Declares the client that sends the calls of etcd.h to a real etcd over gRPC. The client runs in the caller's event
 * loop and never blocks. Every call has a deadline. */
#ifndef FS_CLIENT_H
#define FS_CLIENT_H

#include "core/base/text.h"
#include "etcd.h"

#define CLIENT_MEMBERS 9 /* at most */
#define CLIENT_WHY 320   /* bytes of an error message */

/* The mount options of the same names. The texts must outlive the client. NULL: not given. */
struct client_options {
	char *etcd[CLIENT_MEMBERS]; /* https://HOST:PORT or http://HOST:PORT */
	unsigned members;
	char *ca, *cert, *key; /* files */
	char *user, *password_file;
};

struct client;

/* Gets a reply. It may call client_call(). */
typedef void client_receiver(void *context, const struct etcd_reply *reply);

/* Checks the addresses and reads the files, but does not connect yet. Returns NULL after writing `why`. */
struct client *client_create(const struct client_options *options, client_receiver *receiver,
	void *context, char why[CLIENT_WHY]);
void client_destroy(struct client *client);

/* Tells a new client that this host has used an etcd before. `id` is the last result of client_elected(). */
void client_recall(struct client *client, uint64_t id);

/* Returns the id of the etcd cluster that has last had a majority of the members, or 0. */
uint64_t client_elected(const struct client *client);

/* Sends a call at once if its member is connected. Replies and errors come from a later client_run(). */
void client_call(struct client *client, const struct etcd_call *call);

/* Returns one descriptor that is readable whenever client_run() has work, including its timers. */
int client_fd(const struct client *client);

/* Reads, writes and passes replies on, as far as that does not block. */
void client_run(struct client *client);

/* The members of etcd in numbers. */
struct client_health {
	unsigned members;
	unsigned healthy;   /* they answer without an error, and have a leader */
	unsigned alarmed;   /* they report NOSPACE or CORRUPT */
	int64_t expires_ms; /* since 1970: the first end of a certificate, also of the own; 0: none */
};

/* Counts what client_view() shows. */
struct client_health client_health(const struct client *client);

/* Writes "members" and "compaction_denied" of status.json's "cluster": what is known of etcd and of each member. */
void client_view(const struct client *client, struct text *text);

#endif
