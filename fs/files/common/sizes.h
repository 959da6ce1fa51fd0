/* The sizes of the files whose text is generated when they are opened: status, metrics, leases and freezes.
 *
 * For sendfile(2), splice(2) and mmap(2) the kernel reads through its page cache, and stops at the inode's size as it
 * knows it. So every look-up of such a file returns a new inode, and the open gives the kernel the size of the text. An
 * inode that is opened again, through /proc/PID/fd, has several texts. The page cache gets the first text. Reads of the
 * other texts through the cache fail with EINVAL, and programs then fall back to read(2). */
#ifndef FS_SIZES_H
#define FS_SIZES_H

#include <stdbool.h>
#include <stdint.h>

#include "fs/system/fuse.h"

struct daemon;
struct handle;

/* Counts an open file with a text of `len` bytes, and tells the kernel its size if it is the only one of its inode.
 * Call it before the reply to the open: no read can be under way then, which the kernel would wait for. */
void size_opened(struct daemon *daemon, const struct handle *handle, uint64_t len);

/* Counts a file that was open before the restart. Its text was made anew, or will be. */
void size_revived(struct daemon *daemon, const struct handle *handle, uint64_t len);

void size_closed(struct daemon *daemon, const struct handle *handle);

/* Returns false if the kernel reads for its cache and must not have this text. */
bool size_allows(
	const struct daemon *daemon, const struct handle *handle, const struct fuse_file_info *fi);

#endif
