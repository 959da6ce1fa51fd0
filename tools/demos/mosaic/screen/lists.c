/* See lists.h. */
#include "mosaic/screen/lists.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/str.h"
#include "mosaic/amount.h"
#include "mosaic/screen/flow.h"
#include "mosaic/watch.h"

#define EVENTS_LEAST 5 /* events to show before the queue gets any space */
#define QUEUE_LEAST 3  /* lines for the heading, the next waiter and the number of the others */
#define TALL 22        /* a box of this many lines or more shows up to WATCH_EVENTS events */

static enum tint happening_tint(const struct happening *event)
{
	static const struct {
		const char *kind;
		enum tint tint;
	} tints[] = {{"deny", TINT_WAIT}, {"freeze", TINT_COLD}, {"unfreeze", TINT_COLD},
		{"thaw", TINT_COLD}, {"renew", TINT_GOOD}};

	if (event->red)
		return TINT_BAD;
	for (size_t i = 0; i < sizeof(tints) / sizeof(*tints); i++)
		if (strcmp(event->kind, tints[i].kind) == 0)
			return tints[i].tint;
	return TINT_PLAIN;
}

void lists_draw_events(const struct watch *watch, struct flow *flow, int lines)
{
	const int most = (lines < flow->box.high ? lines : flow->box.high) * flow_columns(flow);

	for (int i = watch->events > most ? watch->events - most : 0; i < watch->events; i++) {
		const struct happening *event = &watch->last[i];
		const char *times = MB_CUR_MAX > 1 ? "×" : "x";
		/* A repeated event may come from many processes, so show its count instead of a pid. */
		const char *right = event->count > 1
			? str("%s%s", times, amount_text(event->count))
			: str_if(event->pid > 0, "pid %d", (int)event->pid);

		flow_entry(flow, happening_tint(event), event->time, event->text, right);
	}
}

static void queue_draw(const struct watch *watch, struct flow *flow)
{
	uint64_t shown = (uint64_t)flow->box.high * (uint64_t)flow_columns(flow);

	if (shown > WATCH_QUEUE)
		shown = WATCH_QUEUE;
	if (shown < watch->waiting)
		shown--; /* for the last entry, which counts the others */
	else
		shown = watch->waiting;
	for (uint64_t i = 0; i < shown; i++)
		flow_entry(flow, i ? TINT_PLAIN : TINT_STRONG, i ? str("%" PRIu64, i + 1) : "next",
			str("pid %" PRIu64, watch->queue[i].pid),
			str("waited %s", amount_waited(watch->queue[i].waited_ms * 1000)));
	if (shown < watch->waiting)
		flow_entry(flow, TINT_QUIET, "",
			str("and %s more", amount_text(watch->waiting - shown)), "");
	else if (shown == 0)
		flow_entry(flow, TINT_QUIET, "", "nobody is waiting", "");
}

void lists_draw(const struct watch *watch, struct flow *flow)
{
	const int events = flow->box.high >= TALL ? WATCH_EVENTS : EVENTS_LEAST;
	const int lines = (events + flow_columns(flow) - 1) / flow_columns(flow);
	struct flow list;

	if (flow->box.high > lines)
		flow_sentence(flow, TINT_STRONG, 1, "Latest events, newest last");
	list = *flow;
	lists_draw_events(watch, &list, lines);
	flow_break(flow, lines);
	if (flow->box.high < QUEUE_LEAST)
		return;
	flow_break(flow, flow->box.high > QUEUE_LEAST);
	flow_sentence(flow, TINT_STRONG, 1, "Queue for the lock");
	queue_draw(watch, flow);
}
