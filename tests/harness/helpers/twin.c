/* lokt-twin: does the same random operations on files in two folders, and fails if the results differ.
 *
 *	lokt-twin FOLDER FOLDER SEED STEPS [tell]
 *
 * Four processes work at once, each in its own folder. Every fourth step is in a folder that all share. There they take
 * turns, so a seed always gives the same run. As root they are four users. `tell` prints every step.
 * Set LOKT_TWIN_CRASHES if the server crashes meanwhile.
 *
 * Exit: 0 both folders did the same · 1 they did not, or a process failed · 64 usage. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { WORKERS = 4, TREES = 2, SLOTS = 6, TOLD_MAX = 1 << 17, SIZE_MAX_LOG = 16, PATH_ROOM = 64 };

/* One step with all its random choices, which are the same for both folders. */
struct call {
	int slot, other;                     /* open files */
	char path[PATH_ROOM], to[PATH_ROOM]; /* below the folder of this step */
	unsigned flags, mode, choice;
	size_t offset, len;
	char byte;
};

/* The result of a step in one folder. */
struct outcome {
	long result;
	int err;
	size_t len; /* of the text */
	char told[TOLD_MAX];
};

static const char *trees[TREES];
static int slots[2][TREES][SLOTS]; /* open files in the own and the shared folder; -1: none */
static int base[2][TREES], (*files)[SLOTS];
static time_t started;
static bool crashes;
static unsigned long long dice;

static unsigned roll(unsigned sides)
{
	dice = dice * 6364136223846793005ULL + 1442695040888963407ULL;
	return (unsigned)(dice >> 33) % sides;
}

static void tell(struct outcome *out, const void *data, size_t len)
{
	memcpy(out->told + out->len, data, len);
	out->len += len;
}

/* Adds the attributes on which two file systems can agree: of the times, only those that a process has set. */
static long stat_tell(struct outcome *out, long result, const struct stat *st)
{
	const bool file = S_ISREG(st->st_mode) || S_ISLNK(st->st_mode);
	const bool set = st->st_mtime < started - 3600;

	if (result == 0)
		out->len += (size_t)sprintf(out->told, "%o %u:%u links %u size %lld mtime %lld",
			st->st_mode, st->st_uid, st->st_gid, (unsigned)st->st_nlink,
			file ? (long long)st->st_size : 0, set ? (long long)st->st_mtime : -1);
	return result;
}

static long do_open(const struct call *call, int at, int *fd, struct outcome *out)
{
	static const int flags[] = {O_CREAT, O_CREAT | O_EXCL, O_CREAT | O_TRUNC, O_TRUNC, O_APPEND,
		O_CREAT | O_APPEND, 0, O_DIRECTORY, O_NOFOLLOW, O_CREAT | O_NOFOLLOW};
	static const int modes[] = {O_RDWR, O_RDWR, O_RDONLY, O_WRONLY};

	(void)out;
	const int opened = openat(
		at, call->path, flags[call->choice % 10] | modes[call->flags % 4], call->mode);

	if (opened < 0)
		return -1;
	close(*fd);
	*fd = opened;
	return 0;
}

static long do_write(const struct call *call, int at, int *fd, struct outcome *out)
{
	char data[1 << SIZE_MAX_LOG];

	(void)at, (void)out;
	memset(data, call->byte, call->len);
	return call->flags % 2 ? write(*fd, data, call->len)
			       : pwrite(*fd, data, call->len, (off_t)call->offset);
}

static long do_read(const struct call *call, int at, int *fd, struct outcome *out)
{
	long len = call->flags % 2 ? read(*fd, out->told, call->len)
				   : pread(*fd, out->told, call->len, (off_t)call->offset);

	(void)at;
	out->len = len > 0 ? (size_t)len : 0;
	return len;
}

static long do_seek(const struct call *call, int at, int *fd, struct outcome *out)
{
	struct stat st;

	(void)at, (void)out;
	if (fstat(*fd, &st) == 0 && S_ISDIR(st.st_mode)) /* offsets in folders differ */
		return 0;
	return lseek(*fd, (off_t)call->offset, (int)call->flags % 3);
}

static long do_map(const struct call *call, int at, int *fd, struct outcome *out)
{
	const int rights = call->flags % 2 ? PROT_READ | PROT_WRITE : PROT_READ;
	struct stat st;
	char *data;

	(void)at;
	if (fstat(*fd, &st) != 0 || !S_ISREG(st.st_mode) || st.st_size == 0)
		return 0;
	data = mmap(NULL, (size_t)st.st_size, rights, MAP_SHARED, *fd, 0);
	if (data == MAP_FAILED)
		return -1;
	tell(out, data, (size_t)st.st_size < TOLD_MAX ? (size_t)st.st_size : TOLD_MAX);
	if (rights & PROT_WRITE) {
		data[call->offset % (size_t)st.st_size] = call->byte;
		if (pwrite(*fd, &call->byte, 1, 0) != 1) /* a store alone sets no time on tmpfs */
			return -1;
	}
	return munmap(data, (size_t)st.st_size);
}

static long do_send(const struct call *call, int at, int *fd, struct outcome *out)
{
	const int from = files[fd - files[0] >= SLOTS][call->other];
	off_t offset = (off_t)call->offset;
	struct stat in, to;

	(void)at, (void)out;
	if (fstat(from, &in) == 0 && fstat(*fd, &to) == 0 && in.st_ino == to.st_ino)
		return 0; /* copying a file to itself depends on the page size */
	return sendfile(*fd, from, call->flags % 2 ? &offset : NULL, call->len);
}

static long do_resize(const struct call *call, int at, int *fd, struct outcome *out)
{
	char path[PATH_MAX];

	(void)out;
	if (call->flags % 2)
		return ftruncate(*fd, (off_t)call->offset);
	snprintf(path, sizeof(path), "/proc/self/fd/%d/%s", at, call->path);
	return truncate(path, (off_t)call->offset);
}

static long do_stat(const struct call *call, int at, int *fd, struct outcome *out)
{
	struct stat st = {0};

	if (call->flags % 2)
		return stat_tell(out, fstat(*fd, &st), &st);
	return stat_tell(
		out, fstatat(at, call->path, &st, call->choice % 2 ? AT_SYMLINK_NOFOLLOW : 0), &st);
}

static long do_mkdir(const struct call *call, int at, int *fd, struct outcome *out)
{
	(void)fd, (void)out;
	return mkdirat(at, call->path, call->mode | 0300);
}

static long do_mknod(const struct call *call, int at, int *fd, struct outcome *out)
{
	(void)fd, (void)out;
	return mknodat(at, call->path, S_IFREG | call->mode, 0);
}

static long do_unlink(const struct call *call, int at, int *fd, struct outcome *out)
{
	(void)fd, (void)out;
	return unlinkat(at, call->path, call->flags % 2 ? AT_REMOVEDIR : 0);
}

static long do_rename(const struct call *call, int at, int *fd, struct outcome *out)
{
	(void)fd, (void)out;
	return renameat2(at, call->path, at, call->to, call->flags % 4 < 3 ? call->flags % 4 : 0);
}

static long do_link(const struct call *call, int at, int *fd, struct outcome *out)
{
	(void)fd, (void)out;
	return linkat(at, call->path, at, call->to, call->flags % 2 ? AT_SYMLINK_FOLLOW : 0);
}

static long do_symlink(const struct call *call, int at, int *fd, struct outcome *out)
{
	(void)fd, (void)out;
	return symlinkat(call->to, at, call->path);
}

static long do_readlink(const struct call *call, int at, int *fd, struct outcome *out)
{
	const long len = readlinkat(at, call->path, out->told, PATH_ROOM);

	(void)fd;
	out->len = len > 0 ? (size_t)len : 0;
	return len;
}

static long do_chmod(const struct call *call, int at, int *fd, struct outcome *out)
{
	/* Without the right of the group to execute, S_ISGID has no meaning, and file systems differ. */
	const mode_t special = call->choice & (call->mode & S_IXGRP ? 07000 : 05000);
	const mode_t mode = call->mode | (call->choice % 4 == 0 ? special : 0);

	(void)out;
	return call->flags % 2 ? fchmod(*fd, mode) : fchmodat(at, call->path, mode, 0);
}

static long do_chown(const struct call *call, int at, int *fd, struct outcome *out)
{
	const uid_t uid = call->choice % 3 ? (uid_t)-1 : 61000 + call->mode % WORKERS;
	const gid_t gid = 61000 + call->mode % 5;

	(void)out;
	return call->flags % 2 ? fchown(*fd, uid, gid)
			       : fchownat(at, call->path, uid, gid, AT_SYMLINK_NOFOLLOW);
}

static long do_times(const struct call *call, int at, int *fd, struct outcome *out)
{
	const struct timespec times[] = {{.tv_sec = 1}, {.tv_sec = (time_t)call->offset}};

	(void)out;
	if (call->flags % 2)
		return futimens(*fd, call->choice % 2 ? times : NULL);
	return utimensat(at, call->path, call->choice % 2 ? times : NULL, AT_SYMLINK_NOFOLLOW);
}

static long do_list(const struct call *call, int at, int *fd, struct outcome *out)
{
	struct dirent **names;
	const int count = scandirat(at, call->path, &names, NULL, alphasort);

	(void)fd;
	for (int i = 0; i < count; i++) {
		tell(out, names[i]->d_name, strlen(names[i]->d_name) + 1);
		tell(out, &names[i]->d_type, 1);
		free(names[i]);
	}
	if (count >= 0)
		free(names);
	return count;
}

static long do_sync(const struct call *call, int at, int *fd, struct outcome *out)
{
	(void)call, (void)at, (void)out;
	return fsync(*fd);
}

static const struct {
	const char *name;
	long (*run)(const struct call *call, int at, int *fd, struct outcome *out);
	unsigned weight;
} deeds[] = {{"open", do_open, 20}, {"write", do_write, 10}, {"read", do_read, 8},
	{"seek", do_seek, 2}, {"map", do_map, 3}, {"sendfile", do_send, 2},
	{"truncate", do_resize, 3}, {"stat", do_stat, 10}, {"mkdir", do_mkdir, 6},
	{"mknod", do_mknod, 1}, {"unlink", do_unlink, 8}, {"rename", do_rename, 10},
	{"link", do_link, 4}, {"symlink", do_symlink, 2}, {"readlink", do_readlink, 2},
	{"chmod", do_chmod, 3}, {"chown", do_chown, 1}, {"times", do_times, 2},
	{"list", do_list, 4}, {"fsync", do_sync, 1}};

enum { DEEDS = sizeof(deeds) / sizeof(deeds[0]) };

/* Chooses a path of one to three names out of a few, so that steps often meet. Most folders are called a or b. */
static void path_roll(char path[PATH_ROOM])
{
	static const char *const names[] = {"a", "b", "c", "d d", "\303\251", "c", "d d", "e"};

	*path = '\0';
	for (unsigned depth = roll(8) / 4 + roll(8) / 6; depth > 0; depth--)
		strcat(strcat(path, names[roll(2)]), "/");
	strcat(path, names[roll(8)]);
}

static struct call call_roll(void)
{
	static const unsigned modes[] = {0777, 0666, 0644, 0755, 0600, 0700, 0444, 0770};
	struct call call = {.slot = (int)roll(SLOTS),
		.other = (int)roll(SLOTS),
		.flags = roll(1 << 16),
		.choice = roll(1 << 16),
		.mode = modes[roll(8)],
		.byte = (char)('A' + roll(26))};

	path_roll(call.path);
	path_roll(call.to);
	call.offset = roll(1U << roll(SIZE_MAX_LOG));
	call.len = roll(1U << roll(SIZE_MAX_LOG));
	return call;
}

static unsigned deed_roll(void)
{
	unsigned sum = 0, at = 0;

	for (unsigned i = 0; i < DEEDS; i++)
		sum += deeds[i].weight;
	for (sum = roll(sum); sum >= deeds[at].weight; at++)
		sum -= deeds[at].weight;
	return at;
}

static void step_print(int worker, unsigned step, const char *name, const struct call *call,
	const struct outcome *out)
{
	printf("%d:%u %s '%s' '%s' file %d flags %u choice %u mode %o offset %zu len %zu", worker,
		step, name, call->path, call->to, call->slot, call->flags, call->choice, call->mode,
		call->offset, call->len);
	for (int tree = 0; tree < TREES; tree++)
		printf(" | %ld %s %.*s", out[tree].result,
			out[tree].err ? strerrorname_np(out[tree].err) : "",
			out[tree].len < 80 ? (int)out[tree].len : 80, out[tree].told);
	putchar('\n');
	fflush(stdout);
}

/* Closes a folder that was removed. Lokt keeps its attributes only as long as the server runs. */
static void gone_close(int slot)
{
	struct stat st;

	if (fstat(files[0][slot], &st) != 0 || !S_ISDIR(st.st_mode) || st.st_nlink > 0)
		return;
	for (int tree = 0; tree < TREES; tree++) {
		close(files[tree][slot]);
		files[tree][slot] = -1;
	}
}

/* Does a step in both folders. Returns true if the results are equal. */
static bool step(int worker, unsigned number, bool shared, bool talks)
{
	static struct outcome out[TREES];
	const struct call call = call_roll();
	const unsigned deed = deed_roll();

	files = slots[shared];
	if (crashes)
		gone_close(call.slot);
	for (int tree = 0; tree < TREES; tree++) {
		out[tree].len = 0;
		errno = 0;
		out[tree].result = deeds[deed].run(
			&call, base[shared][tree], &files[tree][call.slot], &out[tree]);
		out[tree].err = out[tree].result < 0 ? errno : 0;
	}
	/* If there are several reasons to fail, Lokt checks permissions later than a disk. */
	const bool denied = out[0].err == EACCES || out[0].err == EPERM;
	const bool fails_alike = out[0].err == out[1].err || (denied && out[1].err);
	const bool same = out[0].result == out[1].result && fails_alike &&
		out[0].len == out[1].len && memcmp(out[0].told, out[1].told, out[0].len) == 0;

	if (talks || !same)
		step_print(worker, number, deeds[deed].name, &call, out);
	return same;
}

/* Opens a folder in both trees. All users may write to it. */
static void folder_open(int worker, const char *name, int fds[TREES])
{
	for (int tree = 0; tree < TREES; tree++) {
		char path[PATH_MAX];

		snprintf(path, sizeof(path), "%s/%s", trees[tree], name);
		if (worker < 0 && (mkdir(path, 0777) != 0 || chmod(path, 0777) != 0))
			fds[tree] = -1;
		else
			fds[tree] = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
		if (fds[tree] < 0) {
			perror(path);
			exit(1);
		}
	}
}

/* The work of one process. A byte in a pipe gives it its turn in the shared folder. */
static int work(int worker, unsigned steps, const int turn[2], bool talks)
{
	char name[16], byte = 0;
	const uid_t uid = worker ? 61000 + (uid_t)worker : 0;

	snprintf(name, sizeof(name), "own%d", worker);
	folder_open(worker, name, base[0]);
	memset(slots, -1, sizeof(slots));
	if (geteuid() == 0 &&
		(setgroups(0, NULL) || setresgid(uid, uid, uid) || setresuid(uid, uid, uid)))
		return 1;
	for (unsigned i = 0; i < steps; i++) {
		const bool shared = i % 4 == 3;

		if (shared && read(turn[0], &byte, 1) != 1)
			return 1;
		if (!step(worker, i, shared, talks))
			return 1;
		if (shared && write(turn[1], &byte, 1) != 1)
			return 1;
	}
	return 0;
}

/* Waits for all processes. If one fails, it kills the others. */
static int workers_wait(const pid_t pids[WORKERS])
{
	int status, rc = 0;
	pid_t ended;

	while ((ended = wait(&status)) > 0) {
		for (int i = 0; status != 0 && rc == 0 && i < WORKERS; i++)
			if (pids[i] != ended)
				kill(pids[i], SIGKILL);
		rc = rc || status != 0;
	}
	return rc;
}

int main(int argc, char **argv)
{
	int turns[WORKERS][2];
	pid_t pids[WORKERS];

	if (argc < 5) {
		fputs("usage: lokt-twin FOLDER FOLDER SEED STEPS [tell]\n", stderr);
		return 64;
	}
	trees[0] = argv[1], trees[1] = argv[2];
	started = time(NULL);
	crashes = getenv("LOKT_TWIN_CRASHES");
	umask(0);
	folder_open(-1, "shared", base[1]);
	for (int i = 0; i < WORKERS; i++) {
		char name[16];
		int fds[TREES];

		snprintf(name, sizeof(name), "own%d", i);
		folder_open(-1, name, fds);
		close(fds[0]), close(fds[1]);
		if (pipe(turns[i]) != 0)
			return 1;
	}
	for (int i = 0; i < WORKERS; i++) {
		dice = (strtoull(argv[3], NULL, 10) * WORKERS + (unsigned)i) *
			0x9e3779b97f4a7c15ULL;
		if ((pids[i] = fork()) == 0)
			_exit(work(i, (unsigned)atoi(argv[4]),
				(int[]){turns[i][0], turns[(i + 1) % WORKERS][1]}, argc > 5));
	}
	return write(turns[0][1], "", 1) != 1 || workers_wait(pids);
}
