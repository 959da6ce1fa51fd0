/* See descriptors.h. Examining a pipe costs a readlink(2). A file also costs a statx(2), which the kernel answers by
 * itself because of AT_STATX_DONT_SYNC. The statx(2) asks for no field. FUSE then reports the device even for a mount
 * that this process may not access, and also the inode for any other mount. Only a file on a wanted device is examined
 * further. */
#include "descriptors.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/kcmp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "inspect.h"
#include "proc.h"

#define INFO_MAX 1024 /* bytes of a fdinfo file that are read */

/* The data that inspect() passes to process_walk(). The descriptors that are found go into a separate text, each as a
 * struct descriptor that is cut off after the end of its path. */
struct walk {
	int32_t pid;
	struct mounts mounts;
	size_t room; /* how many more descriptors may be listed */
	bool complete, passed;
};

/* Returns true if the last call failed because its object is gone, and not for lack of a right or a resource. */
static bool is_gone(void)
{
	return errno == ENOENT || errno == ESRCH;
}

/* Reads the fdinfo of the entry `name` in a thread's fd directory. */
static bool info_read(int dir, const char *name, char text[INFO_MAX])
{
	char path[64];

	snprintf(path, sizeof(path), "../fdinfo/%.32s", name);
	const int info = openat(dir, path, O_RDONLY | O_CLOEXEC);

	if (info < 0)
		return false;
	const ssize_t len = read(info, text, INFO_MAX - 1);

	close(info);
	text[len > 0 ? len : 0] = '\0';
	return len > 0;
}

/* Returns the number that follows `key` in a fdinfo, or 0. */
static long long info_field(const char *text, const char *key, int base)
{
	const char *at = strstr(text, key);

	return at ? strtoll(at + strlen(key), NULL, base) : 0;
}

static bool file_read(int dir, const char *name, struct statx *st)
{
	return statx(dir, name, AT_STATX_DONT_SYNC | AT_NO_AUTOMOUNT, 0, st) == 0;
}

/* Fills in a descriptor's inode, mount and is_open. Returns false if its fdinfo cannot be read. On a mount that this
 * process may not access, only fdinfo has the inode, and only since Linux 5.14. */
static bool descriptor_fill(
	struct descriptor *descriptor, int dir, const char *name, const struct statx *st)
{
	const bool numbered = isdigit((unsigned char)*name);
	char info[INFO_MAX] = "";

	if (numbered && !info_read(dir, name, info))
		return false;
	descriptor->inode =
		st->stx_mask & STATX_INO ? st->stx_ino : (uint64_t)info_field(info, "ino:", 10);
	descriptor->mount = info_field(info, "mnt_id:", 10);
	descriptor->is_open = numbered && !(info_field(info, "flags:", 8) & O_PATH);
	return true;
}

/* Examines one entry of a thread's fd directory. Returns false if it cannot be seen, or if walk::room is used up. */
static bool entry_walk(
	struct walk *walk, struct text *found, int32_t tid, int dir, const char *name)
{
	struct descriptor descriptor;
	char *path = descriptor.path, info[INFO_MAX];
	const ssize_t len = readlinkat(dir, name, path, PATH_MAX - 1);
	struct statx st;

	if (len < 0 && errno != ENAMETOOLONG)
		return is_gone();
	path[len > 0 ? len : 0] = '\0';
	if (len > 7 && memcmp(path, "socket:", 7) == 0) {
		if (!info_read(dir, name, info))
			return is_gone();
		walk->passed |= info_field(info, "scm_fds:", 10) > 0;
	}
	if (len > 0 && *path != '/')
		return true;
	if (!file_read(dir, name, &st))
		return is_gone();
	if (!mounts_have(&walk->mounts, makedev(st.stx_dev_major, st.stx_dev_minor)))
		return true;
	if (!descriptor_fill(&descriptor, dir, name, &st))
		return is_gone();
	if (walk->room == 0)
		return false;
	walk->room--;
	snprintf(descriptor.link, DESCRIPTOR_LINK, "/proc/%d/task/%d/fd/%.16s", walk->pid, tid,
		name);
	text_add(found, (char *)&descriptor, offsetof(struct descriptor, path) + strlen(path) + 1);
	return true;
}

/* Returns true if a thread can use no descriptor: it belongs to the kernel, is exiting, or has ended. Only root may list
 * the descriptors of such a thread. */
static bool is_empty(int32_t tid)
{
	struct stat_line stat;

	if (!stat_read(tid, &stat))
		return is_gone();
	return (stat.flags & (STAT_KTHREAD | STAT_EXITING)) || stat.state == 'Z' ||
		stat.state == 'X';
}

/* Examines a thread's descriptors. Returns true if it could see them all. */
static bool thread_walk(struct walk *walk, struct text *found, int32_t tid)
{
	char path[64];
	const struct dirent *entry;
	bool seen = true;

	snprintf(path, sizeof(path), "/proc/%d/task/%d/fd", walk->pid, tid);
	DIR *dir = opendir(path);

	if (!dir)
		return false;
	while (seen && (errno = 0, entry = readdir(dir)))
		if (isdigit((unsigned char)*entry->d_name))
			seen = entry_walk(walk, found, tid, dirfd(dir), entry->d_name);
	seen = seen && errno == 0;
	entry_walk(walk, found, tid, dirfd(dir), "../cwd");
	closedir(dir);
	return seen;
}

/* Returns true if two threads are known to share their descriptors. */
static bool is_shared(int32_t one, int32_t other)
{
	return one > 0 && syscall(SYS_kcmp, one, other, KCMP_FILES, 0, 0) == 0;
}

/* Lists the descriptors of all threads of a process. The main thread is not enough: it may have ended, and each thread
 * may have descriptors of its own after unshare(2). */
static void process_walk(void *data, struct text *found)
{
	struct walk *walk = data;
	char path[32];
	const struct dirent *entry;
	int32_t walked = 0; /* the last thread whose descriptors were all seen */

	snprintf(path, sizeof(path), "/proc/%d/task", walk->pid);
	DIR *dir = opendir(path);

	walk->complete = true;
	while (dir && (errno = 0, entry = readdir(dir))) {
		const int32_t tid = atoi(entry->d_name);

		if (tid <= 0 || is_shared(walked, tid))
			continue;
		if (thread_walk(walk, found, tid))
			walked = tid;
		else
			walk->complete &= is_empty(tid);
	}
	walk->complete &= errno == 0 || is_gone();
	if (dir)
		closedir(dir);
}

struct descriptors descriptors_of(int32_t pid, const struct mounts *mounts, size_t most)
{
	struct walk walk = {.pid = pid, .mounts = *mounts, .room = most};
	struct descriptors list = {0};

	if (proc_is_ours() && inspect(pid, process_walk, &walk, sizeof(walk), &list.found)) {
		list.complete = walk.complete && !list.found.failed;
		list.passed = walk.passed;
	}
	return list;
}

bool descriptors_next(struct descriptors *list, struct descriptor *descriptor)
{
	const size_t head = offsetof(struct descriptor, path);

	if (list->next == list->found.len)
		return false;
	const char *entry = list->found.data + list->next;
	const size_t size = head + strlen(entry + head) + 1;

	memcpy(descriptor, entry, size);
	list->next += size;
	return true;
}

void descriptors_finish(struct descriptors *list)
{
	text_finish(&list->found);
}

uint64_t descriptor_inode(const char *link)
{
	struct statx st;

	return file_read(AT_FDCWD, link, &st) && (st.stx_mask & STATX_INO) ? st.stx_ino : 0;
}
