/* Declares the error codes and messages that say why a call or a connection to etcd failed. */
#ifndef FS_FAILURE_H
#define FS_FAILURE_H

#include "client.h"

struct failure {
	enum etcd_result result; /* the kind of error; ETCD_OK if nothing has failed */
	char why[CLIENT_WHY];    /* a one-line message of the form `why; what to do` */
};

extern const struct failure failure_full;       /* etcd has reached its quota */
extern const struct failure failure_leaderless; /* the member has no leader */
extern const struct failure failure_late;       /* a call got no answer in time */

/* Fills in `failure`. Always returns false. */
bool failure_set(struct failure *failure, enum etcd_result result, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Fills in `failure` for a system call or an allocation that failed on this host with the errno `error`. Always returns
 * false. */
bool failure_local(struct failure *failure, int error);

/* Fills in `failure` from the error `message` with which etcd has answered a call of this `kind`. */
void failure_from_etcd(struct failure *failure, enum etcd_kind kind, const char *message);

#endif
