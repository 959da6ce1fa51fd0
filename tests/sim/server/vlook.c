/* Simulates the system calls with which the server inspects its state directory, such as stat(2) and readdir(3). See
 * vcalls.h. */
#include "vcalls.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "vdisk.h"

const char *name_in(int dir, const char *name, char room[TEXT])
{
	const struct vfd *vfd = vfd_of(dir);

	if (!vfd || !vfd->contents)
		return name;
	snprintf(room, TEXT, CONTENTS "/%s", name);
	return room;
}

static void describe(const struct vfile *vfile, struct stat *st)
{
	*st = (struct stat){.st_mode = S_IFREG | 0600,
		.st_nlink = vfile->name[0] != '\0',
		.st_size = vfile->len,
		.st_mtim = {.tv_sec = vfile->written_ns / 1000000000,
			.tv_nsec = vfile->written_ns % 1000000000},
		.st_ino = (ino_t)(vfile - world->vfiles) + 1};
}

int __wrap_fstat64(int fd, struct stat *st)
{
	struct vfd *vfd = vfd_of(fd);

	*st = (struct stat){.st_mode = S_IFDIR | 0700, .st_nlink = 2};
	if (vfd && vfd->kind == VFD_FILE)
		describe(vfd->vfile, st);
	return 0;
}

int __wrap_fstatvfs64(int fd, struct statvfs *st)
{
	(void)fd;
	*st = (struct statvfs){.f_frsize = 4096,
		.f_blocks = 16, /* makes the reserve small enough to be used up */
		.f_bavail = world->faults.full || world->faults.filled ? 0 : 1 << 20};
	return 0;
}

int __wrap_stat64(const char *path, struct stat *st)
{
	(void)path;
	return __wrap_fstat64(-1, st);
}

int __wrap_fstatat64(int dir, const char *name, struct stat *st, int flags)
{
	char room[TEXT];
	const struct vfile *vfile = vfile_find(name_in(dir, name, room));

	(void)flags;
	if (!vfile) {
		errno = ENOENT;
		return -1;
	}
	describe(vfile, st);
	return 0;
}

DIR *__wrap_fdopendir(int fd)
{
	return (DIR *)vfd_of(fd);
}

struct dirent *__wrap_readdir64(DIR *dir)
{
	static struct dirent entry;
	struct vfd *vfd = (struct vfd *)dir;

	while (vfd->at < world->n_vfiles) {
		const struct vfile *vfile = &world->vfiles[vfd->at++];
		const char *slash = strchr(vfile->name, '/');

		if (!vfile->used || !vfile->name[0] || vfd->contents != (slash != NULL))
			continue;
		strcpy(entry.d_name, slash ? slash + 1 : vfile->name);
		return &entry;
	}
	return NULL;
}

int __wrap_closedir(DIR *dir)
{
	((struct vfd *)dir)->kind = VFD_NONE;
	return 0;
}

int __wrap_dprintf(int fd, const char *format, ...)
{
	(void)fd, (void)format;
	return 0;
}
