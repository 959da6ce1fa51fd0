/* recent.txt: the newest events of the log in words, as a file that grows with each fstat(2). */
#ifndef FS_RECENT_FILE_H
#define FS_RECENT_FILE_H

#include "fs/files/common/handle.h"

/* Replies to the request `unique`, which opens the inode `number`. */
void recent_open(struct daemon *daemon, fuse_req_t req, uint64_t number, uint64_t unique);

/* Goes on with a reader of the previous server. */
void recent_revive(struct daemon *daemon, struct carry_file *kept);

/* Appends the new events for each reader of the inode `number`, which must exist, and replies to its GETATTR. */
void recent_follow(struct daemon *daemon, fuse_req_t req, uint64_t number);

#endif
