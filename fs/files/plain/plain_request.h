/* Carries out every request that changes run/ or files/. It passes the request to the code that stores the file
 * (fs/engine/files.h), and replies when the change is done. The caller has checked the user's rights. */
#ifndef FS_PLAIN_REQUEST_H
#define FS_PLAIN_REQUEST_H

#include "fs/engine/removed.h"
#include "fs/files/common/request.h"
#include "plain.h"

enum reply { REPLY_DONE, REPLY_ENTRY, REPLY_ATTR, REPLY_WRITE, REPLY_OPEN, REPLY_CREATE };

/* A request that changes run/ or files/, with what its reply needs. The caller fills in the members from `reply` on. */
struct plain_request {
	struct request request;
	struct file_request file;
	const struct file_backend *files;
	uint64_t inode; /* the inode of the changed file, or of the folder that has `name` */
	uint32_t mode;  /* the file's mode before the change */
	size_t size;    /* the length of a write, in bytes */
	char name[NODE_NAME_MAX + 1];

	bool edits; /* true if the request writes or truncates */
	enum reply reply;
	uint64_t unique;  /* for an open: its FUSE id */
	int flags;        /* for an open: the flags of open(2) */
	struct stat attr; /* for SETATTR: the new attributes; `to_set` selects which apply */
	int to_set;
	uint64_t loser; /* the number of the file that is unlinked or replaced; 0 if none */
	bool in_run;    /* true if the name that `loser` loses is in run/ */
};

/* Returns the operations that read and change this file: those for removed files, or else the host's. */
const struct file_backend *plain_files(const struct daemon *daemon, const struct node *node);

/* Carries out a change of names or attributes, and replies now or after the commit. `proposal` has the kind of log
 * record, and a new symbolic link's target or the attributes to set. If another host has just created the file, a
 * create without O_EXCL opens that file. */
void plain_change(struct daemon *daemon, fuse_req_t req, struct plain_request *request,
	const struct change *change, struct proposal *proposal);

/* Writes to a file, truncates it, or tells the cluster that it is open, as `edit` says. Replies now or after the
 * commit. `handle` is the open file that the request uses, or NULL. */
void plain_edit(struct daemon *daemon, fuse_req_t req, struct plain_request *request,
	const struct node *node, const struct handle *handle, struct proposal *edit);

#endif
