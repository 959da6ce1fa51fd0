/* See name.h. */
#include "name.h"

#include <stdio.h>
#include <string.h>

#include "core/base/err.h"
#include "core/base/spec.h"
#include "base/output.h"

static bool name_refuse(const char *text)
{
	say("'%s' is not a name: 1 to %d of A-Z a-z 0-9 . _ -, and no . or - in front", text,
		NAME_MAX_LEN);
	return false;
}

bool name_accept(const char *text)
{
	if (name_check(text, strlen(text)) == OK)
		return true;
	if (!strchr(text, '+'))
		return name_refuse(text);
	say("'%s' is a group; this takes one name", text);
	return false;
}

bool name_accept_group(const char *text)
{
	static const struct spec_defaults none = {TIME_NONE, TIME_NONE};
	const char *at = text;
	struct spec spec;
	size_t len;

	do {
		len = strcspn(at, "+");
		if (name_check(at, len) != OK)
			return name_refuse(text);
		at += len;
	} while (*at++);
	if (spec_parse(text, strlen(text), &none, &spec) != ERR_INVALID)
		return true;
	say("'%s' has the same name twice", text);
	return false;
}

void name_first(char *out, size_t room, const char *names)
{
	snprintf(out, room, "%.*s", (int)strcspn(names, strchr(names, '/') ? "" : "+"), names);
}
