/* The daemon's records of jobs, in jobs.json and jobs/NAME. A job is the runs of one name by one user. */
#ifndef TOOLS_RECORDS_H
#define TOOLS_RECORDS_H

#include <stdbool.h>
#include <stdint.h>

#include <cjson/cJSON.h>

struct mount;

#define RECORDS_TEXT 1024 /* room for records_lack() */
#define RECORDS_ANY_USER (-1)

/* Returns jobs.json, or with a name jobs/NAME. The caller deletes it. Returns NULL with errno set: ENOENT if the daemon is
 * too old, or if the name has no record. Only in that last case does a cluster's host wait for etcd. */
cJSON *records_read(const struct mount *mount, const char *name);

/* Returns false if the daemon is of a release that keeps no records. */
bool records_are_offered(const struct mount *mount);

/* Returns true if the mount keeps job records, judged by the rules version in its status. A cluster keeps none while one of
 * its hosts runs an old loktfs. */
bool records_are_kept(const cJSON *status);

/* Returns true if the mount cannot provide job records, and then writes why and what to do. `records` is jobs.json, or NULL
 * for an old daemon. `cluster` is the status's object "cluster", or NULL. */
bool records_lack(char out[RECORDS_TEXT], const struct mount *mount, const cJSON *records,
	const cJSON *cluster);

/* Returns true if the daemon or a host is too old for acknowledgements and for changes to a single user's record. It then
 * writes why, and what to do. It asks the mount, and returns false if the mount does not answer. */
bool records_lack_acks(char out[RECORDS_TEXT], const struct mount *mount);

/* Returns the record of `name` in which a watch for the user `uid` would be: the record of a declared watch if there is
 * one, or else that user's own record, or NULL. */
const cJSON *records_find(const cJSON *records, const char *name, int64_t uid);

/* Returns the number of records in jobs.json that have a watch. `records` may be NULL. */
int records_count_watches(const cJSON *records);

/* Returns a member that is a time, in milliseconds since 1970, or 0 if it is null or missing. */
int64_t record_time_ms(const cJSON *object, const char *key);

/* Removes the caller's job record of `name`, or for an admin the records of all users. A `uid` other than RECORDS_ANY_USER
 * selects only that user's record. Returns 0 or an errno: ENOENT if the name has no record, EPERM if only other users have
 * one. */
int records_forget(const struct mount *mount, const char *name, int64_t uid);

/* Acknowledges that the job `name` is in trouble. `uid` selects one user's record, or with RECORDS_ANY_USER all that the
 * caller may acknowledge. Returns 0 or an errno: ENOENT if the name has no record, EPERM if the caller lacks the right. */
int records_ack(const struct mount *mount, const char *name, int64_t uid);

#endif
