/* See served.h. */
#include "served.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/magic.h>
#include <linux/mount.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <sys/xattr.h>
#include <syslog.h>
#include <unistd.h>

#include "core/base/linux.h"
#include "fs/store/directory.h"
#include "fs/store/occupant.h"
#include "fs/store/state_file.h"
#include "fs/system/message.h"

#define ATTRIBUTE "user.lokt.state" /* "DIR", or "CLUSTER:DIR" */
#define NOTE (CLUSTER_NAME_MAX + 1 + PATH_MAX)
#define LINK "served." /* begins the name of a link; a hash of its target follows */

struct search {
	const struct options *options;
	int64_t ours_ns; /* when our own directory began to serve the mount point; 0: it did not */
	bool (*visit)(const struct options *options, const struct served *served);
};

static bool path_is_below(const char *path, const char *folder)
{
	return strncmp(path, folder, strlen(folder)) == 0 && path[strlen(folder)] == '/';
}

bool served_same_place(const char *one, const char *other)
{
	const int flags = AT_STATX_DONT_SYNC | AT_NO_AUTOMOUNT;
	struct statx a, b;

	return strcmp(one, other) == 0 ||
		(statx(AT_FDCWD, one, flags, STATX_INO, &a) == 0 &&
			statx(AT_FDCWD, other, flags, STATX_INO, &b) == 0 &&
			a.stx_ino == b.stx_ino && a.stx_dev_major == b.stx_dev_major &&
			a.stx_dev_minor == b.stx_dev_minor);
}

bool served_path(const char *mountpoint, char path[PATH_MAX])
{
	const char *home = getenv("HOME");
	char link[PATH_MAX], real[PATH_MAX];

	snprintf(path, PATH_MAX, "%s", mountpoint);
	if (geteuid() == 0 || !home || snprintf(link, PATH_MAX, "%s/.local", home) >= PATH_MAX)
		return false;
	if (!realpath(link, real) || snprintf(link, PATH_MAX, "%s/mnt", real) >= PATH_MAX ||
		!realpath(link, real) || !path_is_below(mountpoint, real))
		return false;
	return snprintf(path, PATH_MAX, "%s%s", link, mountpoint + strlen(real)) > 0;
}

static bool attribute_write(const struct options *options, int below)
{
	const char *cluster = options->uplink.cluster;
	char note[NOTE], old[NOTE];
	const int len = snprintf(note, sizeof(note), "%s%s%s", cluster ? cluster : "",
		cluster ? ":" : "", options->state);

	if (len >= NOTE)
		return false;
	if (fgetxattr(below, ATTRIBUTE, old, sizeof(old)) == len &&
		memcmp(old, note, (size_t)len) == 0)
		return true;
	return fsetxattr(below, ATTRIBUTE, note, (size_t)len, 0) == 0 && fsync(below) == 0;
}

bool served_noted(const char *mountpoint, struct served *served)
{
	char note[NOTE] = "";
	const char *state =
		getxattr(mountpoint, ATTRIBUTE, note, NOTE - 1) > 0 ? strchr(note, '/') : NULL;

	if (!state)
		return false;
	snprintf(served->cluster, sizeof(served->cluster), "%.*s",
		state > note ? (int)(state - note - 1) : 0, note);
	return snprintf(served->state, sizeof(served->state), "%s", state) < PATH_MAX;
}

bool served_is_volatile(const struct options *options, int below)
{
	char path[PATH_MAX];
	struct stat point, directory;
	struct statfs fs;

	if (served_path(options->mountpoint, path))
		return true;
	if (fstatfs(below, &fs) != 0)
		return false;
	if (magic_is_remote((uint32_t)fs.f_type))
		return true;
	return fs.f_type == TMPFS_MAGIC && fstat(below, &point) == 0 &&
		stat(options->state, &directory) == 0 && point.st_dev != directory.st_dev;
}

/* Removes the links to directories that are gone. */
static void links_sweep(DIR *base)
{
	const struct dirent *entry;

	while ((entry = readdir(base)))
		if (strncmp(entry->d_name, LINK, strlen(LINK)) == 0 &&
			faccessat(dirfd(base), entry->d_name, F_OK, 0) != 0 && errno == ENOENT)
			unlinkat(dirfd(base), entry->d_name, 0);
}

void served_name(char name[SERVED_NAME], const char *prefix, const char *path)
{
	uint64_t hash = 0xcbf29ce484222325; /* FNV-1a */

	for (const char *c = path; *c; c++)
		hash = (hash ^ (unsigned char)*c) * 0x100000001b3;
	snprintf(name, SERVED_NAME, "%s%016" PRIx64, prefix, hash);
}

static bool link_write(const char *base, const char *state)
{
	const size_t len = strlen(base);
	char name[SERVED_NAME];
	DIR *dir;
	bool ok;

	if (strncmp(state, base, len) == 0 && (!state[len] || strrchr(state, '/') == state + len))
		return true; /* a search looks there anyway */
	if (!directory_make(base) || !(dir = opendir(base)))
		return false;
	served_name(name, LINK, state);
	links_sweep(dir);
	ok = symlinkat(state, dirfd(dir), name) == 0 ? fsync(dirfd(dir)) == 0 : errno == EEXIST;
	closedir(dir);
	return ok;
}

/* Returns false, with errno set, if there is no place for the note. */
static bool note_write(const struct options *options, int below)
{
	char *base;
	bool ok;

	mark_write(options->state);
	if (attribute_write(options, below) && !served_is_volatile(options, below))
		return true;
	base = directory_default();
	ok = base && link_write(base, options->state);
	free(base);
	return ok;
}

void served_note(const struct options *options, int below)
{
	if (!note_write(options, below))
		message(LOG_WARNING,
			"cannot note the state directory of %s: %s; always mount it with state=%s",
			options->mountpoint, strerror(errno), options->state);
}

int served_below(const char *mountpoint)
{
	const char *name = strrchr(mountpoint, '/') + 1;
	char parent[PATH_MAX];
	int tree, below;

	snprintf(parent, sizeof(parent), "%.*s", (int)(name - mountpoint), mountpoint);
	/* A copy of the parent's mount, without the mounts on it. */
	tree = (int)syscall(SYS_open_tree, AT_FDCWD, parent, OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC);
	below = tree < 0 ? -1 : openat(tree, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	file_close(&tree);
	return below;
}

int served_detach(int below)
{
	int tree = (int)syscall(
		SYS_open_tree, below, "", AT_EMPTY_PATH | OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC);
	const int copy = tree < 0 ? -1 : openat(tree, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	file_close(&tree);
	file_close(&below);
	return copy;
}

void served_note_covered(const struct options *options, int below)
{
	note_write(options, below);
}

bool served_by_own(const struct options *options)
{
	struct served noted;

	return served_noted(options->mountpoint, &noted) && !*noted.cluster &&
		served_same_place(noted.state, options->state);
}

const char *served_unit(const char *state, const char *mountpoint)
{
	const size_t len = strlen(DIRECTORY_OF_ROOT "/");
	char path[PATH_MAX];

	if (strncmp(state, DIRECTORY_OF_ROOT "/", len) != 0 || strchr(state + len, '/'))
		return NULL;
	instance_unescape(path, state + len);
	return served_same_place(path, mountpoint) ? state + len : NULL;
}

int64_t served_since(const char *state, const char *mountpoint)
{
	char signed_for[PATH_MAX], path[PATH_MAX];
	const int64_t since_ns = occupant_last(state, signed_for);

	if (since_ns == 0 || served_same_place(signed_for, mountpoint) ||
		(served_path(mountpoint, path) && strcmp(signed_for, path) == 0))
		return since_ns;
	errno = ENOENT;
	return 0;
}

/* Visits `name` in `base`, or `base` itself, if it has served the mount point since our own directory did. */
static bool entry_search(const struct search *search, const char *base, const char *name)
{
	const char *mountpoint = search->options->mountpoint;
	struct served served = {.unit = NULL};
	char path[PATH_MAX];
	int64_t since_ns;
	bool closed;

	if (snprintf(path, sizeof(path), "%s%s%s", base, *name ? "/" : "", name) >= PATH_MAX)
		return true;
	if (strncmp(name, LINK, strlen(LINK)) != 0 ||
		readlink(path, served.state, PATH_MAX - 1) < 0)
		strcpy(served.state, path);
	since_ns = served_since(served.state, mountpoint);
	closed = since_ns == 0 && errno == EACCES;
	served.unit = served_unit(served.state, mountpoint);
	/* For an ordinary user, only its name tells where the unit's directory serves. */
	if (since_ns <= search->ours_ns && !(closed && served.unit && search->ours_ns == 0))
		return true;
	served.match = mark_judge(served.state, &served.mark);
	return search->visit(search->options, &served);
}

static bool base_search(const struct search *search, const char *base)
{
	DIR *dir = base ? opendir(base) : NULL;
	const struct dirent *entry;
	bool going = !dir || entry_search(search, base, "");

	while (dir && going && (entry = readdir(dir)))
		if (entry->d_name[0] != '.' && entry->d_type != DT_REG)
			going = entry_search(search, base, entry->d_name);
	if (dir)
		closedir(dir);
	return going;
}

/* Writes the default directory of the user who owns the mount point. Returns NULL if that is root, or we. */
static const char *base_of_owner(const char *mountpoint, char base[PATH_MAX])
{
	const struct passwd *owner;
	struct stat st;

	if (stat(mountpoint, &st) != 0 || st.st_uid == 0 || st.st_uid == geteuid() ||
		!(owner = getpwuid(st.st_uid)))
		return NULL;
	snprintf(base, PATH_MAX, "%s" DIRECTORY_IN_HOME, owner->pw_dir);
	return base;
}

/* Writes the default directory of a process without XDG_STATE_HOME, such as the user's unit. Returns NULL if that is `own`, or
 * if the mount point keeps its own note. */
static const char *base_in_home(const char *mountpoint, const char *own, char base[PATH_MAX])
{
	if (!own || !served_path(mountpoint, base))
		return NULL;
	snprintf(base, PATH_MAX, "%s" DIRECTORY_IN_HOME, getenv("HOME"));
	return served_same_place(base, own) ? NULL : base;
}

bool served_each(const struct options *options,
	bool (*visit)(const struct options *options, const struct served *served))
{
	const char *mountpoint = options->mountpoint;
	struct search search = {options, served_since(options->state, mountpoint), visit};
	struct served noted;
	char base[PATH_MAX];

	if (search.ours_ns && mark_judge(options->state, &noted.mark) == MARK_OTHER)
		search.ours_ns = 0;
	if (served_noted(mountpoint, &noted)) {
		const bool ours = served_same_place(noted.state, options->state);

		noted.unit = served_unit(noted.state, mountpoint);
		noted.match = mark_judge(noted.state, &noted.mark);
		if ((!ours || *noted.cluster) && !visit(options, &noted))
			return false;
	}
	char *own = geteuid() == 0 ? NULL : directory_default();
	const bool going = base_search(&search, DIRECTORY_OF_ROOT) && base_search(&search, own) &&
		base_search(&search, base_in_home(mountpoint, own, base)) &&
		base_search(&search, base_of_owner(mountpoint, base));

	free(own);
	return going;
}

/* The last directory of each kind. */
static struct latest {
	struct served served;
	int64_t since_ns;
} latest[MARK_MATCHES];

static bool latest_note(const struct options *options, const struct served *served)
{
	const int64_t since_ns = served_since(served->state, options->mountpoint);
	struct latest *last = &latest[served->match];

	if (occupant_is_copied(served->state, last->served.state))
		return true;
	if (since_ns > last->since_ns || !*last->served.state ||
		occupant_is_copied(last->served.state, served->state))
		*last = (struct latest){*served, since_ns};
	return true;
}

const struct served *served_last(const struct options *options)
{
	const struct latest *best = &latest[MARK_OURS], *unmarked = &latest[MARK_NONE];
	struct served own = {.unit = NULL};

	snprintf(own.state, sizeof(own.state), "%s", options->state);
	if (served_by_own(options) || served_since(own.state, options->mountpoint)) {
		own.match = mark_judge(own.state, &own.mark);
		latest_note(options, &own);
	}
	served_each(options, latest_note);
	while (best > latest && !*best->served.state)
		best--;
	if (*unmarked->served.state &&
		(best->served.match == MARK_OTHER || unmarked->since_ns > best->since_ns))
		best = unmarked;
	return *best->served.state ? &best->served : NULL;
}
