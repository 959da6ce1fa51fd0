/* All that there is to say about why a lock cannot be had. */
#ifndef TOOLS_REASONS_H
#define TOOLS_REASONS_H

#include <stdbool.h>
#include <sys/types.h>

#include "client/mount/caller.h"
#include "client/mount/rights.h"
#include "client/view/view.h"
#include "core/base/spec.h"
#include "lockfile.h"

#define DENIALS 3 /* the last ones that are told */

struct reasons {
	const char *name;
	struct lock_view *status;       /* with the notes that reasons_ask() makes */
	struct cluster_view *cluster;   /* NULL on a single host */
	struct event *denials[DENIALS]; /* events, the last is the latest; NULL in front if fewer */
	struct event *end;              /* the event that ended the last hold; NULL: not known */
	struct caller caller;           /* under the label of its environment */
	enum role role;                 /* the caller's, for this name */
	/* The record that the caller's run would count for, or `no_record`. */
	const struct record *job;
	bool trouble; /* the caller has printed a job's trouble, so "is free" would mislead */
	int64_t node; /* the number of the file in the log; 0: not known */
	off_t reach;  /* how many bytes at the end of the log were read */
	bool created; /* the lines that were read include that file's creation */
	char awaited[NAME_MAX_LEN + 1]; /* a lock that a holder's job waits for, or "" */
	enum past past;                 /* of a file */
	struct lockfile lockfile;       /* of a file; USE_FREE for a name */
};

/* Asks the mount about the target. For a free name that has a job record, it reads only the log's last 128 KiB.
 * Returns 0 or an errno; either way, finish it. */
int reasons_ask(struct reasons *reasons, const struct target *target);
void reasons_finish(struct reasons *reasons);

/* Looks for the denials and the last hold as far back as history_each() reads. */
void reasons_look_back(struct reasons *reasons, const struct target *target);

/* Returns true if a holder, freeze or cooldown comes from a host that is no longer in the cluster. */
bool reasons_host_is_gone(const struct reasons *reasons, const struct origin *by);

/* Warns if the target is a PID file or a mkdir lock in use, which `command` does not take for a lock. Returns true if it
 * is. */
bool reasons_warn_lockfile(const struct target *target, const char *command);

/* Prints them for a person. */
void reasons_print(const struct reasons *reasons);

#endif
