/* Keeps the engine's list of the files in run/ and files/ consistent with their contents, which are stored next to the
 * log. The two must agree after a restart, and stay together when the log moves to another directory. */
#ifndef FS_FILES_H
#define FS_FILES_H

#include <stdint.h>

#include "core/rules/write.h"
#include "fs/carry/carry.h"
#include "fs/cluster/machine/proposal.h"
#include "host.h"

/* A request of the kernel that changes a file. */
struct file_request {
	/* Sends the reply. `error` is an errno; if it is 0, the engine's answer in `err` decides. */
	void (*done)(struct file_request *request, int error);
	enum err err;    /* the engine's answer */
	uint64_t number; /* the node::number of the changed or created file */
	uint64_t unique; /* the FUSE id of the request */
	bool resent;     /* true if the previous server may have carried out this request */
	/* Where writes that are not logged yet are noted for the next server. */
	struct carry *carry;
};

/* The operations that read and change the contents of files. A single host, a cluster and removed files each have their
 * own. */
struct file_backend {
	/* True if each change waits for a commit in etcd. Its request is then completed after edit() has returned, by
	 * the answer to proposal::event. */
	bool waits;
	/* True if the engine may lack an open file after a restart of the server. In a cluster the engine may not have
	 * loaded that file yet, or may have deleted it meanwhile. */
	bool lags;
	/* Reads the contents of a file, or the target of a link into PATH_MAX bytes. Returns the number of bytes, or -1. */
	ssize_t (*read)(struct host *host, const struct node *node, char *data, size_t len,
		uint64_t offset);
	/* Carries out the EVENT_CHANGE or EVENT_WRITE in `proposal`. Calls file_request::done before it returns, unless
	 * `waits` is set. */
	void (*edit)(struct host *host, struct proposal *proposal, struct file_request *request);

	/* `sync` and `drop` are NULL in a cluster, whose log has the contents too, and for removed files. */

	/* Syncs the contents of `node`, unless that is NULL, and then the log, which has the names of all files.
	 * Returns 0 or an errno. */
	int (*sync)(struct host *host, const struct node *node);
	/* Deletes the file `number` if it has no name left and is not open. Its contents are removed some seconds after
	 * the kernel has forgotten the file. `run` skips that delay, for a file that no reboot would restore, as in
	 * run/. */
	void (*drop)(struct host *host, uint64_t number, bool run);
};

/* The file operations of a single host, which keeps the contents on its disk. Those of a cluster are in uplink.c. */
extern const struct file_backend files_local;

/* Returns the file operations of this host's backend. */
static inline const struct file_backend *host_files(const struct host *host)
{
	return host->backend->files;
}

/* Returns the offset at which the write or truncation `edit` begins, and the file's size afterwards. */
static inline struct span edit_span(const struct node *node, const struct proposal *edit)
{
	return write_span(node, edit->edit == EDIT_APPEND, edit->edit == EDIT_TRUNCATE,
		edit->offset, edit->data.len);
}

/* Updates the engine's files from their contents on the disk, and warns if contents are missing or truncated. If
 * `unseen` is true, it also looks for writes that reached the disk but neither the log nor the carry. */
void files_compare(struct host *host, bool unseen);

/* Removes stored contents that belong to no file, and completes a contents_move(). If the log is damaged, it
 * quarantines such contents instead, with a warning. Call it before files_compare(). */
void files_clean(struct host *host);

/* Removes the contents of deleted files, after a sync of the log. */
void files_sweep(struct host *host);

/* Records in the carry that a file's contents have changes which are not logged yet, so that the next server knows.
 * `unique` is the FUSE id of the request that made them, or 0. */
void files_note(struct host *host, struct carry *carry, const struct node *node, uint64_t unique);

#endif
