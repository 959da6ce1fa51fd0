/* lokt-stuck.so, for LD_PRELOAD: the process whose number is in the file $LOKT_STUCK is stuck in execve(2), on a kernel
 * where that blocks as much as any kernel does. Each call that inspects it sleeps until the file changes. */
#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define REAL(name) (__extension__(__typeof__(&name)) dlsym(RTLD_NEXT, #name))

/* Returns the stuck process, or 0. */
static long stuck(void)
{
	const char *path = getenv("LOKT_STUCK");
	const int fd = path ? openat(AT_FDCWD, path, O_RDONLY | O_CLOEXEC) : -1;
	char text[16] = "";

	if (fd < 0)
		return 0;
	const ssize_t len = read(fd, text, sizeof(text) - 1);

	close(fd);
	return len > 0 ? atol(text) : 0;
}

static void process_await(long pid)
{
	while (pid > 0 && pid == stuck())
		usleep(200000);
}

static void path_await(const char *path)
{
	char rest[64];
	long pid;

	if (sscanf(path, "/proc/%ld/%63s", &pid, rest) == 2 && strcmp(rest, "task") != 0 &&
		strcmp(rest, "mountinfo") != 0 && strcmp(rest, "oom_score") != 0)
		process_await(pid);
}

/* Returns the process of a pidfd. */
static long process_of(long pidfd)
{
	char path[64], line[128];
	long pid = 0;

	snprintf(path, sizeof(path), "/proc/self/fdinfo/%d", (int)pidfd);
	FILE *file = fopen(path, "re");

	while (file && fgets(line, sizeof(line), file))
		sscanf(line, "Pid: %ld", &pid);
	if (file)
		fclose(file);
	return pid;
}

int open(const char *path, int flags, ...)
{
	va_list args;

	va_start(args, flags);
	const mode_t mode = va_arg(args, mode_t);

	va_end(args);
	path_await(path);
	return openat(AT_FDCWD, path, flags, mode);
}

DIR *opendir(const char *path)
{
	path_await(path);
	return REAL(opendir)(path);
}

ssize_t readlink(const char *path, char *text, size_t room)
{
	path_await(path);
	return readlinkat(AT_FDCWD, path, text, room);
}

long syscall(long number, ...)
{
	long a[6];
	va_list args;

	va_start(args, number);
	for (int i = 0; i < 6; i++)
		a[i] = va_arg(args, long);
	va_end(args);
	if (number == SYS_kcmp)
		process_await((int)a[0]);
	if (number == SYS_process_madvise)
		process_await(process_of(a[0]));
	return REAL(syscall)(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}
