/* Lets a program that was unpacked into .cache/root find its own files there. tools/cache.sh links this library into each
 * such program, as ROOT/usr/lib/lokt-unpacked.so.
 *
 * Programs such as zsh, Node and Ruby have paths below /usr compiled in. A path that the machine lacks is looked up in ROOT.
 * No variable is set, so the programs that they start are not affected. */
#undef _FILE_OFFSET_BITS
#undef _FORTIFY_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static bool exists(const char *path)
{
	return faccessat(AT_FDCWD, path, F_OK, 0) == 0;
}

/* Returns the path, or its place in ROOT, which is stored in `room`. */
static const char *redirect(const char *path, char room[PATH_MAX])
{
	const int saved = errno;
	Dl_info self;

	if (path && strncmp(path, "/usr/", 5) == 0 && !exists(path) && dladdr(".", &self)) {
		const int length = (int)(strrchr(self.dli_fname, '/') - self.dli_fname);

		snprintf(room, PATH_MAX, "%.*s/../..%s", length, self.dli_fname, path);
		if (exists(room))
			path = room;
	}
	errno = saved;
	return path;
}

/* Calls libc's function of this name, with the redirected path. */
#define NEXT(name, ...)                                                                            \
	(__extension__(__typeof__(name) *) dlsym(RTLD_NEXT, #name))(                               \
		redirect(path, (char[PATH_MAX]){0}) __VA_OPT__(, ) __VA_ARGS__)

#define OPEN(name)                                                                                 \
	int name(const char *path, int flags, ...)                                                 \
	{                                                                                          \
		va_list rest;                                                                      \
		va_start(rest, flags);                                                             \
		const mode_t mode = va_arg(rest, mode_t);                                          \
		va_end(rest);                                                                      \
		return NEXT(name, flags, mode);                                                    \
	}

#define STAT(name, type)                                                                           \
	int name(const char *path, struct type *about)                                             \
	{                                                                                          \
		return NEXT(name, about);                                                          \
	}

OPEN(open)
OPEN(open64)
STAT(stat, stat)
STAT(lstat, stat)
STAT(stat64, stat64)
STAT(lstat64, stat64)

int access(const char *path, int mode)
{
	return NEXT(access, mode);
}

FILE *fopen(const char *path, const char *mode)
{
	return NEXT(fopen, mode);
}

FILE *fopen64(const char *path, const char *mode)
{
	return NEXT(fopen64, mode);
}

DIR *opendir(const char *path)
{
	return NEXT(opendir);
}

void *dlopen(const char *path, int flags)
{
	return NEXT(dlopen, flags);
}
