/* loktfs-counted: the daemon, with a count of the work that its checks for deadlocks do. After each batch of checks it writes
 * "CHECKS VISITS" to the file that LOKT_COUNTED names. A visit is a look at one open file or hold. */
#include <fcntl.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

struct daemon;
struct engine;
struct handle;

bool __real_deadlocks_look(struct daemon *daemon), __wrap_deadlocks_look(struct daemon *daemon);
uint64_t __real_engine_suspect(struct engine *engine), __wrap_engine_suspect(struct engine *engine);
bool __real_engine_holds(const struct engine *engine, uint64_t id);
bool __wrap_engine_holds(const struct engine *engine, uint64_t id);
struct handle *__real_handle_next(const struct daemon *daemon, uint64_t *at);
struct handle *__wrap_handle_next(const struct daemon *daemon, uint64_t *at);

static unsigned long checks, visits;
static bool checking;

bool __wrap_deadlocks_look(struct daemon *daemon)
{
	const char *path = getenv("LOKT_COUNTED");
	const unsigned long before = checks;

	checking = true;
	const bool more = __real_deadlocks_look(daemon);
	const int fd =
		path && checks > before ? open(path, O_WRONLY | O_CREAT | O_APPEND, 0600) : -1;

	checking = false;
	if (fd >= 0) {
		dprintf(fd, "%lu %lu\n", checks, visits);
		close(fd);
	}
	return more;
}

uint64_t __wrap_engine_suspect(struct engine *engine)
{
	const uint64_t id = __real_engine_suspect(engine);

	checks += id != 0;
	return id;
}

bool __wrap_engine_holds(const struct engine *engine, uint64_t id)
{
	visits += checking;
	return __real_engine_holds(engine, id);
}

struct handle *__wrap_handle_next(const struct daemon *daemon, uint64_t *at)
{
	visits += checking;
	return __real_handle_next(daemon, at);
}
