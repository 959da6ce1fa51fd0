/* Where the mount is, whether it answers, and whether it comes back after a reboot. */
#include "doctor.h"

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/duration.h"
#include "base/output.h"
#include "base/str.h"
#include "base/system.h"
#include "client/mount/timed_call.h"
#include "client/proc/process.h"
#include "client/records.h"
#include "client/setup/boot.h"
#include "client/setup/mounts.h"
#include "client/setup/own_point.h"
#include "client/setup/remount.h"
#include "client/setup/setup.h"
#include "client/view/view.h"

#define SLOW_MS 250

static void mount_take(struct doctor *doctor, const struct mount_line *mounted)
{
	strcpy(doctor->mount.root, mounted->point);
	doctor->allow_other = mounted->allow_other;
	doctor->owner = mounted->owner;
}

/* Writes how to start the mount at `path` (NULL: any), and returns `todo`. */
static const char *remount_todo(
	struct doctor *doctor, char todo[FINDING_TEXT], const char *path, bool dead)
{
	*todo = '\0';
	remount_advise(doctor->remount, path, dead);
	if (!text_append_whole(todo, FINDING_TEXT, "%s", doctor->remount))
		strcpy(todo, "the last line has the command that starts it");
	return todo;
}

static char *real_find(const void *path)
{
	return realpath(path, NULL);
}

/* Uses the mount that the caller named, or in which it named a directory. */
static void named_find(struct doctor *doctor, const char *name)
{
	struct mount_line mounted;
	struct mounts all;
	char todo[FINDING_TEXT], *real;

	mounts_search(&all, NULL);
	real = timed_call(real_find, name);
	const int err = errno;

	if (!real && err != ENOTCONN && err != ETIMEDOUT && err != EACCES)
		doctor_add(doctor, LEVEL_FAIL, "mount", remount_todo(doctor, todo, name, false),
			"%.200s: %s", name, strerror(err));
	else if (mounts_find(real ? real : name, &mounted))
		mount_take(doctor, &mounted);
	else if (real && strcmp(real, mounted.point) == 0)
		doctor_add(doctor, LEVEL_FAIL, "mount", "name the mount point of Lokt",
			"%.200s is a mount of type %s, not " MOUNT_TYPE, name, mounted.type);
	else
		doctor_add(doctor, LEVEL_FAIL, "mount", remount_todo(doctor, todo, name, false),
			"nothing is mounted at %.200s%s%.200s", name,
			all.count > 0 ? "; there are lokt mounts at " : "", all.points);
	free(real);
}

/* Looks for any. Another user's closed mount counts only if there is no other, as for all commands. */
static void any_find(struct doctor *doctor)
{
	char todo[FINDING_TEXT];
	struct mounts all;

	mounts_search(&all, mounts_is_open);
	if (all.count == 0)
		mounts_search(&all, NULL);
	if (all.count == 0)
		doctor_add(doctor, LEVEL_FAIL, "mount", remount_todo(doctor, todo, NULL, false),
			"there is no mount of type " MOUNT_TYPE "%s%.300s",
			*all.demos ? " except a demo's, which needs --mount DIR: " : "", all.demos);
	else
		mount_take(doctor, &all.first);
	if (*all.passed)
		doctor_add(doctor, LEVEL_NOTE, "mount", "name it with --mount DIR or LOKT_MOUNT",
			"commands prefer the system's mount to your private one at %.300s",
			all.passed);
	if (all.count > 1)
		doctor_add(doctor, LEVEL_WARN, "mount", "choose one with --mount DIR or LOKT_MOUNT",
			"there are several lokt mounts: %.300s; this checks the first", all.points);
}

static char *status_slurp(const void *data)
{
	return mount_slurp(data, "status.json");
}

static void answer_refused(struct doctor *doctor, int err)
{
	const char *root = doctor->mount.root;
	const char *cause = err == EACCES ? mount_denial_cause(&doctor->mount) : "";
	char todo[FINDING_TEXT], word[WORD_QUOTED];

	if (err == ETIMEDOUT) {
		snprintf(todo, sizeof(todo),
			"see the lines on its server and supervisor; as a last resort unmount it "
			"with %.200s -uz",
			fusermount_find().command);
		doctor_add(doctor, LEVEL_FAIL, "answer", todo, "%.200s did not answer within %d s",
			root, TIMED_CALL_MS / 1000);
	} else if (err == ENOTCONN || err == ECONNABORTED) {
		if (mounts_miss_next(root))
			doctor_add(doctor, LEVEL_NOTE, "volume", MOUNTS_PROPAGATE,
				"if the daemon runs outside this container, its next mount will "
				"not show here");
		doctor_add(doctor, LEVEL_FAIL, "answer", remount_todo(doctor, todo, root, true),
			"the daemon of %.200s is gone", root);
	} else if (err == EIO) {
		word_quote(word, root);
		strcpy(todo, "see the system log");
		text_append_whole(todo, sizeof(todo), "%s",
			offer("; restart it with:\t%s --upgrade %s", remount_program(root), word));
		text_append_whole(todo, sizeof(todo), "%s",
			offer("; or unmount it with:\t%s -uz %s", fusermount_find().command, word));
		doctor_add(doctor, LEVEL_FAIL, "answer", todo,
			"%.200s fails: its server keeps crashing", root);
	} else if (*cause) {
		doctor_add(doctor, LEVEL_FAIL, "answer", cause, "permission denied: %.200s", root);
	} else if (err == EACCES || err == EPERM) {
		doctor_add(doctor, LEVEL_FAIL, "answer",
			"run this as that user, or mount with -o allow_other",
			"permission denied: %.200s is another user's (uid %d)", root,
			(int)doctor->owner);
	} else if (err == ENOLCK) {
		doctor_add(doctor, LEVEL_FAIL, "answer",
			"close open status files and directories, or mount with a higher max_views",
			"%.200s/status.json does not fit into the limit max_views", root);
	} else {
		doctor_add(doctor, LEVEL_FAIL, "answer",
			"see the messages of loktfs in the system log", "%.200s/status.json: %s",
			root, strerror(err));
	}
}

static void answer_check(struct doctor *doctor)
{
	int64_t began = monotonic_ms(), took;
	char *text = timed_call(status_slurp, &doctor->mount), spelt[DURATION_TEXT];
	int err = errno;

	took = monotonic_ms() - began;
	doctor->status = text ? status_parse(text) : NULL;
	doctor->guest = (doctor->status || (!text && err == EACCES)) && mounts_in_container() &&
		!process_is_named(doctor->status ? doctor->status->daemon.pid : 0, "loktfs");
	free(text);
	duration_spell(spelt, took);
	if (!text)
		answer_refused(doctor, err);
	else if (!doctor->status || doctor->status->version != 1)
		doctor_add(doctor, LEVEL_FAIL, "answer", "install lokt and loktfs of one version",
			"this lokt does not understand status.json");
	else if (took > SLOW_MS)
		doctor_add(doctor, LEVEL_WARN, "answer", "check the load of this machine",
			"it took %s to answer", spelt);
	else
		doctor_add(doctor, LEVEL_OK, "answer", "", "it answers in %s", spelt);
}

/* Checks the folder of the mount, or the one at which it is missing. */
static void point_check(struct doctor *doctor, const char *name)
{
	char todo[FINDING_TEXT], point[PATH_MAX];

	if (own_point_is_in_home(doctor->mount.root)) {
		own_point_advise(todo, sizeof(todo), doctor->mount.root);
		doctor_add(doctor, LEVEL_NOTE, "backup", todo, OWN_IN_HOME);
	} else if (*doctor->remount && !*doctor->mount.root &&
		(name || setup_default_point(point))) {
		char real[PATH_MAX];

		path_resolve(real, name ? name : point);
		point_copy_advise(todo, sizeof(todo), real);
		if (point_is_copy(real))
			doctor_add(doctor, LEVEL_FAIL, "copy", todo, "%.300s " POINT_COPY, real);
	}
}

/* Warns if the next reboot would stop watched jobs. */
static void boot_check(struct doctor *doctor)
{
	char advice[REMOUNT_TEXT], todo[FINDING_TEXT] = "";

	if (!doctor->status || !boot_is_forgotten(advice, doctor->mount.root, doctor->status))
		return;
	struct records *records = records_read(&doctor->mount, NULL);

	if (!text_append_whole(todo, sizeof(todo), "%s", advice))
		strcpy(todo, offer("to mount it at boot:\tlokt mount --boot"));
	if (records_count_watches(records) > 0)
		doctor_add(doctor, LEVEL_WARN, "boot", todo, BOOT_FORGOTTEN);
	view_free(records);
}

void mounted_check(struct doctor *doctor, const char *flag)
{
	const char *name = flag ? flag : getenv("LOKT_MOUNT");

	if (name && *name)
		named_find(doctor, name);
	else
		any_find(doctor);
	point_check(doctor, name && *name ? name : NULL);
	if (!*doctor->mount.root)
		return;
	doctor_add(doctor, LEVEL_OK, "mount", "", "%.300s is of type " MOUNT_TYPE "%s",
		doctor->mount.root, doctor->allow_other ? ", for all users" : "");
	answer_check(doctor);
	boot_check(doctor);
}
