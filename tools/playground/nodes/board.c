/* See board.h. */
#include "board.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/output.h"
#include "base/system.h"

#define ORDERS_BYTE NODES /* locked for orders; the bytes before it are the claims */

struct board *board;
const char *board_dir;

char *board_path(char out[PATH_MAX], const char *format, ...)
{
	int used = snprintf(out, PATH_MAX, "%s/", board_dir);
	va_list args;

	va_start(args, format);
	vsnprintf(out + used, PATH_MAX - used, format, args);
	va_end(args);
	return out;
}

static int file_open(int flags)
{
	char path[PATH_MAX];

	return open(board_path(path, BOARD_FILE), flags | O_RDWR | O_CLOEXEC | O_NOFOLLOW, 0600);
}

int board_claim(int id)
{
	struct flock lock = {.l_type = F_WRLCK, .l_start = id, .l_len = 1};
	int fd = file_open(0);

	if (fd < 0 || fcntl(fd, F_OFD_SETLK, &lock) == 0)
		return fd;
	close(fd);
	return -1;
}

bool board_claimed(int id)
{
	struct flock lock = {.l_type = F_WRLCK, .l_start = id, .l_len = 1};
	int fd = file_open(0);
	bool claimed;

	if (fd < 0)
		return false;
	claimed = fcntl(fd, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
	close(fd);
	return claimed;
}

int board_lock(int patience_ms)
{
	int64_t end_ms = monotonic_ms() + patience_ms;
	int fd;

	while ((fd = board_claim(ORDERS_BYTE)) < 0 && monotonic_ms() < end_ms)
		sleep_ms(2);
	return fd;
}

/* Returns NULL, or the reason for a failure. */
static const char *board_map(int fd)
{
	struct flock all = {.l_type = F_WRLCK, .l_len = NODES};
	bool used = fcntl(fd, F_OFD_GETLK, &all) < 0 || all.l_type != F_UNLCK;
	static const struct board empty = {.one_log = true};
	struct stat st;

	if (!used && (ftruncate(fd, sizeof(empty)) < 0 || write(fd, &empty, sizeof(empty)) < 0))
		return strerror(errno);
	if (fstat(fd, &st) < 0 || st.st_size != sizeof(*board))
		return "another version of the playground runs there";
	board = mmap(NULL, sizeof(*board), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	return board == MAP_FAILED ? strerror(errno) : NULL;
}

bool board_open(const char *dir)
{
	const char *why;
	int fd, lock;

	board_dir = dir;
	fd = file_open(O_CREAT);
	lock = fd < 0 ? -1 : board_lock(5000);
	why = lock < 0 ? strerror(errno) : board_map(fd);
	if (why)
		say("cannot use %s: %s; choose another --dir", dir, why);
	if (lock >= 0)
		close(lock);
	if (fd >= 0)
		close(fd);
	return !why;
}

enum node_state node_state(int id)
{
	const struct board_node *node = &board->nodes[id];
	enum node_state wish = node->wish;

	if (!node->supervisor)
		return NODE_KILLED;
	return wish == NODE_RUNNING && (node->signal || !node->ready) ? NODE_STARTING : wish;
}

const char *node_state_name(enum node_state state)
{
	static const char *const names[] = {
		"running", "starting", "killed", "paused", "partitioned"};

	return names[state];
}
