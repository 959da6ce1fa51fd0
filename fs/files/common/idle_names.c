/* See idle_names.h. */
#include "idle_names.h"

#include <errno.h>
#include <linux/fuse.h>
#include <malloc.h>
#include <sys/uio.h>

#include "daemon.h"
#include "fs/system/clock.h"
#include "fs/system/fuse/fuse.h"

#define NOTIFY_PRUNE 9 /* FUSE_NOTIFY_PRUNE of Linux 6.18 */
#define VISITS 64      /* inodes that each call of idle_names_free() checks */
#define VISITS_EACH 4  /* and how many more it checks for each request */

/* Marks the inodes of open files, of unanswered requests and of interrupted waiters as used. */
static void users_mark(const struct daemon *daemon)
{
	const struct carry *carry = &daemon->carry;
	struct fuse_in_header header;

	for (uint64_t i = 1; i < carry->head->n_files; i++)
		if (carry->entries[i].file.kind != CARRY_NONE)
			inode_find(&daemon->inodes, carry->entries[i].file.inode);
	for (uint32_t copy = 0; (copy = spool_next(&carry->spool, copy));)
		if (spool_read(&carry->spool, copy, &header, sizeof(header)) >= sizeof(header))
			inode_find(&daemon->inodes, header.nodeid);
	const uint64_t now_ns = clock_mono();

	for (uint32_t i = 0; carry->head->paused_until_ns > now_ns && i < CARRY_PAUSES; i++)
		if (carry->head->paused[i / CARRY_PAUSES_NEAR] &&
			carry->pauses[i].until_ns > now_ns)
			inode_find(&daemon->inodes, carry->pauses[i].inode);
}

/* Asks the kernel to drop the name of an inode unless something refers to it. Returns false if the kernel does not
 * support FUSE_NOTIFY_PRUNE. */
static bool kernel_prune(const struct daemon *daemon, uint64_t number)
{
	struct {
		struct fuse_out_header header;
		uint32_t count, padding;
		uint64_t spare, number;
	} message = {.header = {.len = sizeof(message), .error = NOTIFY_PRUNE},
		.count = 1,
		.number = number};
	const struct iovec part = {&message, sizeof(message)};

	return writev(fuse_session_fd(daemon->session), &part, 1) >= 0 || errno != EINVAL;
}

/* Returns true if an unused inode can be freed. A new kernel is asked to drop it, and an invalidation that fails
 * with ENOENT confirms that it has. The negative offset invalidates only attributes, so the call waits for no page. */
static bool is_idle(struct daemon *daemon, uint64_t number)
{
	struct idle_names *idle = &daemon->idle;

	idle->old_kernel = idle->old_kernel || !kernel_prune(daemon, number);
	/* An old kernel cannot confirm it, so rely on users_mark(). That misses waiters once the spool has
	 * overflowed. */
	if (idle->old_kernel)
		return !daemon->carry.spool.overflowed;
	return fuse_lowlevel_notify_inval_inode(daemon->session, number, -1, 0) == -ENOENT;
}

/* Ends a scan, and returns memory to the system if the carry's tables of names are much larger than needed.
 * Shrinking visits every entry, so it is done only once the inodes freed since last time amount to a quarter of the
 * entries. */
static void round_end(struct daemon *daemon)
{
	struct idle_names *idle = &daemon->idle;
	const uint64_t *places = daemon->carry.head->n_names, all = places[0] + places[1];

	idle->end = 0;
	idle->kept = daemon->inodes.count;
	if (all < 4 * (idle->kept + IDLE_BATCH) || idle->freed < all / 4)
		return;
	idle->freed = 0;
	carry_names_shrink(&daemon->carry);
#ifdef __GLIBC__
	malloc_trim(0);
#endif
}

static void inode_visit(struct daemon *daemon)
{
	struct idle_names *idle = &daemon->idle;
	struct inode *inode = inode_from(&daemon->inodes, idle->next);

	if (!inode || inode->number >= idle->end) {
		round_end(daemon);
		return;
	}
	idle->next = inode->number + 1;
	if (!inode->used && is_idle(daemon, inode->number)) {
		inode_forget(&daemon->inodes, inode->number, UINT64_MAX);
		idle->freed++;
	} else {
		inode->used = false;
	}
}

bool idle_names_free(struct daemon *daemon, unsigned requests)
{
	struct idle_names *idle = &daemon->idle;

	if (!idle->end) {
		if (daemon->inodes.count < idle->kept + idle->kept / 8 + IDLE_BATCH)
			return false;
		users_mark(daemon);
		idle->next = 0;
		idle->end = daemon->carry.head->next_inode;
	}
	for (unsigned i = 0; i < VISITS + VISITS_EACH * requests && idle->end; i++)
		inode_visit(daemon);
	return true;
}
