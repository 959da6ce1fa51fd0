/* See near.h. */
#include "near.h"

#include <ctype.h>
#include <dirent.h>
#include <fnmatch.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/output.h"
#include "base/str.h"
#include "client/freeze.h"
#include "client/mount/mount.h"
#include "client/mount/name.h"
#include "client/records.h"
#include "client/view/view.h"
#include "core/base/word.h"

#define SOURCE_NAMES 2048
#define TYPOS_MAX 2
#define NAMESAKES_MAX 3
#define CRON_HASH "-[0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f]"

struct search {
	const char *typed, *nearest;
	unsigned distance;
};

static bool is_plain(const char *name)
{
	return *name != '.' && !name[strspn(name, WORD_PLAIN)] && strlen(name) < NAME_TEXT;
}

static int name_compare(const void *left, const void *right)
{
	return strcmp(left, right);
}

void known_finish(struct known *known)
{
	tdestroy(known->tree, free);
	*known = (struct known){0};
}

/* Adds a copy of `name` to the set, unless it is there already or is not a plain lock name. If there is no memory, the
 * name is left out, which at worst loses a spelling hint. */
static void name_insert(struct known *known, const char *name)
{
	if (tfind(name, &known->tree, name_compare) || !is_plain(name))
		return;
	char *copy = strdup(name);

	if (copy && tsearch(copy, &known->tree, name_compare))
		known->count++;
	else
		free(copy);
}

void known_add(struct known *known, const char *name)
{
	if (known->count < SOURCE_NAMES)
		name_insert(known, name);
}

/* Adds up to SOURCE_NAMES names from a folder of the mount. A folder that cannot be read is ignored. */
static void folder_add(struct known *known, const struct mount *mount, const char *folder)
{
	char path[PATH_MAX];
	DIR *stream = mount_path(mount, "", folder, path) == 0 ? opendir(path) : NULL;
	const struct dirent *entry;

	if (!stream)
		return;
	for (size_t count = 0; count < SOURCE_NAMES && (entry = readdir(stream)); count++)
		name_insert(known, entry->d_name);
	closedir(stream);
}

/* Returns true if the lock `name` is in use, frozen, declared or recorded as a job, or if its status cannot be read. It
 * asks for the name directly, because folder_add() may stop before reaching it. A freeze of the whole mount does not
 * count. */
static bool mount_knows(const struct mount *mount, const char *name)
{
	struct lock_view *status = lock_status_read(mount, name);
	const bool knows = !status || status->holders || status->nwaiters > 0 || status->cooldown ||
		freezes_have(status, name) ||
		(status->declared && strcmp(status->declared->name, name) == 0);

	view_free(status);
	return knows || records_have(mount, name);
}

/* Copies the part of `name` from `start` to `end`, at most WORD_MAX characters, for word_closer(): in lower case, and
 * with a dash for each underscore. */
static void name_fold(char out[WORD_MAX + 1], const char *name, size_t start, size_t end)
{
	size_t len = 0;

	for (size_t at = start; at < end; at++)
		out[len++] = name[at] == '_' ? '-' : (char)tolower((unsigned char)name[at]);
	out[len] = '\0';
}

/* Returns true if `typed` may be a typo for `name` and their edit distance is below `*distance`, which it then lowers.
 * word_closer() takes only short words, so long names are first cut by the characters that they share at the start and
 * the end. */
static bool name_closer(const char *typed, const char *name, unsigned *distance)
{
	size_t start = 0, typed_end = strlen(typed), name_end = strlen(name);
	char left[WORD_MAX + 1], right[WORD_MAX + 1];

	if (MAX(typed_end, name_end) - MIN(typed_end, name_end) > TYPOS_MAX)
		return false;
	while (MAX(typed_end, name_end) - start > WORD_MAX) {
		if (typed[start] == name[start]) {
			start++;
		} else if (typed[typed_end - 1] == name[name_end - 1]) {
			typed_end--;
			name_end--;
		} else {
			return false;
		}
	}
	name_fold(left, typed, start, typed_end);
	name_fold(right, name, start, name_end);
	return word_closer(left, right, distance);
}

/* Records the node's name in the search if it is the closest so far. twalk_r(3) visits each name exactly once as
 * `postorder` or `leaf`, in sorted order. */
static void name_visit(const void *node, VISIT visit, void *data)
{
	const char *name = *(const char *const *)node;
	struct search *search = data;

	if ((visit == postorder || visit == leaf) && strcmp(name, search->typed) != 0 &&
		name_closer(search->typed, name, &search->distance))
		search->nearest = name;
}

const char *known_nearest(const struct known *known, const char *name)
{
	struct search search = {.typed = name, .distance = TYPOS_MAX + 1};

	twalk_r(known->tree, name_visit, &search);
	return search.nearest;
}

void known_near_say(struct known *known, const struct mount *mount, const char *name)
{
	if (!hints_are_wanted() || !is_plain(name) || mount_knows(mount, name))
		return;
	if (!known->listed) {
		folder_add(known, mount, "jobs");
		folder_add(known, mount, "locks");
		known->listed = true;
	}
	const char *nearest = known_nearest(known, name);

	if (nearest)
		say("%s is not a known name; the nearest is %s", name, nearest);
}

void near_say(const struct mount *mount, const char *name)
{
	struct known known = {0};

	known_near_say(&known, mount, name);
	known_finish(&known);
}

/* Returns true if `job` looks like a name that lokt cron made from `name`, such as billing-dcb118 for billing. A
 * subcommand may precede the hash, and a host name may follow it. */
static bool is_cron_namesake(const char *job, const char *name)
{
	const size_t len = strlen(name);

	if (strncmp(job, name, len) != 0 || job[len] != '-')
		return false;
	return fnmatch("*" CRON_HASH, job + len, 0) == 0 ||
		fnmatch("*" CRON_HASH "-*", job + len, 0) == 0;
}

static bool is_watched(const struct mount *mount, const char *name)
{
	struct records *records = records_about(mount, name);
	bool watched = false;

	view_each(record, records, jobs)
		watched |= strcmp(record->name, name) == 0 && record->watched;
	view_free(records);
	return watched;
}

/* It lists jobs/, since the names alone are a small part of jobs.json. */
void cron_namesakes_say(const struct mount *mount, const char *name)
{
	char path[PATH_MAX];

	if (!hints_are_wanted() || !is_plain(name) || mount_path(mount, "", "jobs", path) != 0)
		return;
	DIR *stream = opendir(path);
	const char *jobs = "";
	int count = 0;

	for (const struct dirent *entry; stream && (entry = readdir(stream));)
		if (is_cron_namesake(entry->d_name, name) && is_watched(mount, entry->d_name) &&
			count++ < NAMESAKES_MAX)
			jobs = str_join(", ", jobs, str("%s", entry->d_name));
	if (stream)
		closedir(stream);
	if (count > 0)
		say("%s does not cover the job%s %s%s; a job's lock has its full name", name,
			str_plural(count), jobs,
			str_if(count > NAMESAKES_MAX, " and %d more", count - NAMESAKES_MAX));
}
