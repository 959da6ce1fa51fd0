/* See state_dir_scan.h. */
#include "state_dir_scan.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "core/base/linux.h"
#include "fs/log/recovery.h"
#include "fs/store/directory.h"
#include "fs/store/member.h"
#include "fs/store/segment.h"
#include "fs/store/state_file.h"
#include "fs/store/watermark.h"
#include "fs/system/message.h"
#include "note_places.h"
#include "notes_read.h"

#define TAIL (CHAIN_HEX + 3) /* a line ends with its hash, a quote, a brace and a newline */

/* Fills in the rest of `found`, whose path is already set. Returns false if no record connects that directory with the
 * mount point. */
static bool candidate_dir_read(struct candidate_dir *found, const char *mountpoint)
{
	const char *path = found->state.path;

	found->since_ns = notes_read_since(path, mountpoint);
	found->closed = found->since_ns == 0 && errno == EACCES;
	found->of_unit = place_of_unit(path, mountpoint) != NULL;
	if (!found->noted && !found->since_ns && !(found->closed && found->of_unit))
		return false;
	occupant_trace_read(path, &found->trace);
	found->match = mark_judge(path, &found->mark);
	return true;
}

/* Adds the directory `name` in `base` to the scan, if a record connects it with the mount point. An empty name means
 * `base` itself, and a STATE_LINK means its target. */
static void entry_search(
	struct state_dir_scan *scan, const char *mountpoint, const char *base, const char *name)
{
	struct candidate_dir found = {0};
	char path[PATH_MAX];

	if (snprintf(path, sizeof(path), "%s%s%s", base, *name ? "/" : "", name) >= PATH_MAX)
		return;
	if (strncmp(name, STATE_LINK, strlen(STATE_LINK)) != 0 ||
		readlink(path, found.state.path, PATH_MAX - 1) < 0)
		strcpy(found.state.path, path);
	/* state_dir_scan::own has that directory already, and judging its mark again could take a second. */
	if (strcmp(found.state.path, scan->own.state.path) == 0 && scan->own.match != MARK_OTHER &&
		scan->own.since_ns)
		return;
	if (candidate_dir_read(&found, mountpoint))
		array_add(&scan->found, found);
}

static void base_search(struct state_dir_scan *scan, const char *mountpoint, const char *base)
{
	DIR *dir = base ? opendir(base) : NULL;
	const struct dirent *entry;

	if (!dir)
		return;
	entry_search(scan, mountpoint, base, "");
	while ((entry = readdir(dir)))
		if (entry->d_name[0] != '.' && entry->d_type != DT_REG)
			entry_search(scan, mountpoint, base, entry->d_name);
	closedir(dir);
}

/* Writes the default state directory of the mount point's owner into `base`, and returns it. Returns NULL if the owner
 * is root, is this process's user, or cannot be found. */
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

void state_dir_scan_read(const struct options *options, struct state_dir_scan *scan)
{
	const char *mountpoint = options->mountpoint;
	struct candidate_dir noted = {.noted = true};
	char base[PATH_MAX], *own = geteuid() == 0 ? NULL : directory_default();

	*scan = (struct state_dir_scan){.own.match = MARK_NONE};
	snprintf(scan->own.state.path, PATH_MAX, "%s", options->state);
	notes_read_state(mountpoint, &noted.state);
	scan->own.noted = *noted.state.path && !*noted.state.cluster &&
		place_is_same(noted.state.path, options->state);
	candidate_dir_read(&scan->own, mountpoint);
	if (*noted.state.path && !scan->own.noted && candidate_dir_read(&noted, mountpoint))
		array_add(&scan->found, noted);
	base_search(scan, mountpoint, DIRECTORY_OF_ROOT);
	base_search(scan, mountpoint, own);
	base_search(scan, mountpoint, place_in_home(mountpoint, base));
	base_search(scan, mountpoint, base_of_owner(mountpoint, base));
	free(own);
}

void state_dir_scan_finish(struct state_dir_scan *scan)
{
	array_finish(&scan->found);
}

void state_dir_scan_remaining(struct candidate_dir *found)
{
	int dir = open(found->state.path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	struct remaining_locks *remaining = &found->remaining;
	struct member member;

	if (dir < 0)
		*remaining = (struct remaining_locks){.kind = REMAINING_SHUT, .err = errno};
	else if (member_read(dir, &member) == 0)
		snprintf(found->state.cluster, sizeof(found->state.cluster), "%s", member.name);
	else if (!*found->state.cluster && directory_in_use(dir))
		remaining->kind = REMAINING_IN_USE;
	else if (!*found->state.cluster)
		remaining->err = recovery_peek(dir, &remaining->live, &(uint64_t){0});
	file_close(&dir);
}

struct former_state state_dir_scan_former(struct named_state *state, const char *mountpoint)
{
	struct former_state former = {.path = state->path, .chosen = place_is_chosen(state->path)};
	int dir = open(state->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	const bool closed = dir < 0 && errno == EACCES;
	struct member member;
	struct stat lock;

	former.empty = !closed && !directory_has_state(state->path);
	former.foreign = closed ||
		(fstatat(dir, DIRECTORY_LOCK, &lock, AT_SYMLINK_NOFOLLOW) == 0 &&
			(lock.st_uid != geteuid() || !notes_read_since(state->path, mountpoint)));
	if (dir >= 0 && member_read(dir, &member) == 0) {
		snprintf(state->cluster, sizeof(state->cluster), "%s", member.name);
		former.host = member.host;
		former.joined = member.count;
	}
	former.cluster = *state->cluster ? state->cluster : NULL;
	file_close(&dir);
	return former;
}

/* Returns true if the log file does not have the noted line's hash where that line ended. Returns false if the file
 * cannot be read, which is left to the log's recovery. */
static bool line_differs(int dir, const struct segment *segment, const struct progress *noted)
{
	int fd = segment_open(dir, segment, O_RDONLY);
	char tail[TAIL];
	const bool differs = fd >= 0 &&
		file_read(fd, tail, TAIL, (off_t)(noted->end - TAIL - segment->start)) == TAIL &&
		memcmp(tail, noted->line.h, CHAIN_HEX) != 0;

	file_close(&fd);
	return differs;
}

bool state_dir_scan_log(
	int dir, const char *path, const struct progress *noted, struct log_look *look)
{
	struct segment *segments = NULL;

	*look = (struct log_look){0};
	if (!segments_find(dir, &segments, &look->segments)) {
		message(LOG_ERR, "cannot list the log in %s: %s", path, strerror(errno));
		free(segments);
		return false;
	}
	const struct segment *segment = noted && noted->end >= TAIL
		? segments_at(segments, look->segments, noted->end - TAIL)
		: NULL;

	look->end = note_end(dir);
	look->covers = segment != NULL;
	look->reaches = segment && segment_end(segment) >= noted->end;
	look->differs = look->reaches && line_differs(dir, segment, noted);
	free(segments);
	return true;
}
