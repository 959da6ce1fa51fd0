/* Changes to run/ and files/ in a cluster. Each function proposes one, and replies when it is committed. The caller has checked
 * the user's rights. */
#ifndef FS_PLAIN_SHARED_H
#define FS_PLAIN_SHARED_H

#include "fs/log/replicated/batch.h"
#include "plain.h"

/* Proposes a change of this kind. `target` is that of a new symbolic link, or NULL. */
void shared_change(struct daemon *daemon, fuse_req_t req, enum record_kind kind,
	const struct change *change, const char *target);

/* Proposes the change of attributes that SETATTR asks for with `attr` and `to_set`. */
void shared_setattr(struct daemon *daemon, fuse_req_t req, const struct change *change,
	const struct stat *attr, int to_set);

/* Creates a file and opens it with `flags` of open(2). Without O_EXCL it opens the one that another host has just created. */
void shared_create(struct daemon *daemon, fuse_req_t req, const struct change *change, int flags);

/* Opens a file that has to be truncated, or kept from being removed. */
void shared_open(struct daemon *daemon, fuse_req_t req, uint64_t inode, int flags);

/* Writes to a file or truncates it, through `handle` if that is not NULL. */
void shared_edit(struct daemon *daemon, fuse_req_t req, uint64_t inode, const struct handle *handle,
	struct proposal *edit);

#endif
