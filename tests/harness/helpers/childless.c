/* lokt-childless.so, for LD_PRELOAD: makes access(2) and fopen(3) behave as on a kernel without CONFIG_PROC_CHILDREN. */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static bool is_missing(const char *path)
{
	const char *last = strrchr(path, '/');

	if (!last || strcmp(last, "/children") != 0)
		return false;
	errno = ENOENT;
	return true;
}

int access(const char *path, int mode)
{
	return is_missing(path) ? -1 : faccessat(AT_FDCWD, path, mode, 0);
}

FILE *fopen(const char *path, const char *mode)
{
	__typeof__(&fopen) real = __extension__(__typeof__(&fopen)) dlsym(RTLD_NEXT, "fopen64");

	return is_missing(path) ? NULL : real(path, mode);
}
