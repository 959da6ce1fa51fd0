/* See keeper.h. */
#include "keeper.h"

#include <ctype.h>
#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster.h"
#include "base/json.h"
#include "mount.h"
#include "process.h"

/* What is looked for: the holders without their opener, and the mount that they are of. */
struct hunt {
	struct left {
		cJSON *lock, *holder;
	} * left; /* owned */
	size_t count;
	struct statx root;
	int64_t opener;   /* the last one that was looked at: many locks may be of one process */
	bool opener_has;  /* something of the mount open */
	const char *file; /* openers_find(): the path, and the pids found */
	cJSON *pids;
};

/* Reads the path of a descriptor that may be a hold on this mount: one that was opened with O_PATH is none, and its
 * link has no rights, see proc_pid_fd(5). */
static bool descriptor_read(const struct hunt *hunt, int dir, const char *fd, char path[PATH_MAX])
{
	ssize_t len = readlinkat(dir, fd, path, PATH_MAX - 1);
	struct statx file;
	struct stat link;

	path[len > 0 ? len : 0] = '\0';
	return *path == '/' &&
		statx(dir, fd, AT_STATX_DONT_SYNC | AT_NO_AUTOMOUNT, 0, &file) == 0 &&
		file.stx_dev_major == hunt->root.stx_dev_major &&
		file.stx_dev_minor == hunt->root.stx_dev_minor &&
		fstatat(dir, fd, &link, AT_SYMLINK_NOFOLLOW) == 0 && (link.st_mode & 0600);
}

/* Whether the path of an open file is that of a lock on `name`, as in …/locks/a+b@ttl=1m. */
static bool path_locks(const char *path, const char *name)
{
	const char *at = strrchr(path, '/') + 1;
	const size_t len = strlen(name);

	for (;; at++) {
		size_t next = strcspn(at, "+@ "); /* " (deleted)" may follow */

		if (next == len && memcmp(at, name, len) == 0)
			return true;
		at += next;
		if (*at != '+')
			return false;
	}
}

/* Whether another holder of the lock, which still has its own, is the process or an ancestor of it. */
static bool is_anothers(const struct left *left, int64_t pid)
{
	const cJSON *holder;

	for (; pid > 1; pid = process_parent(pid))
		cJSON_ArrayForEach(holder, cJSON_GetObjectItemCaseSensitive(left->lock, "holders"))
		{
			if (json_int(holder, "pid", 0) == pid && !host_is_remote(holder) &&
				!cJSON_GetObjectItemCaseSensitive(holder, "keepers"))
				return true;
		}
	return false;
}

/* A process has this file open: it keeps each hold on that name which it can have inherited. */
static void keeper_add(const struct hunt *hunt, int64_t pid, const char *path)
{
	for (size_t i = 0; i < hunt->count; i++) {
		const struct left *left = &hunt->left[i];
		cJSON *keepers = cJSON_GetObjectItemCaseSensitive(left->holder, "keepers");
		const cJSON *last = cJSON_GetArrayItem(keepers, cJSON_GetArraySize(keepers) - 1);

		if (path_locks(path, json_text(left->lock, "name")) &&
			!(last && last->valuedouble == (double)pid) &&
			process_start_ns(pid) >= json_int(left->holder, "pid_start_ns", 0) &&
			!is_anothers(left, pid))
			cJSON_AddItemToArray(keepers, cJSON_CreateNumber((double)pid));
	}
}

/* Hands on the descriptors of a process that may be holds; NULL: the first is enough. Returns false if it has none;
 * one that cannot be seen may have some. */
static bool process_look(const struct hunt *hunt, int64_t pid,
	void (*found)(const struct hunt *hunt, int64_t pid, const char *path))
{
	const struct dirent *entry;
	char path[PATH_MAX];
	bool any = false;
	DIR *dir;

	snprintf(path, sizeof(path), "/proc/%" PRId64 "/fd", pid);
	if (!(dir = opendir(path)))
		return true;
	while ((found || !any) && (entry = readdir(dir))) {
		if (!isdigit((unsigned char)*entry->d_name) ||
			!descriptor_read(hunt, dirfd(dir), entry->d_name, path))
			continue;
		any = true;
		if (found)
			found(hunt, pid, path);
	}
	closedir(dir);
	return any;
}

/* Whether the opener has it no more: it has ended, or is seen to have nothing of the mount open. */
static bool is_left(struct hunt *hunt, const cJSON *holder)
{
	const char *status = json_text(holder, "pid_status");
	const int64_t pid = json_int(holder, "pid", 0);

	if (!json_is(holder, "kind", "open") || cJSON_GetObjectItemCaseSensitive(holder, "orphan"))
		return false;
	if (strcmp(status, "alive") != 0)
		return strcmp(status, "dead") == 0;
	if (pid != hunt->opener) {
		hunt->opener = pid;
		hunt->opener_has = process_look(hunt, pid, NULL);
	}
	return !hunt->opener_has;
}

/* Notes the holders of one lock that are without their opener. */
static void lock_note(struct hunt *hunt, cJSON *lock)
{
	cJSON *holder;

	cJSON_ArrayForEach(holder, cJSON_GetObjectItemCaseSensitive(lock, "holders"))
	{
		struct left *more = is_left(hunt, holder)
			? realloc(hunt->left, (hunt->count + 1) * sizeof(*more))
			: NULL;

		if (!more)
			continue;
		hunt->left = more;
		hunt->left[hunt->count++] = (struct left){lock, holder};
		cJSON_AddArrayToObject(holder, "keepers");
	}
}

static void processes_look(const struct hunt *hunt,
	void (*found)(const struct hunt *hunt, int64_t pid, const char *path))
{
	DIR *dir = opendir("/proc");
	const struct dirent *entry;

	while (dir && (entry = readdir(dir)))
		if (isdigit((unsigned char)*entry->d_name))
			process_look(hunt, strtoll(entry->d_name, NULL, 10), found);
	if (dir)
		closedir(dir);
}

void keepers_find(const struct mount *mount, cJSON *status)
{
	cJSON *locks = cJSON_GetObjectItemCaseSensitive(status, "locks"), *lock;
	struct hunt hunt = {0};

	if (statx(AT_FDCWD, mount->root, AT_STATX_DONT_SYNC, 0, &hunt.root) != 0)
		return;
	if (!locks)
		lock_note(&hunt, status);
	cJSON_ArrayForEach(lock, locks)
	{
		lock_note(&hunt, lock);
	}
	if (hunt.count > 0)
		processes_look(&hunt, keeper_add);
	for (size_t i = 0; i < hunt.count; i++) { /* "holder" is the first of "holders" */
		cJSON *holders = cJSON_GetObjectItemCaseSensitive(hunt.left[i].lock, "holders");

		cJSON_ReplaceItemInObjectCaseSensitive(
			hunt.left[i].lock, "holder", cJSON_Duplicate(holders->child, true));
	}
	free(hunt.left);
}

int64_t keeper_first(const cJSON *holder)
{
	const cJSON *keepers = cJSON_GetObjectItemCaseSensitive(holder, "keepers");

	return keepers && keepers->child ? (int64_t)keepers->child->valuedouble : 0;
}

static void opener_add(const struct hunt *hunt, int64_t pid, const char *path)
{
	const cJSON *last = cJSON_GetArrayItem(hunt->pids, cJSON_GetArraySize(hunt->pids) - 1);

	if (pid != getpid() && strcmp(path, hunt->file) == 0 &&
		!(last && last->valuedouble == (double)pid))
		cJSON_AddItemToArray(hunt->pids, cJSON_CreateNumber((double)pid));
}

cJSON *openers_find(const struct mount *mount, const char *path)
{
	struct hunt hunt = {.file = path, .pids = cJSON_CreateArray()};

	if (statx(AT_FDCWD, mount->root, AT_STATX_DONT_SYNC, 0, &hunt.root) == 0)
		processes_look(&hunt, opener_add);
	return hunt.pids;
}

/* Returns the oldest ancestor of `pid` in an unbroken line of openers, or `pid` itself. */
static int64_t opener_eldest(const cJSON *openers, int64_t pid)
{
	const int64_t parent = process_parent(pid);
	const cJSON *opener;

	cJSON_ArrayForEach(opener, openers)
	{
		if (opener->valuedouble == (double)parent)
			return opener_eldest(openers, parent);
	}
	return pid;
}

static bool is_with_waiter(const cJSON *status, const cJSON *openers, int64_t pid)
{
	const int64_t eldest = opener_eldest(openers, pid);
	const cJSON *waiter;

	cJSON_ArrayForEach(waiter, cJSON_GetObjectItemCaseSensitive(status, "waiters"))
	{
		if (!host_is_remote(waiter) &&
			opener_eldest(openers, json_int(waiter, "pid", 0)) == eldest)
			return true;
	}
	return false;
}

void keepers_find_flock(cJSON *status)
{
	const cJSON *file = json_object(status, "file"), *opener;
	const cJSON *openers = cJSON_GetObjectItemCaseSensitive(file, "open_by");
	cJSON *holder = cJSON_GetObjectItemCaseSensitive(status, "holder"), *keepers;

	if (!json_is(holder, "kind", "flock") || !json_is(holder, "pid_status", "dead") ||
		json_true(holder, "orphan") ||
		json_int(file, "opens", 0) != 1 + json_count(status, "waiters"))
		return;
	keepers = cJSON_CreateArray();
	cJSON_ArrayForEach(opener, openers)
	{
		const int64_t pid = (int64_t)opener->valuedouble;

		if (process_start_ns(opener_eldest(openers, pid)) >=
				json_int(holder, "pid_start_ns", 0) &&
			!is_with_waiter(status, openers, pid))
			cJSON_AddItemToArray(keepers, cJSON_CreateNumber((double)pid));
	}
	if (cJSON_GetArraySize(keepers) == 0 || !cJSON_AddItemToObject(holder, "keepers", keepers))
		cJSON_Delete(keepers);
}
