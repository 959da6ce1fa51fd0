/* See target.h. */
#include "target.h"

#include <fts.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/args.h"
#include "client/view/view.h"
#include "core/base/mount_advice.h"
#include "core/base/path.h"
#include "client/setup/mounts.h"
#include "name.h"
#include "base/output.h"
#include "base/str.h"

#define LINKS_MAX 40 /* symbolic links in a row, as in the kernel */

/* Appends one component to an absolute path, and handles "." and "..". Returns false if the path would get too long. */
static bool step_add(char path[PATH_MAX], const char *step)
{
	if (strlen(path) + strlen(step) + 2 > PATH_MAX)
		return false;
	if (strcmp(step, "..") == 0)
		dirname(path);
	else if (strcmp(step, ".") != 0)
		text_append(path, PATH_MAX, "%s%s", path[1] ? "/" : "", step);
	return true;
}

/* Applies the path `steps` to the folder `path`, and leaves the result in `path`. Resolves symbolic links in the folders that
 * exist, but not in the last component. Modifies `steps`. Returns false if the result is too long. */
static bool steps_walk(char path[PATH_MAX], char *steps)
{
	char real[PATH_MAX], *rest = NULL;

	if (*steps == '/')
		strcpy(path, "/");
	for (const char *step; (step = strtok_r(steps, "/", &rest)); steps = NULL) {
		if (realpath(path, real))
			strcpy(path, real);
		if (!step_add(path, step))
			return false;
	}
	mounts_unbind(path);
	return true;
}

/* Resolves `text` relative to the folder `path`, and follows symbolic links until the result is in a lokt mount. Leaves the
 * result in `path`, and its mount in `mounted`. Returns false if no lokt mount is reached. */
static bool path_follow(char path[PATH_MAX], const char *text, struct mount_line *mounted)
{
	char steps[PATH_MAX];
	ssize_t len = snprintf(steps, sizeof(steps), "%s", text);

	for (int links = 0; len > 0 && len < PATH_MAX && links < LINKS_MAX; links++) {
		steps[len] = '\0';
		if (!steps_walk(path, steps))
			return false;
		if (mounts_find(path, mounted))
			return true;
		len = readlink(path, steps, sizeof(steps));
		if (len > 0)
			dirname(path);
	}
	return false;
}

/* Writes the name of the lock on the file at the absolute `path`. Returns false unless the file is in run/ or files/ of the
 * mount at `root`. */
static bool name_below(char name[SPELLING_ROOM], const char *root, const char *path)
{
	const size_t len = strlen(root);

	return strncmp(path, root, len) == 0 && path[len] == '/' &&
		spelling_is_path(path + len + 1) && spelling_of_lock(name, path + len + 1);
}

/* Sets the target's path and name to those of the file `text`, which may be relative to the folder `from`. Returns false
 * unless the file is in run/ or files/ of a lokt mount. A symbolic link in the mount is followed only if it leads to a
 * regular file there, because any other link may itself be a lock. */
static bool file_locate(
	struct target *target, const char *from, const char *text, struct mount_line *mounted)
{
	char real[PATH_MAX], name[SPELLING_ROOM];
	struct stat st;

	if ((*text != '/' && !realpath(from, target->path)) ||
		!path_follow(target->path, text, mounted) ||
		!name_below(target->name, mounted->point, target->path))
		return false;
	if (realpath(target->path, real) && strcmp(real, target->path) != 0 &&
		stat(real, &st) == 0 && S_ISREG(st.st_mode) &&
		name_below(name, mounted->point, real)) {
		strcpy(target->link, target->name);
		strcpy(target->name, name);
		strcpy(target->path, real);
	}
	return true;
}

/* Returns the name or group in a path from the root of a mount, such as locks/NAME, or NULL. */
static const char *name_within(const char *path)
{
	static const char *const folders[] = {"locks/", "leases/", "freezes/"};

	for (size_t i = 0; i < sizeof(folders) / sizeof(folders[0]); i++)
		if (strncmp(path, folders[i], strlen(folders[i])) == 0)
			return path + strlen(folders[i]);
	return NULL;
}

/* Copies NAME from a path such as locks/NAME to target::name, and returns TARGET_LOCK. Returns TARGET_NONE for any other
 * path, and if NAME has options, because advice to give the name alone would drop them. */
static enum target_kind lock_guess(struct target *target, const char *path)
{
	const char *name = name_within(path);

	if (!name || !name_is_group(name) || strlen(name) >= sizeof(target->name))
		return TARGET_NONE;
	strcpy(target->name, name);
	return TARGET_LOCK;
}

/* Does the work of target_guess() for a path of the file system. */
static enum target_kind path_guess(struct target *target, const char *text)
{
	struct mount_line mounted;

	if (*text == '~' || (*text != '/' && !realpath(".", target->path)))
		return TARGET_NONE;
	if (!path_follow(target->path, text, &mounted)) {
		name_make(target->name, target->path);
		return TARGET_FOREIGN;
	}
	const char *inner = target->path + strlen(mounted.point);

	inner += *inner == '/';
	strcpy(target->mount.root, mounted.point);
	return spelling_is_path(inner) ? TARGET_FILE : lock_guess(target, inner);
}

enum target_kind target_guess(struct target *target, const char *text)
{
	if (name_is_group(text))
		return TARGET_NONE;
	const enum misname misname = name_classify(text);

	*target = (struct target){0};
	name_make(target->name, text);
	if (spelling_is_path(text))
		return TARGET_FILE;
	if (misname == MISNAME_PATH)
		return path_guess(target, text);
	if (name_within(text))
		return lock_guess(target, text);
	return misname == MISNAME_TEXT ? TARGET_TEXT : TARGET_NONE;
}

static int path_refuse(const char *text)
{
	struct target meant;
	const enum target_kind kind = target_guess(&meant, text);
	const char *hint = "", *name = "";

	if (kind == TARGET_TEXT) {
		hint = "; to make a name of it, write:";
		name = offer("\t%s", name_advise(text));
	} else if (kind == TARGET_LOCK) {
		hint = "; give the name alone: ";
		name = meant.name;
	} else if (kind == TARGET_FOREIGN) {
		hint = "; give the name that its jobs use, or move the file to run/: " ADVICE_LOCK_FILES;
	}
	say("'%s' is not a name, nor a file in run/ or files/ of a lokt mount%s%s", text, hint,
		name);
	return CODE_USAGE;
}

/* Fills in `target` for an ordinary path, such as ./x.lock. The path determines the mount, so --mount (`where`) must name the
 * same mount if it is given. Returns an exit code. */
static int outer_find(struct target *target, const char *text, const char *where)
{
	struct mount_line mounted, chosen;

	if (!file_locate(target, ".", text, &mounted))
		return path_refuse(text);
	if (where && mount_find(&target->mount, where) < 0)
		return CODE_ERROR;
	if (where && mounts_find(target->mount.root, &chosen) &&
		strcmp(chosen.device, mounted.device) != 0) {
		say("'%s' is in the mount at %s, not in %s; leave out --mount", text, mounted.point,
			chosen.point);
		return CODE_USAGE;
	}
	return mount_find(&target->mount, mounted.point) < 0 ? CODE_ERROR : CODE_OK;
}

/* Sets target::path to the file whose lock has the shortened name target::name, as `lokt status` prints it for a long path.
 * It searches the last folder that the name still shows, and all folders below that. */
static void short_expand(struct target *target)
{
	char folder[PATH_MAX], name[SPELLING_ROOM];
	char *const roots[] = {dirname(strcpy(folder, target->path)), NULL};
	FTS *tree = fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
	const FTSENT *entry;

	while (tree && (entry = fts_read(tree)))
		if (entry->fts_pathlen < PATH_MAX &&
			name_below(name, target->mount.root, entry->fts_path) &&
			strcmp(name, target->name) == 0) {
			strcpy(target->path, entry->fts_path);
			break;
		}
	if (tree)
		fts_close(tree);
}

/* Fills in `target` for a path relative to the mount's root, such as run/x.lock. Returns an exit code. */
static int inner_find(struct target *target, const char *text, const char *where)
{
	char here[PATH_MAX], path[PATH_MAX];
	struct mount_line mounted;

	if (!where && getcwd(here, sizeof(here)) && mounts_find(here, &mounted))
		where = here;
	if (mount_find(&target->mount, where) < 0)
		return CODE_ERROR;
	if (!spelling_read(path, text) || !file_locate(target, target->mount.root, path, &mounted))
		return path_refuse(text);
	strcpy(target->mount.root, mounted.point);
	if (path_is_short(path))
		short_expand(target);
	return CODE_OK;
}

/* Warns if the current directory is in run/ or files/ and has a file called `name`, since the user may have meant that
 * file. */
static void namesake_warn(const char *name)
{
	char path[PATH_MAX], file[SPELLING_ROOM];
	struct mount_line mounted;
	struct stat st;

	if (getcwd(path, sizeof(path)) && mounts_find(path, &mounted) && step_add(path, name) &&
		name_below(file, mounted.point, path) && lstat(path, &st) == 0)
		say("'%s' is taken as a name; for the file %s write ./%s", name, file, name);
}

int target_find(struct target *target, const char *text, bool (*accept)(const char *name),
	const char *where)
{
	*target = (struct target){0};
	if (spelling_is_path(text))
		return inner_find(target, text, where);
	if (strchr(text, '/'))
		return outer_find(target, text, where);
	namesake_warn(text);
	if (!accept(text))
		return CODE_USAGE;
	snprintf(target->name, sizeof(target->name), "%s", text);
	return mount_find(&target->mount, where) < 0 ? CODE_ERROR : CODE_OK;
}

int target_settle(struct target *target, const struct args *args, bool (*accept)(const char *name),
	const char *where)
{
	if (args->noperands != 1)
		return args_refuse(args, "it takes one NAME or PATH");
	return target_find(target, args->operands[0], accept, where);
}

bool target_redirect(const char *command, const char *text, const char *where)
{
	struct target target;
	char word[WORD_QUOTED];

	if (!spelling_is_path(text) && !strchr(text, '/'))
		return false;
	if (target_find(&target, text, spelling_is_path, where) != CODE_OK)
		return true;
	word_quote(word, target.path);
	if (strcmp(command, "unlock") == 0)
		say("cannot unlock %s: a file has no lease, and only its holder can unlock it; to break the lock:\t"
		    "lokt unlock --force %s",
			target.name, word);
	else if (strcmp(command, "renew") == 0)
		say("cannot renew %s: a lock on a file does not expire; to see its holder:\tlokt status %s",
			target.name, word);
	else
		say("cannot %s %s, because lokt %s takes a name like deploy; to lock the file:\tflock %s COMMAND",
			command, target.name, command, word);
	return true;
}

struct lock_view *target_status(const struct target *target)
{
	struct lock_view *status = lock_status(&target->mount, target->name);

	if (!status || !*target->path)
		return status;
	struct mount_view *all = status->removed_locks > 0 ? mount_status(&target->mount)
							   : mount_summary_read(&target->mount);
	struct lock_view **end = &status->removed;

	view_each(lock, all, locks)
		if (lock->deleted && strcmp(lock->name, target->name) == 0) {
			*end = lock;
			end = &lock->next;
		}
	*end = nullptr;
	status->daemon_pid = all ? all->daemon.pid : 0;
	document_adopt(status->document, all);
	return status;
}
