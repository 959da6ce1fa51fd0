/* See own_point.h. */
#include "own_point.h"

#include <errno.h>
#include <fnmatch.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "base/output.h"
#include "base/str.h"
#include "core/base/linux.h"
#include "mounts.h"
#include "remount.h"
#include "setup.h"

bool own_home_is_remote(void)
{
	const char *home = geteuid() != 0 ? setup_home() : NULL;
	struct statfs fs;

	return home && statfs(home, &fs) == 0 && magic_is_remote((uint32_t)fs.f_type);
}

bool own_point_link(char link[PATH_MAX])
{
	const char *home = geteuid() != 0 ? setup_home() : NULL;
	char local[PATH_MAX];

	snprintf(local, sizeof(local), "%s/.local", home ? home : "");
	path_resolve(link, local);
	text_append(link, PATH_MAX, "/mnt");
	return home;
}

/* If `point` is directly inside `folder`, returns its last component with the leading slash. Otherwise returns NULL. */
static const char *child_name(const char *point, const char *folder)
{
	const char *slash = strrchr(point, '/');

	return mounts_is_within(point, folder) && slash == point + strlen(folder) ? slash : NULL;
}

/* Accepts any uid in the link's target, because the link may have been restored from a machine where the user had another
 * uid. */
bool own_point_is_linked(const char *point)
{
	char link[PATH_MAX], target[PATH_MAX] = "";

	return own_point_link(link) && readlink(link, target, sizeof(target) - 1) > 0 &&
		fnmatch("/run/user/*/lokt-mnt", target, FNM_PATHNAME) == 0 &&
		(child_name(point, link) || child_name(point, target));
}

const char *own_point_spell(char out[PATH_MAX], const char *point)
{
	if (!own_point_is_linked(point))
		return strcpy(out, point);
	own_point_link(out);
	text_append(out, PATH_MAX, "%s", strrchr(point, '/'));
	return out;
}

bool own_point_is_in_home(const char *point)
{
	char link[PATH_MAX];
	const char *name = own_point_link(link) ? child_name(point, link) : NULL;

	return name && strcmp(name, "/lokt") == 0 && !own_point_is_linked(point);
}

/* Returns 0 if the entry exists, or else an errno. */
static int entry_check(const char *folder, const char *name)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%s", folder, name);
	return access(path, F_OK) == 0 ? 0 : errno;
}

const char *own_user_name(void)
{
	const struct passwd *user = getpwuid(geteuid());

	return user ? user->pw_name : "?";
}

bool own_systemd_lingers(void)
{
	return entry_check("/var/lib/systemd/linger", own_user_name()) == 0;
}

bool own_systemd_is_usable(void)
{
	const struct passwd *user = getpwuid(geteuid());
	char account[PATH_MAX], home[PATH_MAX];

	if (geteuid() == 0 || !user || !setup_home() || !systemd_runs())
		return false;
	path_resolve(account, user->pw_dir);
	path_resolve(home, setup_home());
	return strcmp(account, home) == 0;
}

#define LINGER "sudo loginctl enable-linger %s && "

/* Returns the shell commands that move the user's mount out of the home. The result lasts until str_release(). The `;` makes
 * them mount again even if rmdir fails because of other files. They must not be suggested for a shared home, where rmdir would
 * detach the other machines' mounts. */
static const char *move_text(void)
{
	const char *lokt = remount_words("lokt", false);

	return str("%s unmount --forget ~" SETUP_OWN_POINT " && rmdir ~" SETUP_OWN_POINT
		   " ~/.local/mnt; %s mount",
		lokt, lokt);
}

void own_linger_advise(char *out, size_t room, const char *point)
{
	char name[WORD_QUOTED], word[WORD_QUOTED], known[PATH_MAX];
	const char *lokt = remount_words("lokt", false);

	word_quote(name, own_user_name());
	if (own_point_is_in_home(point) && !own_home_is_remote())
		snprintf(out, room, LINGER "%s --boot", name, move_text());
	else
		snprintf(out, room, LINGER "%s mount --boot %s", name, lokt,
			word_quote(word, own_point_spell(known, point)));
}

/* If the mount starts at boot, the advised commands include --boot, because --forget drops that setting. */
void own_point_advise(char *out, size_t room, const char *point)
{
	char instance[INSTANCE_MAX + 1], wanted[PATH_MAX], line[REMOUNT_TEXT];
	struct stat st;

	snprintf(out, room, "exclude ~/.local/mnt from your backups");
	if (!own_systemd_is_usable() || own_home_is_remote() || !instance_escape(instance, point))
		return;
	snprintf(wanted, sizeof(wanted), OWN_WANTS "/" OWN_PREFIX "%s.service", setup_home(),
		instance);
	if (own_systemd_lingers())
		snprintf(line, sizeof(line), "%s%s", move_text(),
			lstat(wanted, &st) == 0 ? " --boot" : "");
	else
		own_linger_advise(line, sizeof(line), point);
	text_append_whole(out, room, "%s", offer(", or move the mount:\t%s", line));
}

/* A backup that failed inside the mount has only some of its folders, so leases/ is not required if the folder is named lokt.
 * The malformed name "x@=" tells a copy from a mount: a plain folder gives ENOENT, but a mount gives another errno, even if
 * another file system exports it. */
bool point_is_copy(const char *path)
{
	struct mount_line mounted;

	return !mounts_find(path, &mounted) && strcmp(mounted.point, path) != 0 &&
		entry_check(path, "locks/") == 0 && entry_check(path, "locks/x@=") == ENOENT &&
		(entry_check(path, "leases/") == 0 || fnmatch("*/lokt", path, 0) == 0);
}

/* The advice renames the copy instead of removing it. The copy is read-only, like the root of a mount, but its owner can
 * still rename it within its parent folder. */
void point_copy_advise(char *out, size_t room, const char *path)
{
	char word[WORD_QUOTED];

	word_quote(word, path);
	snprintf(out, room, "rename it, and mount again");
	text_append_whole(out, room, "%s",
		offer(":\tmv -T %s %s.copy && %s mount %s", word, word,
			remount_words("lokt", false), word));
}
