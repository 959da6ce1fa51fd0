/* Carries out every request that changes run/ or files/. It passes the request to the code that stores the file
 * (fs/engine/files.h), and replies when the change is done. The caller has checked the user's rights. */
#ifndef FS_PLAIN_REQUEST_H
#define FS_PLAIN_REQUEST_H

#include "fs/engine/removed.h"
#include "fs/files/common/request.h"
#include "plain.h"

enum reply { REPLY_DONE, REPLY_ENTRY, REPLY_ATTR, REPLY_WRITE, REPLY_OPEN, REPLY_CREATE };

/* A request, with what its reply needs. The caller fills in the members from `reply` on. */
struct plain_request {
	struct request request;
	struct file_request file;
	const struct file_backend *files;
	uint64_t inode; /* of its file, or of the folder of `name` */
	uint32_t mode;  /* of its file before a write */
	size_t size;    /* of a write */
	char name[NODE_NAME_MAX + 1];

	bool edits; /* it writes or truncates */
	enum reply reply;
	uint64_t unique;  /* of an open */
	int flags;        /* of an open */
	struct stat attr; /* of SETATTR, as `to_set` */
	int to_set;
	uint64_t loser; /* the file that loses a name; 0: there is none */
	bool in_run;    /* that name is in run/ */
};

/* Returns the backend of a file. */
const struct file_backend *plain_files(const struct daemon *daemon, const struct node *node);

/* Asks for a change of names or attributes. `proposal` has the kind of record, and the target of a new symbolic link or the
 * attributes that are set. Without O_EXCL, REPLY_CREATE opens the file that another host has just created. */
void plain_change(struct daemon *daemon, fuse_req_t req, struct plain_request *request,
	const struct change *change, struct proposal *proposal);

/* Asks to write to a file, to truncate it or to keep it from being removed; through `handle` if that is not NULL. */
void plain_edit(struct daemon *daemon, fuse_req_t req, struct plain_request *request,
	const struct node *node, const struct handle *handle, struct proposal *edit);

#endif
