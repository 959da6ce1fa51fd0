/* See part.h. */
#include "part.h"

#include <errno.h>
#include <signal.h>
#include <sys/stat.h>

#include "fs/files/common/daemon.h"

#define FIRST_PID_NAMESPACE 0xeffffffc /* the kernel's fixed inode number for it */
#define KTHREADD 2                     /* the pid of kthreadd in that namespace */

bool mount_has_parts(const struct daemon *daemon)
{
	return daemon->host.backend->kernel_caches || daemon->options.ranges;
}

bool mount_has_maps(const struct daemon *daemon)
{
	return daemon->host.backend->kernel_caches || !daemon->options.ranges;
}

struct range parts_join(struct range a, struct range b)
{
	if (a.start > range_last(b) + 1 || b.start > range_last(a) + 1)
		return a;
	return (struct range){.start = a.start < b.start ? a.start : b.start,
		.tail = a.tail < b.tail ? a.tail : b.tail};
}

/* Java locks a whole file with the length INT64_MAX, which leaves out one byte that no file can have. */
struct range part_of(const struct flock *lock)
{
	const uint64_t start = (uint64_t)lock->l_start, len = (uint64_t)lock->l_len;

	if (start == 0 && len == INT64_MAX)
		return (struct range){0};
	return (struct range){.start = start, .tail = len ? INT64_MAX - (start + len - 1) : 0};
}

/* Returns the pid that F_GETLK reports as the holder. The kernel turns any number that is not a process in the
 * mount's pid namespace into 0, and a caller that signals pid 0 hits its own process group. So an unknown or dead
 * holder is reported as kthreadd, which ignores all signals. That is possible only in the first pid namespace. */
static int32_t pid_reported(int32_t pid)
{
	struct stat namespace;

	if (pid > 0 && (kill(pid, 0) == 0 || errno != ESRCH))
		return pid;
	return stat("/proc/self/ns/pid", &namespace) == 0 && namespace.st_ino == FIRST_PID_NAMESPACE
		? KTHREADD
		: 0;
}

struct flock part_flock(struct range part, int32_t pid)
{
	return (struct flock){.l_type = part.mode == MODE_SHARED ? F_RDLCK : F_WRLCK,
		.l_start = (off_t)part.start,
		.l_len = part.tail ? (off_t)(range_last(part) - part.start + 1) : 0,
		.l_pid = pid_reported(pid)};
}

void part_pause(struct carry *carry, int32_t tid, uint32_t wait, struct range part)
{
	carry->parts[carry_pause_of(carry, tid) - carry->pauses] =
		(struct carry_part){carry->waits[wait].since_ns, part.start, part.tail};
}

struct range part_of_pause(const struct carry *carry, const struct carry_pause *pause)
{
	const struct carry_part *kept = &carry->parts[pause - carry->pauses];

	if (kept->since_ns != pause->since_ns || kept->start > INT64_MAX ||
		kept->tail > INT64_MAX - kept->start)
		return (struct range){0};
	return (struct range){.start = kept->start, .tail = kept->tail};
}
