/* Gives the kernel the sizes of the files whose text is generated when they are opened: status, metrics, leases and
 * freezes.
 *
 * For sendfile(2), splice(2) and mmap(2) the kernel reads through its page cache, and stops at the inode's size as it
 * knows it. So every look-up of such a file returns a new inode, and the open gives the kernel the size of the text. An
 * inode that is opened again, through /proc/PID/fd, has several texts. The page cache gets the first text. Reads of the
 * other texts through the cache fail with EINVAL, and programs then fall back to read(2). */
#ifndef FS_SIZES_H
#define FS_SIZES_H

#include <stdbool.h>
#include <stdint.h>

#include "fs/system/fuse/fuse.h"

struct daemon;
struct handle;

/* Registers the open of a generated file whose text has `len` bytes. If the inode has no other open, tells the kernel
 * that size. Call it before the reply to the open, because later the kernel could block the server until a pending read
 * ends. */
void size_opened(struct daemon *daemon, const struct handle *handle, uint64_t len);

/* Registers a generated file that was already open before the server restarted. `len` is the length of its text, which
 * the new server generates again. */
void size_revived(struct daemon *daemon, const struct handle *handle, uint64_t len);

void size_closed(struct daemon *daemon, const struct handle *handle);

/* Returns true if this read of a generated file may be served. read(2) always may. A read that fills the page cache may
 * only if it uses the open whose size the kernel was given. */
bool size_allows(
	const struct daemon *daemon, const struct handle *handle, const struct fuse_file_info *fi);

#endif
