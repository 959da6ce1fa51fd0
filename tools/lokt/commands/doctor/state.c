/* The state directory: its rights, and the room in it. */
#include "doctor.h"

#include <dirent.h>
#include <errno.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/vfs.h>
#include <time.h>
#include <unistd.h>

#include "base/duration.h"
#include "core/base/loss.h"

#define MIB (1024ULL * 1024)
#define SPACE_LEAST (64 * MIB)
#define SPACE_LOW (16 * MIB) /* below this the log may stop growing */
#define INODES_LEAST 64

static void rights_of(struct doctor *doctor, const struct stat *st)
{
	const char *dir = doctor->state;

	if (st->st_uid != doctor->uid)
		doctor_add(doctor, LEVEL_WARN, "state", "give it to the daemon's user with chown",
			"%.200s is of uid %d, the daemon of uid %d", dir, (int)st->st_uid,
			(int)doctor->uid);
	else if (st->st_mode & (S_IWGRP | S_IWOTH))
		doctor_add(doctor, LEVEL_FAIL, "state", "run chmod go-w on it",
			"other users can write to %.200s (mode %o) and change the log", dir,
			st->st_mode & 07777U);
	else
		doctor_add(
			doctor, LEVEL_OK, "state", "", "only the daemon can write to %.200s", dir);
}

/* Returns audit_max, or 0 if the metrics do not give it. */
static unsigned long long history_wanted(const struct doctor *doctor)
{
	static const char name[] = "\nlokt_log_max_bytes ";
	char *metrics = doctor_metrics(doctor);
	const char *line = metrics ? strstr(metrics, name) : NULL;
	const unsigned long long bytes = line ? strtoull(line + strlen(name), NULL, 10) : 0;

	free(metrics);
	return bytes;
}

/* Returns the bytes of all files in the state directory whose names begin with `prefix`. */
static unsigned long long files_size(const struct doctor *doctor, const char *prefix)
{
	DIR *dir = opendir(doctor->state);
	const struct dirent *entry;
	unsigned long long bytes = 0;
	struct stat st;

	while (dir && (entry = readdir(dir)))
		if (strncmp(entry->d_name, prefix, strlen(prefix)) == 0 &&
			fstatat(dirfd(dir), entry->d_name, &st, 0) == 0)
			bytes += (unsigned long long)st.st_size;
	if (dir)
		closedir(dir);
	return bytes;
}

static void bytes_check(struct doctor *doctor, unsigned long long free_bytes)
{
	const unsigned long long wanted = history_wanted(doctor);
	const unsigned long long room = free_bytes + files_size(doctor, "log.");

	if (!wanted && free_bytes < SPACE_LEAST)
		doctor_add(doctor, free_bytes < MIB ? LEVEL_FAIL : LEVEL_WARN, "space",
			doctor->status && doctor->status->cluster
				? "free some space, or this host's audit log gets a gap"
				: "free some space: this daemon grants no locks on a full disk",
			"%llu MiB are free for the log", free_bytes / MIB);
	else if (free_bytes < SPACE_LOW)
		doctor_add(doctor, LEVEL_WARN, "space",
			"free some space: on a full disk the log gives up its oldest history, and "
			"writes to files fail; on some file systems locks stop too",
			"%llu MiB are free for the log", free_bytes / MIB);
	else if (room < wanted + SPACE_LOW)
		doctor_add(doctor, LEVEL_WARN, "space",
			"free some space or lower audit_max, or the log gives up its oldest "
			"history early",
			"%llu MiB are free for the log: room for %llu of the %llu MiB of audit_max",
			free_bytes / MIB, (room - SPACE_LOW) / MIB, wanted / MIB);
	else
		doctor_add(doctor, LEVEL_OK, "space", "", "%llu MiB are free for the log",
			free_bytes / MIB);
}

static void space_check(struct doctor *doctor)
{
	struct statvfs fs;

	if (statvfs(doctor->state, &fs) != 0)
		return;
	bytes_check(doctor, (unsigned long long)fs.f_bavail * fs.f_frsize);
	if (fs.f_files > 0 && fs.f_favail < INODES_LEAST)
		doctor_add(doctor, LEVEL_WARN, "inodes",
			"delete some files, or the log gives up its oldest history",
			"only %llu inodes are free in %.200s", (unsigned long long)fs.f_favail,
			doctor->state);
}

/* Memory forgets freezes, leases and the high-water mark of tokens. */
static void lasting_check(struct doctor *doctor)
{
	struct statfs fs;

	if (statfs(doctor->state, &fs) == 0 &&
		(fs.f_type == TMPFS_MAGIC || (unsigned int)fs.f_type == RAMFS_MAGIC))
		doctor_add(doctor, LEVEL_WARN, "state", "mount with -o state=DIR on a disk",
			"%.200s is in memory: %s are lost at a reboot", doctor->state,
			doctor->status && doctor->status->cluster ? "this host's ids and audit log"
								  : "tokens, freezes and leases");
}

/* What failed its check was put there, for somebody to look at. */
static void set_aside_check(struct doctor *doctor, const char *path, const char *what)
{
	DIR *dir = opendir(path);
	const struct dirent *entry;
	char first[NAME_MAX + 1] = "";
	int count = 0;

	while (dir && (entry = readdir(dir)))
		if (strncmp(entry->d_name, "set-aside.", 10) == 0 &&
			!strstr(entry->d_name, LOSS_UNSYNCED) && count++ == 0)
			snprintf(first, sizeof(first), "%s", entry->d_name);
	if (dir)
		closedir(dir);
	if (count > 0)
		doctor_add(doctor, LEVEL_WARN, "state",
			"check the disk, and move these files elsewhere",
			"%s were saved: %d, such as %s", what, count, first);
}

/* A start that found the log gone or replaced has left a note, which stays until the operator removes it. */
static void loss_check(struct doctor *doctor)
{
	char path[sizeof(doctor->state) + sizeof(LOSS_NOTE)], text[LOSS_TEXT] = "";
	char todo[FINDING_TEXT], age[DURATION_TEXT];
	enum loss loss;
	uint64_t token;
	struct stat st;

	snprintf(path, sizeof(path), "%s/" LOSS_NOTE, doctor->state);
	if (lstat(path, &st) != 0 || readlink(path, text, sizeof(text) - 1) < 0 ||
		(loss = loss_parse(text, &token)) == LOSS_NONE)
		return;
	duration_spell(age, (int64_t)(time(NULL) - st.st_mtime) * 1000);
	snprintf(todo, sizeof(todo), "%s; to end this warning, remove %.220s", loss_advice(loss),
		path);
	doctor_add(doctor, LEVEL_WARN, "state", todo,
		"%.200s %s at a start %s ago: earlier locks and files may be lost, and tokens "
		"jumped to %" PRIu64,
		doctor->state, loss_cause(loss), age, token);
}

void state_check(struct doctor *doctor)
{
	char contents[sizeof(doctor->state) + sizeof("/contents")];
	struct stat st;

	if (!doctor->pid)
		return;
	if (!*doctor->state) {
		doctor_add(doctor, LEVEL_NOTE, "state",
			"run lokt doctor as root or as the daemon's user",
			"its state directory is not visible to you");
	} else if (stat(doctor->state, &st) != 0) {
		doctor_add(doctor, errno == ENOENT ? LEVEL_FAIL : LEVEL_NOTE, "state",
			errno == ENOENT ? "stop the daemon, restore the directory, and mount again"
					: "run lokt doctor as root or as the daemon's user",
			"%.200s: %s", doctor->state, strerror(errno));
	} else {
		rights_of(doctor, &st);
		loss_check(doctor);
		lasting_check(doctor);
		space_check(doctor);
		set_aside_check(doctor, doctor->state, "damaged parts of the log");
		snprintf(contents, sizeof(contents), "%s/contents", doctor->state);
		set_aside_check(doctor, contents, "contents of lost files");
	}
}
