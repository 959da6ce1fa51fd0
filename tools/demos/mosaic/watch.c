/* See watch.h. */
#include "mosaic/watch.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/json.h"
#include "client/view/view.h"
#include "explain/event.h"
#include "base/moment.h"
#include "mosaic/mosaic.h"

#define SHARE 20 /* between two looks at the status it rests so many times as long as one takes */
#define REST_MAX_MS 1000 /* the longest rest, so that a freeze or a failed host shows soon */

void watch_open(struct watch *watch, const struct mosaic *mosaic)
{
	*watch = (struct watch){.mosaic = mosaic, .mount = &mosaic->hosts.all[0].mount};
	tail_open(&watch->tail, mosaic_locked(mosaic) ? watch->mount : NULL);
}

void watch_close(struct watch *watch)
{
	tail_close(&watch->tail);
}

/* ---- the evidence ---- */

/* Notes the time of an event, if it is the first of its kind. */
static void stamp_take(char stamp[MOMENT_STAMP], const struct event *event)
{
	if (!*stamp)
		snprintf(stamp, MOMENT_STAMP, "%s", event->ts);
}

static void evidence_take(struct evidence *evidence, const struct event *event)
{
	const char *kind = event->kind;

	evidence->renewals += strcmp(kind, "renew") == 0;
	if (*evidence->frozen && strcmp(kind, "deny") == 0 &&
		strcmp(event->hold.reason, "frozen") == 0)
		evidence->denied += (uint64_t)event->count;
	if (strcmp(kind, "corrupt-break") == 0)
		stamp_take(evidence->corrupt, event);
	if (evidence->freezing && strcmp(kind, "freeze") == 0)
		stamp_take(evidence->frozen, event);
	if (*evidence->frozen && !*evidence->thawed) {
		evidence->lifted = strcmp(kind, "unfreeze") == 0;
		if (evidence->lifted || strcmp(kind, "thaw") == 0)
			stamp_take(evidence->thawed, event);
	}
	if (strcmp(kind, "auto-prune") == 0 && evidence->victim && event->pid == evidence->victim)
		stamp_take(evidence->recovered, event);
}

/* ---- the last events ---- */

/* Whether the line is one of the many that a working lock writes and nobody needs to see. Looked
 * at without parsing: there are hundreds a second. Timeouts have their own counter, and would
 * push a kill or a freeze out of the list at once. */
static bool line_is_routine(const char *line)
{
	return strstr(line, "\"event\":\"acquire\"") || strstr(line, "\"event\":\"release\"") ||
		strstr(line, "\"reason\":\"timeout\"");
}

/* Returns the row for an event. That is the newest row if it has the same kind and reason, and else an empty row after it. */
static struct happening *watch_place(struct watch *watch, const char *kind, const char *reason)
{
	struct happening *last = watch->last;

	if (watch->events > 0 && strcmp(last[watch->events - 1].kind, kind) == 0 &&
		strcmp(last[watch->events - 1].reason, reason) == 0)
		return &last[watch->events - 1];
	if (watch->events == WATCH_EVENTS)
		memmove(&last[0], &last[1], (WATCH_EVENTS - 1) * sizeof(last[0]));
	else
		watch->events++;
	last[watch->events - 1] = (struct happening){0};
	return &last[watch->events - 1];
}

/* The words of an event that fit beside a picture: "deny frozen", "freeze 10 s". */
static void event_shorten(struct happening *happening, const struct event *event)
{
	int64_t ttl = event->hold.ttl_ms;
	char time[DURATION_TEXT] = "";

	if (ttl >= 0 && !*happening->reason)
		duration_spell(time, ttl);
	snprintf(happening->text, sizeof(happening->text), "%s %s%s", happening->kind,
		happening->reason, time);
	happening->pid = (pid_t)event->hold.pid;
}

static void happening_take(struct watch *watch, const struct event *event)
{
	const char *ts = event->ts;
	struct happening new, *place;

	snprintf(new.kind, sizeof(new.kind), "%s", event->kind);
	snprintf(new.reason, sizeof(new.reason), "%s", event->hold.reason);
	place = watch_place(watch, new.kind, new.reason);
	memcpy(place->kind, new.kind, sizeof(new.kind));
	memcpy(place->reason, new.reason, sizeof(new.reason));
	snprintf(place->time, sizeof(place->time), "%.8s", strlen(ts) > 11 ? ts + 11 : ts);
	event_shorten(place, event);
	place->red = event_is_red(event);
	place->count += (uint64_t)event->count;
}

static void watch_line(struct watch *watch, const char *line)
{
	struct event *event = line_is_routine(line) ? NULL : event_parse(line);

	if (event && mosaic_concerned(watch->mosaic, event)) {
		evidence_take(&watch->evidence, event);
		happening_take(watch, event);
	}
	view_free(event);
}

/* ---- the status ---- */

/* Counts the waiters in the text of a status, and notes the first ones. It then removes them from the text, because parsing
 * thousands of them would be slow. */
static void waiters_cut(struct watch *watch, char *text)
{
	static const char list[] = "\"waiters\":[", one[] = "\"position\":";
	char *from = strstr(text, list), *to = from ? strstr(from, "],\"freeze\":") : NULL;

	watch->waiting = 0;
	if (!to)
		return;
	*to = '\0';
	from += strlen(list);
	for (const char *at = from; (at = strstr(at, one)); at += strlen(one)) {
		if (watch->waiting < WATCH_QUEUE) {
			json_u64(at, "pid", &watch->queue[watch->waiting].pid);
			json_u64(at, "waited_ms", &watch->queue[watch->waiting].waited_ms);
		}
		watch->waiting++;
	}
	*to = ']';
	memmove(from, to, strlen(to) + 1);
}

static void status_take(struct watch *watch, const struct lock_view *status)
{
	const struct party *holder = status->holder;
	const struct freeze_view *freeze = status->main_freeze;

	watch->held = status->holders;
	snprintf(watch->owner, sizeof(watch->owner), "%s", holder->by.owner);
	watch->pid = (pid_t)holder->by.pid;
	watch->left_ms = holder->left_ms;
	watch->frozen = freeze;
	watch->frozen_all = freeze && strcmp(freeze->name, "@all") == 0;
	snprintf(watch->freezer, sizeof(watch->freezer), "%s", freeze ? freeze->by.owner : "");
	watch->thaw_ms = freeze ? freeze->left_ms : 0;
}

static void watch_status(struct watch *watch)
{
	const struct mosaic *mosaic = watch->mosaic;
	char path[PATH_MAX], *text = NULL;
	struct lock_view *status = NULL;

	errno = ENAMETOOLONG;
	if (mount_status_path(watch->mount, mosaic->name, path) == 0)
		text = json_slurp(path);
	if (text) {
		errno = EBADMSG;
		waiters_cut(watch, text);
		status = lock_decode(json_parse(text));
	}
	watch->error = status ? 0 : errno;
	if (status) {
		watch->seen_ms = monotonic_ms();
		status_take(watch, status);
	}
	view_free(status);
	free(text);
}

/* Reads the state of each host, and leaves the watched one if it does not serve. The log of a host that is away is closed even
 * if no other serves, because it would keep the daemon of a detached mount alive. */
static void watch_hosts(struct watch *watch)
{
	const struct hosts *hosts = &watch->mosaic->hosts;
	const struct mount *best = NULL;
	bool away = false;

	for (size_t i = 0; i < hosts->count; i++) {
		const struct host *host = &hosts->all[i];
		const bool watched = &host->mount == watch->mount;

		watch->serving[i] = host_serves(hosts, host, watch->states[i]);
		away |= watched && strcmp(watch->states[i], "away") == 0;
		if (watch->serving[i] && (watched || !best))
			best = &host->mount;
	}
	if (best)
		watch->mount = best;
	if (away || watch->mount != watch->tail.mount)
		tail_move(&watch->tail, watch->mount);
}

void watch_pull(struct watch *watch)
{
	int64_t now = monotonic_ms(), rest;
	char *line;

	if (!mosaic_locked(watch->mosaic))
		return;
	while ((line = tail_next(&watch->tail)))
		watch_line(watch, line);
	if (now < watch->due_ms)
		return;
	watch_hosts(watch);
	watch_status(watch);
	rest = (monotonic_ms() - now) * SHARE;
	if (rest > REST_MAX_MS)
		rest = REST_MAX_MS;
	watch->due_ms = now + (rest > WATCH_POLL_MS ? rest : WATCH_POLL_MS);
}

void watch_refresh(struct watch *watch)
{
	watch->due_ms = 0;
	watch_pull(watch);
}

int64_t watch_left_ms(const struct watch *watch, int64_t ms)
{
	int64_t left = ms - (monotonic_ms() - watch->seen_ms);

	return left > 0 ? left : 0;
}
