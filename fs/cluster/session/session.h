/* Declares the functions that join the cluster, commit batches, send beats, and end the sessions of silent hosts. */
#ifndef FS_CLUSTER_SESSION_SESSION_H
#define FS_CLUSTER_SESSION_SESSION_H

#include "fs/cluster/host/host.h"

/* session.c */

void committer_init(struct cluster *cluster);
void committer_finish(struct cluster *cluster);

/* Give the session up, with all holds. `why` is for the operator, or NULL. After own_end() the host never joins again. */
void own_lose(struct cluster *cluster, const char *why);
void own_end(struct cluster *cluster);

/* Gives the session up if its deadline has passed. */
void own_expire(struct cluster *cluster);

/* Takes in what the machine says about the session, after a batch or a load. */
void own_update(struct cluster *cluster);

/* Advances the phase. */
void own_run(struct cluster *cluster);

/* Returns how many sessions this server has lost. */
uint64_t own_losses(const struct cluster *cluster);

/* join.c */

/* Keep this host from joining until a TTL after its next load, and note the end of a load. */
void join_bar(struct cluster *cluster);
void join_loaded(struct cluster *cluster);

/* Return true while the next join waits until etcd answers a read, and note such an answer. */
bool join_needs_probe(const struct cluster *cluster);
void join_probed(struct cluster *cluster);

/* commit.c */

/* The batch that this host sent last. */
struct commit_progress {
	size_t len; /* its bytes; 0: it has come back on the watch */
	uint64_t sent_ns;
	uint64_t waited_ns; /* between its repeats; 0 once etcd has replied */
};

struct commit_progress commit_progress(const struct cluster *cluster);

/* Puts off the repeat of that batch, since the reply may be queued behind other data. */
void commit_defer(struct cluster *cluster);

/* Sends and repeats batches and beats. Returns false if a beat has found another log, so that the host must load again. */
bool commit_run(struct cluster *cluster);

/* Takes a reply if it is for this folder. Returns true if that was a beat which has read the log's key. */
bool commit_receive(struct cluster *cluster, const struct etcd_reply *reply);

/* Takes in a batch that was just applied, before own_update(). */
void commit_note(struct cluster *cluster, const struct batch *batch);

/* Drops the beat and the read of the others' beats, since the host loads again. */
void commit_pause(struct cluster *cluster);

/* Returns true if this folder waits for a batch on the watch. */
bool commit_expects(const struct cluster *cluster);

/* Returns true if a batch or a beat that was sent before `since_ns` is still on its way. */
bool commit_is_older(const struct cluster *cluster, uint64_t since_ns);

/* Returns true if this host has tried in vain to commit, or to load, for as long as a request would wait. */
bool commit_is_stuck(const struct cluster *cluster);

/* Returns true if a proposal without a request is on its way. */
bool commit_is_silent(const struct cluster *cluster);

/* load_beat.c */

/* Send the beats of a new server that is still loading, and take a reply if it is for one of them. */
void load_beat_run(struct cluster *cluster);
void load_beat_receive(struct cluster *cluster, const struct etcd_reply *reply);

/* beat_scan.c */

/* Returns the last keep-alive that this host has seen from `session`. The result's `version` is 0 if that was a batch, not a
 * beat. */
struct beat session_beat(const struct session *session);

/* beat.c */

/* Returns when this server sent the last beat that has counted, or 0. */
uint64_t beat_counted_ns(const struct cluster *cluster);

#endif
