/* See at_boot.h. */
#include "at_boot.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/json.h"
#include "base/output.h"
#include "base/str.h"
#include "base/system.h"
#include "client/setup/own_point.h"
#include "client/setup/remount.h"
#include "client/setup/setup.h"
#include "own_unit.h"
#include "service.h"
#include "unit_file.h"

#define NOTE "boot"    /* a file in the state directory, which has the mount point */
#define RECALL_MS 5000 /* so that a state directory on a hanging disk does not hold up an unmount */

bool boot_add(struct launch *launch)
{
	char word[WORD_QUOTED];
	struct setup setup;

	setup_find(&setup, launch->point);
	if (setup.kind == SETUP_FSTAB && setup.needs_root) {
		if (!setup.at_boot)
			say("cannot mount at boot: the line in /etc/fstab has noauto; remove that");
		return setup.at_boot;
	}
	if (geteuid() != 0 && remount_needs_root(launch->point)) {
		say("only root can have %s mounted at boot:\t%s mount --boot %s", launch->point,
			remount_words("lokt", true), word_quote(word, launch->point));
		return false;
	}
	if (!service_is_possible(launch->point))
		return own_unit_add(launch->point);
	if (service_is_edited(launch->point))
		return service_do("enable", launch->point);
	/* An enabled unit keeps its options, since the running mount may be a temporary one that was started by
	 * hand. */
	if (setup.kind == SETUP_ENABLED) {
		if (!service_do("is-active", launch->point))
			say("the enabled unit does not run this mount, so after a reboot %s may have other options and locks; "
			    "to keep the current ones, disable the unit with systemctl, and repeat this command",
				launch->point);
		return service_do("enable", launch->point);
	}
	launch->wanted = NULL;
	if (launch_prepare(launch) != CODE_OK)
		return false;
	if (service_suits(launch))
		return service_enable(launch);
	say("cannot mount at boot: the unit mounts for all users, but %s is private; "
	    "unmount it, and mount it with --boot -o allow_other",
		launch->point);
	return false;
}

enum boot_end boot_remove(const char *point)
{
	const bool was_at_boot = setup_is_at_boot(point);
	struct setup setup;

	if (setup_find(&setup, point) == SETUP_FSTAB)
		puts("Its line in /etc/fstab stays.");
	if (setup.kind != SETUP_ENABLED || !service_is_possible(point))
		return own_unit_remove(point) ? BOOT_OWN_DISABLED : BOOT_UNCHANGED;
	const bool stopped = service_do("disable", point) && service_do("stop", point);

	if (was_at_boot && !setup_is_at_boot(point))
		return BOOT_UNIT_DISABLED;
	return stopped ? BOOT_STOPPED : BOOT_UNCHANGED;
}

/* Writes the path of the file that remembers --boot, in the state directory that `options` name. Returns false if they name no
 * state directory, or one of another user. */
static bool note_locate(char path[PATH_MAX], const char *options)
{
	struct stat lock;

	return *options && setup_lock_stat(options, &lock) && lock.st_uid == geteuid() &&
		snprintf(path, PATH_MAX, "%s/" NOTE, options_state(options)) < PATH_MAX;
}

static bool note_write(const char *point, const char *options)
{
	char path[PATH_MAX], known[PATH_MAX];

	if (!note_locate(path, options))
		return false;
	FILE *file = unit_file_create(path);

	if (file)
		fputs(own_point_spell(known, point), file);
	return unit_file_finish(file, path);
}

bool boot_is_noted(const char *point, const char *options)
{
	char path[PATH_MAX], known[PATH_MAX];
	char *text = note_locate(path, options) ? json_slurp(path) : NULL;
	const bool noted = text && strcmp(text, own_point_spell(known, point)) == 0;

	free(text);
	return noted;
}

/* Removes the file that remembers --boot, if it is about the mount at `point`. Returns true if it has removed the file. */
static bool note_remove(const char *point, const char *options)
{
	char path[PATH_MAX];

	return boot_is_noted(point, options) && note_locate(path, options) && unlink(path) == 0;
}

/* Returns the options of the last mount at `point`, or "". They last until the next call. */
static const char *options_recall(const char *point)
{
	static char options[LAUNCH_OPTIONS];

	program_call_within(
		ARGV("loktfs", "--options", point), options, sizeof(options), RECALL_MS);
	return options;
}

static bool is_disabled(enum boot_end end)
{
	return end == BOOT_OWN_DISABLED || end == BOOT_UNIT_DISABLED;
}

#define OFF_FOR_GOOD "It no longer starts at boot, until you give --boot again."

void boot_note_keep(const char *point, enum boot_end end)
{
	if (!is_disabled(end))
		return;
	if (!setup_is_in_fstab(point) && note_write(point, options_recall(point)))
		puts("It no longer starts at boot, until lokt mount brings back the same state.");
	else
		puts(OFF_FOR_GOOD);
}

void boot_note_forget(const char *point, enum boot_end end)
{
	const bool removed = note_remove(point, options_recall(point));

	if (is_disabled(end))
		puts(OFF_FOR_GOOD);
	else if (removed)
		say_result("The next lokt mount no longer makes %s start at boot.", point);
}

bool boot_note_take(const char *point)
{
	return note_remove(point, launch_server_state(point)) && !setup_is_in_fstab(point);
}
