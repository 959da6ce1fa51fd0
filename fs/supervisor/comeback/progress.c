/* Reads and writes the note of how far the log has come, see progress.h. The note's text is "SEQ HASH END TOKENS TIME
 * STATE". A cluster's host has the SEQ 0, and the cluster's name for HASH. If the note is a file, a NUL and the mount point
 * follow. */
#include "progress.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "core/base/linux.h"
#include "fs/store/directory.h"
#include "fs/store/state_file.h"
#include "fs/store/watermark.h"
#include "fs/system/clock.h"
#include "served.h"

#define ATTRIBUTE "user.lokt.progress"
#define PREFIX "progress." /* begins the name of a file; a hash of the mount point follows */
#define NO_HASH "-"
#define TRIES 1000
#define TEXT (2 * PATH_MAX + 256)

/* Returns the state directory that the text names, or NULL if it is not a note. */
static const char *text_parse(const char *text, struct progress *progress)
{
	int used = 0;

	sscanf(text, "%20" SCNu64 " %64s %20" SCNu64 " %19" SCNu64 " %14" SCNd64 " %n",
		&progress->line.seq, progress->line.h, &progress->end, &progress->tokens,
		&progress->wall_ms, &used);
	return used > 0 && text[used] == '/' && progress->wall_ms >= 0 &&
			progress->tokens < NOTE_TOKENS_MOST
		? text + used
		: NULL;
}

/* Reads a file into `text`, which then ends with two NULs. */
static void text_load(int base, const char *name, char text[TEXT])
{
	const ssize_t len = file_load(base, name, text, TEXT - 1);

	text[len > 0 ? len + 1 : 1] = '\0';
}

static bool is_gone(const char *path)
{
	struct statx st;

	return statx(AT_FDCWD, path, AT_STATX_DONT_SYNC | AT_NO_AUTOMOUNT, 0, &st) != 0 &&
		errno == ENOENT;
}

/* Removes the files whose state directory and mount point are both gone. */
static void files_sweep(DIR *base)
{
	const struct dirent *entry;
	struct progress progress;
	const char *state;
	char text[TEXT];

	while ((entry = readdir(base))) {
		if (strncmp(entry->d_name, PREFIX, strlen(PREFIX)) != 0)
			continue;
		text_load(dirfd(base), entry->d_name, text);
		state = text_parse(text, &progress);
		if (state && is_gone(state) && is_gone(state + strlen(state) + 1))
			unlinkat(dirfd(base), entry->d_name, 0);
	}
}

/* Opens the default directory, and writes the name of the mount point's file. Returns NULL if there is none. */
static DIR *base_open(const struct options *options, bool make, char name[SERVED_NAME])
{
	char *path = directory_default(), point[PATH_MAX];
	DIR *base = NULL;

	served_path(options->mountpoint, point);
	/* Machines that share a home differ in their state directories. */
	served_name(name, PREFIX, path && directory_is_remote(path) ? options->state : point);
	if (path && (!make || directory_make(path)))
		base = opendir(path);
	free(path);
	return base;
}

/* Writes the mount point's file, or removes it if `text` is NULL. */
static void file_put(const struct options *options, const char *text)
{
	char name[SERVED_NAME];
	DIR *base = base_open(options, text != NULL, name);
	int fd = -1;

	if (!base)
		return;
	unlinkat(dirfd(base), name, 0);
	/* A note in the state directory would be lost with the log. */
	if (text && !directory_there(dirfd(base), options->state)) {
		files_sweep(base);
		fd = file_open(dirfd(base), name, O_WRONLY | O_CREAT | O_EXCL);
	}
	if (fd >= 0 && file_write(fd, text, strlen(text) + 1) == 0)
		file_write(fd, options->mountpoint, strlen(options->mountpoint));
	file_close(&fd);
	closedir(base);
}

/* Writes the path of the mount point's parent, and the name of the mount point's attribute there. */
static void parent_find(const char *mountpoint, char parent[PATH_MAX], char name[2 * SERVED_NAME])
{
	const char *last = strrchr(mountpoint, '/') + 1;

	snprintf(parent, PATH_MAX, "%.*s", (int)(last - mountpoint), mountpoint);
	served_name(stpcpy(name, ATTRIBUTE), ".", last);
}

/* Writes the parent's attribute, or removes it if `text` is NULL. */
static void parent_put(const char *mountpoint, const char *text)
{
	char parent[PATH_MAX], name[2 * SERVED_NAME];

	parent_find(mountpoint, parent, name);
	if (!text || setxattr(parent, name, text, strlen(text), 0) != 0)
		removexattr(parent, name);
}

/* `own` is the mount point's attribute. Replaces it if the parent has a newer one. */
static void parent_get(const char *mountpoint, char own[TEXT])
{
	char parent[PATH_MAX], name[2 * SERVED_NAME], text[TEXT] = "";
	struct progress above, below;

	parent_find(mountpoint, parent, name);
	getxattr(parent, name, text, sizeof(text) - 1);
	if (text_parse(text, &above) && (!text_parse(own, &below) || above.wall_ms > below.wall_ms))
		strcpy(own, text);
}

/* Returns the state directory's mark of tokens. If that is gone, the last note has the best estimate. */
static uint64_t tokens_read(const struct options *options, const struct progress *last)
{
	int dir = open(options->state, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	const uint64_t mark = dir >= 0 ? note_tokens(dir) : 0;

	file_close(&dir);
	return mark > last->tokens ? mark : last->tokens;
}

/* Parses the newer of the attribute's text and the file. An attribute that can no longer be written is out of date. Returns
 * false if neither is a note. `remote` says that the mount point is on a network file system. */
static bool notes_read(const struct options *options, const char *attribute, bool remote,
	struct progress *progress)
{
	char name[SERVED_NAME], text[TEXT] = "";
	DIR *base = base_open(options, false, name);
	struct progress parsed, filed;
	const char *state = text_parse(attribute, &parsed), *filed_state;

	if (base) {
		text_load(dirfd(base), name, text);
		closedir(base);
	}
	filed_state = text_parse(text, &filed);
	if (state && remote && !served_same_place(state, options->state))
		state = NULL; /* another machine's */
	if (filed_state && (!state || filed.wall_ms > parsed.wall_ms)) {
		state = filed_state;
		parsed = filed;
	}
	if (!state)
		return false;
	*progress = parsed;
	snprintf(progress->state, sizeof(progress->state), "%s", state);
	return true;
}

/* Copies the last line from memory that the server may be writing. Returns false if it does not hold still. */
static bool seen_copy(const struct seen *seen, struct seen *copy)
{
	for (int tries = 0; tries < TRIES; tries++) {
		memcpy(copy, seen, sizeof(*copy));
		atomic_thread_fence(memory_order_seq_cst);
		if (memcmp(copy, seen, sizeof(*copy)) == 0)
			return true;
	}
	return false;
}

void progress_write(const struct options *options, int below, const struct seen *seen)
{
	struct chain_head line;
	struct seen copy = {0};
	struct progress last = {0};
	struct statfs fs;
	char text[TEXT] = "";

	if (!options->uplink.cluster && !seen_copy(seen, &copy))
		return;
	line = seen_head(&copy);
	if (line.seq == 0)
		snprintf(line.h, sizeof(line.h), "%s",
			options->uplink.cluster ? options->uplink.cluster : NO_HASH);
	fgetxattr(below, ATTRIBUTE, text, sizeof(text) - 1);
	parent_get(options->mountpoint, text);
	/* A request by path would go to our own mount, and hang if its server has just ended. */
	const bool remote = fstatfs(below, &fs) == 0 && magic_is_remote((uint32_t)fs.f_type);

	if (notes_read(options, text, remote, &last) &&
		!served_same_place(last.state, options->state))
		last.tokens = 0;
	snprintf(text, sizeof(text), "%" PRIu64 " %.64s %" PRIu64 " %" PRIu64 " %" PRId64 " %s",
		line.seq, line.h, seen_end(&copy), tokens_read(options, &last), clock_now().wall_ms,
		options->state);
	const int err = fsetxattr(below, ATTRIBUTE, text, strlen(text), 0) == 0 ? 0 : errno;

	if (err)
		fremovexattr(below, ATTRIBUTE); /* it is out of date */
	parent_put(options->mountpoint, err == EPERM ? text : NULL);
	file_put(options, err || served_is_volatile(options, below) ? text : NULL);
}

bool progress_last(const struct options *options, struct progress *progress)
{
	char text[TEXT] = "";

	getxattr(options->mountpoint, ATTRIBUTE, text, sizeof(text) - 1);
	/* Ignore the parent's note if the mount point was recreated. It then has no attribute, and is not immutable. */
	if (*text || (access(options->mountpoint, W_OK) != 0 && errno == EPERM))
		parent_get(options->mountpoint, text);
	return notes_read(options, text, directory_is_remote(options->mountpoint), progress);
}

bool progress_read(const struct options *options, struct progress *progress)
{
	struct progress last;

	if (!progress_last(options, &last) || !served_same_place(last.state, options->state))
		return false;
	*progress = last;
	return true;
}

const char *progress_cluster(const struct progress *progress)
{
	return progress->line.seq == 0 && strcmp(progress->line.h, NO_HASH) != 0 ? progress->line.h
										 : "";
}
