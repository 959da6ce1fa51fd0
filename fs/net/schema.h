/* The messages of etcd's API, versions 3.4 to 3.6. */
#ifndef FS_SCHEMA_H
#define FS_SCHEMA_H

#include "etcd.h"
#include "core/base/protobuf.h"

/* A member's report on itself. */
struct etcd_status {
	uint64_t id, cluster_id, leader, term, raft_index, db_bytes, used_bytes;
	char version[32];
	bool no_space, corrupt; /* alarms */
	bool learner;           /* it has no vote, and serves no client */
};

/* schema_call() appends the protobuf request for `call` to `out`, and schema_login() the request for a login. Each
 * returns the path of its gRPC method. */
const char *schema_call(struct text *out, const struct etcd_call *call);
const char *schema_login(struct text *out, const char *user, const char *password);

/* schema_cluster() returns the id of the etcd cluster that sent a response, and schema_member() the id of the member.
 * Each returns 0 if the response has no such id. */
uint64_t schema_cluster(struct pb message);
uint64_t schema_member(struct pb message);

/* Reads a response into `reply`. The events of a watch are left to schema_event(). */
void schema_reply(struct pb message, enum etcd_kind kind, struct etcd_reply *reply);

/* Reads the keys in the response to ETCD_LIST or ETCD_KEYS, and returns their number. */
size_t schema_items(struct pb message, struct etcd_item items[ETCD_PAGE]);

/* Takes the next event off a watch's response. Returns false if none is left. */
bool schema_event(struct pb *message, struct etcd_reply *reply);

/* Returns true if this response ends its watch, and writes why into `reason`. Stores etcd's oldest revision in `*oldest`
 * if a compaction ended the watch, and otherwise 0. */
bool schema_cancelled(struct pb message, char *reason, size_t room, int64_t *oldest);

/* Reads the response to ETCD_STATUS. */
struct etcd_status schema_status(struct pb message);

/* Returns the token in the response to a login. */
struct pb schema_token(struct pb message);

/* Returns INDEX, a position in etcd's log, from one of etcd's "simple" authentication tokens, which are LETTERS.INDEX.
 * Returns 0 for another kind of token, such as a JWT. */
uint64_t schema_token_index(const char *token);

#endif
