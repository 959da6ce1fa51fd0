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

/* The bytes of the board's file that are locked: board_claim() locks byte `id`, board_lock() locks ORDERS_BYTE, and
 * board_gate_lock() locks GATE_BYTE(id). */
#define ORDERS_BYTE NODES
#define GATE_BYTE(id) (ORDERS_BYTE + 1 + (id))

struct board *board;
const char *board_dir;

/* The byte that this process locks before ORDERS_BYTE. A process outside any node has no gate, and locks ORDERS_BYTE twice. */
static int own_gate = ORDERS_BYTE;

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

/* Locks a byte through `fd`, and returns `fd`. On failure it closes `fd`, and returns -1. */
static int byte_lock(int fd, int byte)
{
	struct flock lock = {.l_type = F_WRLCK, .l_start = byte, .l_len = 1};

	if (fd < 0 || fcntl(fd, F_OFD_SETLK, &lock) == 0)
		return fd;
	close(fd);
	return -1;
}

int board_claim(int id)
{
	return byte_lock(file_open(0), id);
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

void board_gate_use(int id)
{
	own_gate = GATE_BYTE(id);
}

int board_gate_lock(int id)
{
	return byte_lock(file_open(0), GATE_BYTE(id));
}

static int orders_try(void)
{
	return byte_lock(byte_lock(file_open(0), own_gate), ORDERS_BYTE);
}

int board_lock(int patience_ms)
{
	int64_t end_ms = monotonic_ms() + patience_ms;
	int fd;

	while ((fd = orders_try()) < 0 && monotonic_ms() < end_ms)
		sleep_ms(2);
	return fd;
}

static bool board_is_used(int fd)
{
	struct flock all = {.l_type = F_WRLCK, .l_len = NODES};

	return fcntl(fd, F_OFD_GETLK, &all) < 0 || all.l_type != F_UNLCK;
}

/* Empties the board, unless a supervisor has started meanwhile. Returns false with errno set on failure. */
static bool board_reset(int fd)
{
	static const struct board empty = {};
	const int lock = board_lock(5000);

	if (lock < 0)
		return false;
	const bool done = board_is_used(fd) ||
		(ftruncate(fd, sizeof(empty)) == 0 && write(fd, &empty, sizeof(empty)) >= 0);

	close(lock);
	return done;
}

/* Maps the board, after resetting it if no supervisor runs. Returns NULL, or the reason for a failure. Only the reset takes
 * board_lock(), so `stop` never waits for that lock on a running playground. */
static const char *board_map(int fd)
{
	struct stat st;

	if (!board_is_used(fd) && !board_reset(fd))
		return strerror(errno);
	if (fstat(fd, &st) < 0 || st.st_size != sizeof(*board))
		return "another version of the playground runs there";
	board = mmap(NULL, sizeof(*board), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	return board == MAP_FAILED ? strerror(errno) : NULL;
}

bool board_open(const char *dir)
{
	const char *why;
	int fd;

	board_dir = dir;
	fd = file_open(O_CREAT);
	why = fd < 0 ? strerror(errno) : board_map(fd);
	if (why)
		say("cannot use %s: %s; choose another --dir", dir, why);
	if (fd >= 0)
		close(fd);
	return !why;
}

enum node_state node_state(int id)
{
	const struct board_node *node = &board->nodes[id];
	enum node_state desired_state = node->desired_state;

	if (!node->supervisor)
		return NODE_KILLED;
	return desired_state == NODE_RUNNING && (node->signal || !node->ready) ? NODE_STARTING
									       : desired_state;
}

const char *node_state_name(enum node_state state)
{
	static const char *const names[] = {
		"running", "starting", "killed", "paused", "partitioned"};

	return names[state];
}
