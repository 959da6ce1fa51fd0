/* See cron_account.h. */
#include "cron_account.h"

#include <errno.h>
#include <grp.h>
#include <limits.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/str.h"
#include "client/mount/timed_call.h"
#include "crontab.h"
#include "skip_reason.h"

#define CHECK_MS 60000 /* the limit for checking one line; a user's home may hang */

/* Returns true if a user other than root may change this file or directory. A sticky directory of root's, such as /tmp,
 * counts as safe, because other users cannot replace root's files in it. */
static bool others_may_change(const struct stat *st)
{
	if (st->st_uid != 0)
		return true;
	if (S_ISLNK(st->st_mode) || (S_ISDIR(st->st_mode) && (st->st_mode & S_ISVTX)))
		return false;
	return (st->st_mode & S_IWOTH) || ((st->st_mode & S_IWGRP) && st->st_gid != 0);
}

const char *replaceable_part_find(const char *path)
{
	const int len = (int)(strrchr(path, '/') - path);
	const char *parent = len ? str("%.*s", len, path) : "/";
	char target[PATH_MAX] = "";
	struct stat st;

	if (lstat(path, &st) != 0 || others_may_change(&st))
		return path;
	if (strcmp(path, "/") == 0)
		return NULL;
	const char *part = replaceable_part_find(parent);

	if (part || !S_ISLNK(st.st_mode))
		return part;
	if (readlink(path, target, sizeof(target) - 1) < 0)
		return path;
	return replaceable_part_find(
		*target == '/' ? str("%s", target) : str("%s/%s", parent, target));
}

/* Calls skip_reason_find() as the user of a crontab line, so it must run in a child process. Returns an allocated copy
 * of the reason to skip the line, "" if there is none, or NULL with errno set. */
static char *user_check(const void *data)
{
	const struct cron_candidate *candidate = data;
	const struct cron_line *line = candidate->line;
	const struct passwd *account = getpwnam(line->user);

	if (!account)
		return strdup("the word after its schedule is not a user of this host");
	const uid_t uid = account->pw_uid;
	const gid_t gid = account->pw_gid;

	if (initgroups(line->user, gid) != 0 || setgid(gid) != 0 || setuid(uid) != 0 ||
		setenv("HOME", line->variables.home, true) != 0)
		return NULL;
	const char *note = skip_reason_find(candidate);

	return strdup(note ? note : "");
}

const char *skip_reason_find_as_user(const struct cron_candidate *candidate)
{
	if (!candidate->line->user)
		return skip_reason_find(candidate);
	char *text = timed_call_with(CHECK_MS, -1, user_check, candidate);

	if (!text)
		return str("it cannot be checked as its user: %s", strerror(errno));
	const char *note = *text ? str("%s", text) : NULL;

	free(text);
	return note;
}
