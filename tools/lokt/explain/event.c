/* See event.h. */
#include "event.h"

#include <string.h>

#include "base/str.h"
#include "base/spelling.h"
#include "base/user.h"
#include "client/view/view.h"
#include "obstacle.h"
#include "party.h"

bool event_path_is(const char *spelling, const char *name)
{
	char path[PATH_MAX], lock[SPELLING_ROOM];

	return *spelling && spelling_read(path, spelling) && spelling_of_lock(lock, path) &&
		strcmp(lock, name) == 0;
}

bool event_concerns(const struct event *event, const char *name)
{
	if (strcmp(event->hold.name, name) == 0 || event_path_is(event->path, name) ||
		event_path_is(event->to, name))
		return true;
	view_each(item, event, hold.group)
		if (strcmp(item->text, name) == 0)
			return true;
	return false;
}

bool event_ends(const char *kind)
{
	return strcmp(kind, "release") == 0 || strcmp(kind, "stale-break") == 0 ||
		strcmp(kind, "auto-prune") == 0 || strcmp(kind, "force-break") == 0;
}

/* Looks up the name of the uid in a log entry's member, and stores it as that member's text. */
static void user_name(struct log_value *uid)
{
	char user[USER_TEXT];

	if (uid->number < 0)
		return;
	user_spell(user, uid->number);
	uid->text = str("%s", user);
}

void event_spell(char out[ENTRY_TEXT], const struct event *event)
{
	const void *mark = str_mark();
	struct log_words entry;

	event_entry(event, &entry);
	entry.name.text = event->hold.names;
	if (*entry.owner.text)
		entry.owner.text = who_cell(&event->hold.by);
	if (event->hold.slot_list)
		entry.slot_list.text = numbers_text(&event->hold, NULL);
	entry.cycle.text = cycle_text(event);
	user_name(&entry.by_uid);
	user_name(&entry.job_uid);
	if (event_is(event, "job-forget") || event_is(event, "ack"))
		user_name(&entry.uid);
	log_words_spell(out, &entry);
	str_release(mark);
}

bool event_is_red(const struct event *event)
{
	const char *kind = event->kind;
	/* Before Linux 6.15 the reason of a normal exit is often "unknown". */
	const bool killed = event_is(event, "auto-prune") &&
		strcmp(event->hold.reason, "exited") != 0 &&
		strcmp(event->hold.reason, "unknown") != 0;
	const bool failed = event->ending.exit > 0 || event->ending.signal > 0;

	if (killed || strstr(kind, "-break"))
		return true;
	return failed && (event_ends(kind) || event_is(event, "outcome"));
}

const char *event_colour(const struct event *event)
{
	static const struct {
		const char *kind, *colour;
	} colours[] = {
		{"acquire", "\033[32m"},
		{"import", "\033[32m"},
		{"release", "\033[2m"},
		{"renew", "\033[36m"},
		{"convert", "\033[36m"},
		{"unlock", "\033[2m"},
		{"unfence", "\033[2m"},
		{"deny", "\033[33m"},
		{"auto-prune", "\033[2m"},
		{"freeze", "\033[34m"},
		{"unfreeze", "\033[34m"},
		{"thaw", "\033[34m"},
		{"watch", "\033[36m"},
		{"job-forget", "\033[36m"},
		{"ack", "\033[36m"},
		{"cancel", "\033[33m"},
		{"first", "\033[36m"},
		{"outcome", "\033[36m"},
		{"cooldown-end", "\033[2m"},
	};

	if (event_is_red(event))
		return event_is(event, "corrupt-break") ? "\033[1;31m" : "\033[31m";
	for (size_t i = 0; i < sizeof(colours) / sizeof(colours[0]); i++)
		if (event_is(event, colours[i].kind))
			return colours[i].colour;
	return "";
}
