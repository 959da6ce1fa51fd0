/* See recent.h. */
#include "recent.h"

#include <stdio.h>
#include <string.h>

#include "client/view/view.h"

void recent_add(struct recent *recent, const char *line)
{
	struct happened *happened = &recent->ring[recent->count % RECENT_ROOM];
	struct event *event = strstr(line, "\"event\":\"checkpoint\"") ? NULL : event_parse(line);
	const char *ts = event ? event->ts : "";

	if (!event)
		return;
	snprintf(happened->time, sizeof(happened->time), "%s", strlen(ts) > 11 ? ts + 11 : "");
	snprintf(happened->kind, sizeof(happened->kind), "%s", event->kind);
	happened->red = event_is_red(event);
	event_spell(happened->text, event);
	view_free(event);
	recent->count++;
}

const struct happened *recent_get(const struct recent *recent, size_t ago)
{
	if (ago >= recent->count || ago >= RECENT_ROOM)
		return NULL;
	return &recent->ring[(recent->count - 1 - ago) % RECENT_ROOM];
}
