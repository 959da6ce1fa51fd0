/* The system calls of the server that are about its state directory. The linker puts each __wrap_X
 * in the place of X (ld(1), --wrap). */
#include "vcalls.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "judge.h"
#include "life.h"
#include "stores.h"
#include "story.h"
#include "vdisk.h"

static bool in_use(const struct vfile *vfile)
{
	for (size_t i = 0; i < world->n_vfds; i++)
		if (world->vfds[i].kind == VFD_FILE && world->vfds[i].vfile == vfile)
			return true;
	return false;
}

static struct vfile *vfile_create(const char *name)
{
	size_t i = 0;

	while (i < world->n_vfiles && (world->vfiles[i].used || in_use(&world->vfiles[i])))
		i++;
	if (i == VFILES) {
		fail("the state directory has %d files", VFILES);
		return NULL;
	}
	if (i == world->n_vfiles)
		world->n_vfiles++;
	world->vfiles[i] = (struct vfile){.used = true,
		.data = world->disk_memory + 2 * i * VFILE_ROOM,
		.durable = world->disk_memory + (2 * i + 1) * VFILE_ROOM};
	vfile_name(&world->vfiles[i], name);
	return &world->vfiles[i];
}

static int oops(int err)
{
	errno = err;
	return -1;
}

static void cut(struct vfile *vfile, uint32_t len)
{
	if (len > vfile->len)
		memset(vfile->data + vfile->len, 0, len - vfile->len);
	if (len <= vfile->len)
		vfile->room = len;
	vfile->len = len;
	vfile->written_ns = world->wall_ns;
	if (vfile->clean > len)
		vfile->clean = len;
	log_was_cut();
}

static int dir_vfd_open(bool contents)
{
	struct vfd *vfd;
	const int fd = vfd_open(VFD_DIR, &vfd);

	vfd->contents = contents;
	return fd;
}

int __wrap_open64(const char *path, int flags, ...)
{
	struct vfd *vfd;

	if (flags & O_DIRECTORY)
		return dir_vfd_open(false);
	return strncmp(path, "/dev/", 5) == 0 ? vfd_open(VFD_OTHER, &vfd) : oops(ENOENT);
}

int __wrap_openat64(int dir, const char *name, int flags, ...)
{
	char room[TEXT];
	struct vfile *vfile = vfile_find(name = name_in(dir, name, room));
	struct vfd *vfd;

	stores_settle();
	if (strcmp(name, ".") == 0 || strcmp(name, CONTENTS "/.") == 0)
		return dir_vfd_open(strcmp(name, ".") != 0);
	if (flags & O_DIRECTORY)
		return vfile ? dir_vfd_open(true) : oops(ENOENT);
	if (strlen(name) >= sizeof(vfile->name))
		return oops(ENAMETOOLONG);
	if (!vfile && !(flags & O_CREAT))
		return oops(ENOENT);
	if (vfile && (flags & O_EXCL))
		return oops(EEXIST);
	if (!vfile) {
		if (world->faults.full || world->faults.filled)
			return oops(ENOSPC);
		point("before it makes a file");
		vfile = vfile_create(name);
	}
	if (flags & O_TRUNC)
		cut(vfile, 0);
	int fd = vfd_open(VFD_FILE, &vfd);

	vfd->vfile = vfile;
	vfd->append = flags & O_APPEND;
	return fd;
}

int __wrap_mkdir(const char *path, mode_t mode)
{
	(void)path, (void)mode;
	return oops(EEXIST);
}

int __wrap_mkdirat(int dir, const char *name, mode_t mode)
{
	(void)dir, (void)mode;
	if (world->faults.full || world->faults.filled)
		return oops(ENOSPC);
	point("before it makes a folder");
	vfile_create(name);
	point("after it made a folder");
	return 0;
}

int __wrap_flock(int fd, int operation)
{
	struct vfd *vfd = vfd_of(fd);

	(void)operation;
	if (vfd->vfile->locked)
		return oops(EWOULDBLOCK);
	vfd->vfile->locked = true;
	return 0;
}

/* Puts bytes into a file; how many there was room for. */
static ssize_t put(struct vfile *vfile, uint32_t at, const char *data, size_t len)
{
	if (at + len > VFILE_ROOM) {
		fail("%s is longer than a simulated file can be", vfile->name);
		return oops(EFBIG);
	}
	if (at > vfile->len) /* a hole */
		memset(vfile->data + vfile->len, 0, at - vfile->len);
	memcpy(vfile->data + at, data, len);
	vfile->written_ns = world->wall_ns;
	if (vfile->clean > at)
		vfile->clean = at;
	if (vfile->len < at + len)
		vfile->len = (uint32_t)(at + len);
	return (ssize_t)len;
}

/* Returns how many of `len` bytes at an offset the disk has blocks for. */
static size_t fitting(const struct vfile *vfile, uint32_t at, size_t len)
{
	const uint32_t room = vfile->room > vfile->len ? vfile->room : vfile->len;

	if (!world->faults.filled || at + len <= room)
		return len;
	return at < room ? room - at : 0;
}

/* Returns true if a damaged end is too long for its reserve, and the log has no history that could take it instead. */
static bool outgrows_aside(const struct vfile *vfile)
{
	unsigned older = 0;

	for (size_t i = 0; i < world->n_vfiles; i++)
		older += world->vfiles[i].used && vfile_is_history(&world->vfiles[i]);
	return strcmp(vfile->name, "reserve.0") == 0 && older < 2;
}

/* Returns true if the server frees reserved blocks when this write fails: it pads a file, or overwrites a reserve file. */
static bool uses_reserve(const struct vfile *vfile, const char *data)
{
	return vfile->log_start != NONE ? data[0] == ' ' : strncmp(vfile->name, "reserve.", 8) == 0;
}

/* Returns true if a write puts lines into a file of the reserve, which then becomes the next segment. */
static bool begins_segment(const struct vfile *vfile, const char *data)
{
	return strncmp(vfile->name, "reserve.", 8) == 0 && data[0] != ' ';
}

/* A write may be cut short: by a signal that kills, or because the disk is full. */
static ssize_t write_at(struct vfile *vfile, uint32_t at, const char *data, size_t len)
{
	struct dice dice = dice_of(world->seed, world->points, 7);
	const bool is_log = strncmp(vfile->name, "log.", 4) == 0;
	/* Linux looks for a fatal signal only between pages, and the lines in `end` and `safe` rely on that. */
	const bool is_note = strcmp(vfile->name, "end") == 0 || strcmp(vfile->name, "safe") == 0;
	size_t part = fitting(vfile, at, len);
	const bool full = world->faults.full || part < len;

	point("before a write");
	if (point_is_next() && !is_note) {
		struct dice half = dice; /* what a branch does to ours would stay */

		put(vfile, at, data, fitting(vfile, at, dice_below(&half, (uint32_t)len)));
	}
	point("in the middle of a write");
	if (full) {
		if (world->faults.full)
			part = dice_once(&dice, 2) ? dice_below(&dice, (uint32_t)len) : 0;
		say("the disk is full: %zu of %zu bytes are written to %s", part, len, vfile->name);
		if (is_log || begins_segment(vfile, data))
			log_fails();
		if ((world->faults.full && uses_reserve(vfile, data)) || outgrows_aside(vfile))
			world->judge.reserve_failed = true;
		if (part == 0)
			return oops(ENOSPC);
	} else if (world->faults.short_writes && is_log && len > 1 && dice_once(&dice, 2)) {
		world->faults.short_writes--;
		part = 1 + dice_below(&dice, (uint32_t)len - 1);
	}
	ssize_t written = put(vfile, at, data, part);

	if (is_log && data[0] == ' ') /* padding cuts a file too */
		log_was_cut();
	if (is_log && !full)
		world->judge.log_failed = false;
	point("after a write");
	return written;
}

ssize_t __wrap_write(int fd, const void *data, size_t len)
{
	struct vfd *vfd = vfd_of(fd);

	if (!vfd)
		return __real_write(fd, data, len);
	if (vfd->kind != VFD_FILE)
		return (ssize_t)len;
	uint32_t at = vfd->append ? vfd->vfile->len : vfd->at;
	ssize_t written = write_at(vfd->vfile, at, data, len);

	if (written > 0)
		vfd->at = at + (uint32_t)written;
	return written;
}

ssize_t __wrap_pwrite64(int fd, const void *data, size_t len, off_t offset)
{
	if (vfd_of(fd)->kind == VFD_CARRY) {
		__real_memcpy(world->carry + offset, data, len);
		return (ssize_t)len;
	}
	return write_at(vfd_of(fd)->vfile, (uint32_t)offset, data, len);
}

ssize_t __wrap_pread64(int fd, void *data, size_t len, off_t offset)
{
	const struct vfd *vfd = vfd_of(fd);

	if (!vfd || vfd->kind != VFD_FILE)
		return oops(EBADF);
	if (offset >= (off_t)vfd->vfile->len)
		return 0;
	if (len > vfd->vfile->len - (size_t)offset)
		len = vfd->vfile->len - (size_t)offset;
	memcpy(data, vfd->vfile->data + offset, len);
	return (ssize_t)len;
}

ssize_t vfile_read(struct vfd *vfd, void *data, size_t len)
{
	ssize_t got = __wrap_pread64((int)(vfd - world->vfds) + 10000, data, len, vfd->at);

	if (got > 0)
		vfd->at += (uint32_t)got;
	return got;
}

int __wrap_ftruncate64(int fd, off_t len)
{
	struct vfd *vfd = vfd_of(fd);

	if (!vfd || vfd->kind == VFD_CARRY)
		return 0;
	point("before it cuts a file");
	cut(vfd->vfile, (uint32_t)len);
	point("after it cut a file");
	return 0;
}

static void vfile_sync(struct vfile *vfile)
{
	memcpy(vfile->durable + vfile->clean, vfile->data + vfile->clean,
		vfile->len - vfile->clean);
	vfile->durable_len = vfile->clean = vfile->len;
}

/* Syncs the names in one folder. */
static void names_sync(bool contents)
{
	for (size_t i = 0; i < world->n_vfiles; i++) {
		struct vfile *vfile = &world->vfiles[i];

		if (contents != vfile_in_contents(vfile))
			continue;
		strcpy(vfile->durable_name, vfile->name);
		if (vfile->used && !vfile->name[0])
			vfile->used = false;
	}
}

int __wrap_fsync(int fd)
{
	struct vfd *vfd = vfd_of(fd);

	if (vfd->kind == VFD_FILE && !world->in_thread && vfile_is_history(vfd->vfile))
		fail("everybody waits while %s is synced, which is history", vfd->vfile->name);
	if (vfd->kind == VFD_FILE && !world->in_thread && vfd->vfile->log_start != NONE &&
		strtoull(world->synced_note, NULL, 10) <= vfd->vfile->log_start)
		fail("%s is synced before the note says so", vfd->vfile->name);
	point("before a sync");
	if (world->faults.sync_bad) {
		say("the sync fails");
		world->work_failed |= world->in_thread;
		log_fails();
		return oops(EIO);
	}
	if (vfd->kind == VFD_DIR)
		names_sync(vfd->contents);
	else
		vfile_sync(vfd->vfile);
	point("after a sync");
	return 0;
}

int __wrap_fdatasync(int fd)
{
	return __wrap_fsync(fd);
}

/* On a full disk a file may go before the judge has had another reason to read it, and in the middle of a reader's line. */
static void history_leaves(const struct vfile *vfile)
{
	if (!(world->faults.filled || world->faults.full) || !vfile_is_history(vfile))
		return;
	judge_log();
	world->judge.history_given_up = true;
	world->judge.renames_failed = 0;
}

/* Refuses a rename on a disk that has no room for one. The server may try a reserve file right after it has deleted history, and
 * once more before it deletes the next. Any further try means that it rewrites that file in vain. */
static int rename_refuse(const char *from)
{
	say("the disk has no room to rename %s", from);
	if (strncmp(from, "reserve.", 8) == 0 && ++world->judge.renames_failed > 2)
		fail("the server keeps rewriting %s, which it cannot rename", from);
	return oops(ENOSPC);
}

int __wrap_renameat(int from_dir, const char *from, int to_dir, const char *to)
{
	char room[TEXT], other[TEXT];
	struct vfile *vfile = vfile_find(name_in(from_dir, from, room));
	struct vfile *old = vfile_find(to = name_in(to_dir, to, other));

	if (!vfile)
		return oops(ENOENT);
	if (world->faults.no_renames)
		return rename_refuse(from);
	point("before a rename");
	history_leaves(vfile);
	if (old)
		vfile_name(old, "");
	vfile_name(vfile, to);
	log_was_cut();
	/* The first checkpoint of a boot has this server's view of the wall clock, also if the server dies now. */
	if (world->judge.booting && vfile->log_start != NONE && !world->faults.sync_bad)
		judge_log();
	point("after a rename");
	return 0;
}

int __wrap_renameat2(int from_dir, const char *from, int to_dir, const char *to, unsigned flags)
{
	char room[TEXT];

	if (flags & RENAME_EXCHANGE) /* the virtual disk lacks the files with long names */
		return oops(world->faults.no_renames ? ENOSPC : ENOENT);
	if ((flags & RENAME_NOREPLACE) && vfile_find(name_in(to_dir, to, room)))
		return oops(EEXIST);
	return __wrap_renameat(from_dir, from, to_dir, to);
}

/* The directory and each file have room for one attribute. A power failure keeps it, whatever it does to the lines. */
static char *attribute_of(int fd)
{
	struct vfd *vfd = vfd_of(fd);

	return vfd->kind == VFD_FILE ? vfd->vfile->attribute : world->synced_note;
}

int __wrap_fsetxattr(int fd, const char *name, const void *value, size_t len, int flags)
{
	(void)name, (void)flags;
	snprintf(attribute_of(fd), ATTRIBUTE_ROOM, "%.*s", (int)len, (const char *)value);
	return 0;
}

ssize_t __wrap_fgetxattr(int fd, const char *name, void *value, size_t room)
{
	(void)name;
	return snprintf(value, room, "%s", attribute_of(fd));
}

int __wrap_fremovexattr(int fd, const char *name)
{
	(void)name;
	*attribute_of(fd) = '\0';
	return 0;
}

/* The virtual disk has no symbolic links. */
ssize_t __wrap_readlinkat(int dir, const char *name, char *target, size_t room)
{
	(void)dir, (void)name, (void)target, (void)room;
	return oops(ENOENT);
}

/* As on XFS, a full disk refuses even a range that is allocated. */
int __wrap_fallocate64(int fd, int mode, off_t offset, off_t len)
{
	struct vfile *vfile = vfd_of(fd)->vfile;
	const uint32_t end = offset + len < VFILE_ROOM ? (uint32_t)(offset + len) : VFILE_ROOM;

	if (world->faults.full || world->faults.filled)
		return oops(ENOSPC);
	if (!(mode & FALLOC_FL_KEEP_SIZE) && end > vfile->len) {
		cut(vfile, end);
		vfile_sync(vfile); /* ext4 and XFS commit it with the next sync of any file */
	}
	if (end > vfile->room)
		vfile->room = end;
	return 0;
}

int __wrap_unlinkat(int dir, const char *name, int flags)
{
	char room[TEXT];
	struct vfile *vfile = vfile_find(name_in(dir, name, room));

	(void)flags;
	if (!vfile)
		return oops(ENOENT);
	point("before it removes a file");
	history_leaves(vfile);
	vfile_name(vfile, "");
	if (!vfile->durable_name[0])
		vfile->used = false;
	log_was_cut();
	point("after it removed a file");
	return 0;
}
