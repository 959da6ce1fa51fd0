/* See dropped_options.h. */
#include "dropped_options.h"

#include <stdio.h>
#include <string.h>

#include "base/output.h"
#include "base/spelling.h"
#include "client/setup/remount.h"
#include "shown_options.h"

/* Decodes and returns the next character of a text that unit_file_quote() has escaped, and advances `*at`. Returns '\0'
 * at the end. */
static char unquoted_next(const char **at)
{
	unsigned byte;
	int len = 0;

	if (!**at || **at == '"')
		return '\0';
	if (sscanf(*at, "\\x%2x%n", &byte, &len) == 1) {
		*at += len;
		return (char)byte;
	}
	if (strncmp(*at, "%%", 2) == 0)
		++*at;
	return *(*at)++;
}

/* Extracts the mount options from the text of a drop-in file. It undoes two layers of escaping: that of the unit file,
 * and the backslashes that keep systemd from splitting $OPTIONS into words. */
static void options_read(char options[LAUNCH_OPTIONS], const char *drop_in)
{
	const char *at = strstr(drop_in, "\n" DROP_IN_OPTIONS);
	size_t len = 0;

	at = at ? at + strlen("\n" DROP_IN_OPTIONS) : "";
	for (char next; len + 1 < LAUNCH_OPTIONS && (next = unquoted_next(&at));)
		options[len++] = next == '\\' ? unquoted_next(&at) : next;
	options[len] = '\0';
}

static bool keeps_all(const struct launch *launch, const char *options)
{
	for (const char *at = options; *at; at += strcspn(at, ","), at += *at == ',')
		if (!options_have(launch->options, at, strcspn(at, ",")))
			return false;
	return true;
}

void dropped_options_say(const struct launch *launch, const char *drop_in)
{
	char options[LAUNCH_OPTIONS], point[WORD_QUOTED];

	options_read(options, drop_in);
	if (keeps_all(launch, options))
		return;
	const char *lokt = remount_words("lokt", true);

	word_quote(point, launch->point);
	say("the systemd unit had options from an earlier mount, and this mount does not use them; "
	    "to mount with them again:\t%s unmount %s && %s mount --boot %s -o %s",
		lokt, point, lokt, point, options_quote(options));
}
