/* See hidden.h. */
#include "hidden.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "core/base/mount_advice.h"
#include "core/base/word.h"
#include "fs/os/placeholders.h"
#include "fs/store/state_file.h"
#include "fs/system/proc/fuser.h"
#include "fs/system/message.h"

/* Adds the name of each entry of `dir` to `found`, except for the placeholders. */
static void names_find(int dir, struct sample *found)
{
	DIR *entries = folder_list(dir);
	const struct dirent *entry;

	while (entries && (entry = readdir(entries)))
		if (entry_is_ordinary(dir, entry->d_name))
			sample_add(found, entry->d_name);
	if (entries)
		closedir(entries);
}

/* Returns true if `dir` has the entry `name`. Does not follow a symbolic link, which may lead into the new mount: that
 * has no server yet, so the call would hang. */
static bool entry_exists(int dir, const char *name)
{
	struct stat st;

	return fstatat(dir, name, &st, AT_SYMLINK_NOFOLLOW) == 0 && entry_is_ordinary(dir, name);
}

void hidden_warn(int dir, const char *mountpoint)
{
	char device[32], names[SAMPLE_TEXT], users[SAMPLE_TEXT];
	struct sample files = {0}, processes = {0};
	const char *overlap = "";

	names_find(dir, &files);
	if (files.count == 0)
		return;
	if (entry_exists(dir, "run") || entry_exists(dir, "locks"))
		overlap = "; " ADVICE_OVERLAP;
	fuser_device(dir, device);
	fuser_find(&(struct fuser){.device = device, .below = mountpoint}, &processes);
	sample_spell(&files, names);
	sample_spell(&processes, users);
	if (processes.count > 0)
		message(LOG_WARNING,
			"%s was not empty: the mount hides %s, with files open in %s; "
			"locks taken there have no effect, so restart these processes%s",
			mountpoint, names, users, overlap);
	else
		message(LOG_WARNING,
			"%s was not empty: the mount hides %s; "
			"start jobs that use locks only after mounting%s",
			mountpoint, names, overlap);
}

void hidden_protect(int dir, const char *mountpoint)
{
	char word[WORD_QUOTED];

	if (placeholders_make(dir, mountpoint) != EACCES)
		return;
	word_quote(word, mountpoint);
	message(LOG_WARNING,
		"cannot leave links in %s, since the daemon may not write there; "
		"while nothing is mounted, a job could create its lock files on the disk; "
		"to make the links, run as root:\tlokt unmount %s && lokt mount %s",
		mountpoint, word, word);
}
