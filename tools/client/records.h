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

/* Returns true if a status shows rules that have records. They do not while a host of the cluster is old. */
bool records_are_kept(const cJSON *status);

/* Writes why the mount knows no jobs, and what to do. `records` is jobs.json, or NULL for an old daemon. `cluster` is the
 * object of the status, or NULL. Returns false if the mount knows them. */
bool records_lack(char out[RECORDS_TEXT], const struct mount *mount, const cJSON *records,
	const cJSON *cluster);

/* Does the same for acknowledgements, and for changes to one user's record. It asks the mount, and returns false if that
 * does not answer. */
bool records_lack_acks(char out[RECORDS_TEXT], const struct mount *mount);

/* Returns the record that has the watch of one job, if there is one: that of a declared watch, or else the user's own, or NULL. */
const cJSON *records_find(const cJSON *records, const char *name, int64_t uid);

/* Returns the number of records in jobs.json that have a watch. `records` may be NULL. */
int records_count_watches(const cJSON *records);

/* Returns a member that is a time, in milliseconds since 1970, or 0 if it is null or missing. */
int64_t record_time_ms(const cJSON *object, const char *key);

/* Removes the caller's record of a name, or for an admin all. Returns 0 or an errno: ENOENT if the name has none, EPERM if
 * only other users have one. Any `uid` but RECORDS_ANY_USER limits it to that user's record. */
int records_forget(const struct mount *mount, const char *name, int64_t uid);

/* Acknowledges the trouble of the same records, and returns in the same way. */
int records_ack(const struct mount *mount, const char *name, int64_t uid);

#endif
