/* Keeps the engine's list of the files in run/ and files/ consistent with their contents, which are stored next to the
 * log. The two must agree after a restart, and stay together when the log moves to another directory. */
#ifndef FS_FILES_H
#define FS_FILES_H

#include <stdint.h>

#include "core/rules/write.h"
#include "fs/carry/carry.h"
#include "host.h"

/* A request of the kernel that changes a file. */
struct file_request {
	/* Replies with `error` if that is an errno, else according to `err`. */
	void (*done)(struct file_request *request, int error);
	enum err err;        /* the engine's answer */
	uint64_t number;     /* of the file that was changed or created */
	uint64_t unique;     /* the kernel's number for the request */
	bool resent;         /* the previous server may have done it */
	struct carry *carry; /* keeps writes that are not logged yet for the next server */
};

/* Where the contents of files are stored, and how a change gets there. */
struct file_backend {
	/* A change waits for a commit. The answer to proposal::event completes its request, after `edit` has returned. */
	bool waits;
	/* The engine of a new server may be older or newer than the files that are open. */
	bool lags;
	/* Reads the contents of a file, or the target of a link into PATH_MAX bytes. Returns the number of bytes, or -1. */
	ssize_t (*read)(struct host *host, const struct node *node, char *data, size_t len,
		uint64_t offset);
	/* Makes an EVENT_CHANGE or EVENT_WRITE. Calls file_request::done at once, unless the backend `waits`. */
	void (*edit)(struct host *host, struct proposal *proposal, struct file_request *request);

	/* The rest is NULL if the log has the contents too. */

	/* Makes a file and all names survive a power failure. `node` may be NULL. Returns 0 or an errno. */
	int (*sync)(struct host *host, const struct node *node);
	/* Ends a file if it has no name and is not open. Its contents go once the kernel has forgotten it. `run`: without a
	 * further delay, because a reboot never restores it. */
	void (*drop)(struct host *host, uint64_t number, bool run);
};

/* A single host has the contents on its disk. uplink.c has the backend of a cluster. */
extern const struct file_backend files_local;

/* Returns the one that this host uses. */
static inline const struct file_backend *host_files(const struct host *host)
{
	return host->backend->files;
}

/* Returns write_span() for an EVENT_WRITE. */
static inline struct span edit_span(const struct node *node, const struct proposal *edit)
{
	return write_span(node, edit->edit == EDIT_APPEND, edit->edit == EDIT_TRUNCATE,
		edit->offset, edit->data.len);
}

/* Brings the engine in line with the contents on the disk, and warns if some are missing or truncated. `unseen`: the disk
 * may have writes that no server noted for the next one. */
void files_compare(struct host *host, bool unseen);

/* Removes contents that belong to no file, and gives copies their final names. Call it before files_compare(). If the log
 * is damaged, it quarantines the contents instead, with a warning. */
void files_clean(struct host *host);

/* Removes the contents of deleted files, after a sync of the log. */
void files_sweep(struct host *host);

/* Notes changes of a file's contents that are not logged yet, for the next server. `unique` is the request that made
 * them; 0: there is none. */
void files_note(struct host *host, struct carry *carry, const struct node *node, uint64_t unique);

/* Returns a number above those of all files on both hosts. */
uint64_t files_above(const struct host *host, const struct host *other);

/* Adds the files of another host whose names are free here, with `raise` added to their numbers. Counts the names that
 * were added and those that were left out. Returns OK or ERR_NO_MEMORY. */
struct files_joined {
	unsigned taken, left;
};
int files_join(struct host *host, struct host *other, uint64_t raise, struct files_joined *joined);

#endif
