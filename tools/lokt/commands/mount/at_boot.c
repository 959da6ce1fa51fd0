/* See at_boot.h. */
#include "at_boot.h"

#include <stdio.h>
#include <unistd.h>

#include "base/output.h"
#include "client/setup/remount.h"
#include "client/setup/setup.h"
#include "own_unit.h"
#include "service.h"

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
		say("only root can have %s mounted at boot: %s mount --boot %s", launch->point,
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
	    "unmount it, and repeat this with -o allow_other",
		launch->point);
	return false;
}

bool boot_remove(const char *point)
{
	struct setup setup;

	setup_note_end(point);
	if (setup_find(&setup, point) == SETUP_FSTAB)
		puts("Its line in /etc/fstab stays.");
	if (setup.kind == SETUP_ENABLED && service_is_possible(point))
		return service_do("disable", point) && service_do("stop", point);
	return own_unit_remove(point);
}
