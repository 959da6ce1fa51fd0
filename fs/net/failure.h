/* Declares the error codes and messages that say why a call or a connection to etcd failed. */
#ifndef FS_FAILURE_H
#define FS_FAILURE_H

#include "client.h"

struct failure {
	enum etcd_result result; /* ETCD_OK: nothing failed */
	char why[CLIENT_WHY];    /* `why; what to do`, in one line */
};

extern const struct failure failure_full;       /* etcd has reached its quota */
extern const struct failure failure_leaderless; /* the member has no leader */
extern const struct failure failure_late;       /* a call got no answer in time */

/* Fills in `failure`. Always returns false. */
bool failure_set(struct failure *failure, enum etcd_result result, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* The same for a failed system call or allocation on this host. */
bool failure_local(struct failure *failure, int error);

/* Translates etcd's error message for a call. */
void failure_from_etcd(struct failure *failure, enum etcd_kind kind, const char *message);

#endif
