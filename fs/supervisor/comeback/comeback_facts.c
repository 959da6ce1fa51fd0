/* See comeback_facts.h. */
#include "comeback_facts.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "fs/store/directory.h"
#include "fs/store/member.h"
#include "fs/store/state_file.h"
#include "progress.h"

/* Inspects the directory of `served`, and corrects its cluster. The result points into `served`. */
static struct former_state former_read(struct served *served, const char *mountpoint)
{
	struct former_state former = {.path = served->state};
	int dir = open(served->state, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	const bool closed = dir < 0 && errno == EACCES;
	struct member member;
	struct stat lock;

	former.empty = !closed && !directory_has_state(served->state);
	former.foreign = closed ||
		(fstatat(dir, DIRECTORY_LOCK, &lock, AT_SYMLINK_NOFOLLOW) == 0 &&
			(lock.st_uid != geteuid() || !served_since(served->state, mountpoint)));
	if (dir >= 0 && member_read(dir, &member) == 0) {
		snprintf(served->cluster, sizeof(served->cluster), "%s", member.name);
		former.host = member.host;
		former.joined = member.count;
	}
	former.cluster = *served->cluster ? served->cluster : NULL;
	file_close(&dir);
	return former;
}

/* Finds the directory that the notes name. Returns false if there is no note of this machine. The note of progress is the
 * safer one, since it has several places. But earlier releases do not always write it. */
static bool noted_find(struct options options, char *likely, struct served *noted)
{
	struct progress progress;

	if (directory_is_remote(options.mountpoint))
		return false;
	const bool has_note = served_noted(options.mountpoint, noted);

	options.state = likely;
	if (!progress_last(&options, &progress))
		return has_note;
	if (has_note && served_same_place(noted->state, likely) &&
		served_since(likely, options.mountpoint) / 1000000 > progress.wall_ms)
		return true;
	strcpy(noted->state, progress.state);
	snprintf(noted->cluster, sizeof(noted->cluster), "%s", progress_cluster(&progress));
	return true;
}

/* Replaces `path` by `other` if both lead to one directory, so that strcmp() finds them equal. */
static void spelling_match(char path[PATH_MAX], const char *other)
{
	if (served_same_place(path, other))
		snprintf(path, PATH_MAX, "%s", other);
}

const struct comeback *comeback_facts(
	const struct options *options, enum state_choice choice, const struct served *latest)
{
	static struct served noted, found;
	static struct comeback facts;

	facts = (struct comeback){
		.choice = choice, .state = options->state, .cluster = options->uplink.cluster};
	if (latest && latest->match > MARK_UNCERTAIN) {
		found = *latest;
		spelling_match(found.state, options->state);
		facts.latest = former_read(&found, options->mountpoint);
	}
	char *likely = facts.latest.path ? found.state : options->state;

	if (!noted_find(*options, likely, &noted))
		return &facts;
	spelling_match(noted.state, options->state);
	spelling_match(noted.state, likely);
	/* A user may name another directory because the disk of the noted one hangs. */
	if (choice == STATE_BY_USER && strcmp(noted.state, options->state) != 0)
		return &facts;
	/* In a shared home, the note may be another machine's. */
	if (strcmp(noted.state, likely) == 0 || mark_judge(noted.state, &noted.mark) >= MARK_OURS)
		facts.noted = former_read(&noted, options->mountpoint);
	return &facts;
}
