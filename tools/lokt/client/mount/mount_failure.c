/* Says why a mount fails or refuses, and what to do. See mount.h. */
#include "mount.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <unistd.h>

#include "base/output.h"
#include "base/str.h"
#include "base/system.h"
#include "base/user.h"
#include "caller.h"
#include "client/setup/mounts.h"
#include "client/setup/remount.h"
#include "core/base/mount_advice.h"

void mount_blindness_say(const struct mount *mount)
{
	if (mounts_miss_next(mount->root))
		say("if the daemon runs outside this container, its next mount will not show at "
		    "%s; " MOUNTS_PROPAGATE,
			mount->root);
}

/* Tells the owner of a private mount that their primary group is not `mounted`, with which they have mounted it. */
static const char *group_advice(int64_t mounted)
{
	char theirs[USER_TEXT], ours[USER_TEXT];

	group_spell(theirs, mounted);
	group_spell(ours, gid_outside(getegid()));
	return str(
		"it was mounted with the primary group %s, but yours is now %s, as after newgrp or sg; "
		"open the mount to all users with -o allow_other, or return to that group: newgrp %s",
		theirs, ours, theirs);
}

/* Without allow_other, FUSE admits only a process that has both the user and the primary group of whoever mounted. */
const char *mount_denial_cause(const struct mount *mount)
{
	struct mount_line mounted;
	char parent[PATH_MAX];

	snprintf(parent, sizeof(parent), "%s", mount->root);
	if (!mounts_find(mount->root, &mounted) || access(dirname(parent), X_OK) != 0)
		return "";
	if (mounted.allow_other)
		return ADVICE_SECURITY_MODULE;
	if (mounted.owner != uid_outside(geteuid()))
		return "";
	if (mounted.group != gid_outside(getegid()))
		return group_advice(mounted.group);
	return ADVICE_SECURITY_MODULE;
}

const char *mount_writable_advice(const struct mount *mount)
{
	if (mounts_in_service())
		return str("in a systemd unit, add ReadWritePaths=%s", mount->root);
	return str("make %s writable in the settings of this sandbox or container", mount->root);
}

void mount_failure_say(const struct mount *mount, int err)
{
	const char *cause = err == EACCES ? mount_denial_cause(mount) : "";
	char text[REMOUNT_TEXT];

	if (err == ENOTCONN || err == ECONNABORTED) {
		mount_blindness_say(mount);
		remount_advise(text, mount->root, true);
		say("the daemon of the mount at %s is gone; %s", mount->root, text);
	} else if (err == EIO) {
		word_quote(text, mount->root);
		say("the mount at %s fails: its server keeps crashing (see the system log); "
		    "restart it with:\t%s --upgrade %s;\vor unmount it with:\t%s -uz %s",
			mount->root, remount_program(mount->root), text, fusermount_find().command,
			text);
	} else if (*cause) {
		say("permission denied: %s; %s", mount->root, cause);
	} else if (err == EACCES && mounts_in_container()) {
		say("permission denied: %s was mounted without -o allow_other, so only its owner can use it, or you may not enter a parent directory; run this container as the mount's owner "
		    "(rootless Podman: --userns=keep-id, and no -u)",
			mount->root);
	} else if (err == EACCES) {
		say("permission denied: %s was mounted without -o allow_other, so only its owner can use it, or you may not enter a parent directory; to start a lock service of your own:\t%s mount",
			mount->root, remount_words("lokt", false));
	} else if (err == ENOLCK) {
		say("%s: " MOUNT_NO_VIEWS, mount->root);
	} else if (err == EROFS) {
		say("the mount is read-only here; %s", mount_writable_advice(mount));
	} else {
		remount_advise(text, mount->root, false);
		say("%s is not a lokt mount; %s", mount->root, text);
	}
}

/* Returns 0 if the file opens with these flags, or else the errno. */
static int open_error(const char *path, int flags)
{
	const int fd = open(path, flags | O_CLOEXEC);

	if (fd < 0)
		return errno;
	close(fd);
	return 0;
}

/* The daemon lets every user open the file renew for writing. If that open gets EACCES too, a sandbox has denied it. */
int mount_write_error(const struct mount *mount, int err)
{
	char path[PATH_MAX];

	if (err != EACCES || mount_path(mount, "", "renew", path) != 0)
		return err;
	return open_error(path, O_WRONLY) == EACCES && open_error(path, O_RDONLY) == 0 ? EROFS
										       : err;
}
