/* See event.h. */
#include "event.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/str.h"
#include "client/cluster.h"
#include "base/duration.h"
#include "base/spelling.h"
#include "base/user.h"
#include "client/view/view.h"
#include "obstacle.h"
#include "ranges.h"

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

const char *refusal_of_terms(const char *reason)
{
	if (strcmp(reason, "declared") == 0)
		return "the declaration excludes this user";
	return strcmp(reason, "slots") == 0 ? "wrong --slots" : NULL;
}

/* Appends two blanks and the formatted text, cutting it at the end of the room. */
static void out_add(char *out, const char *format, ...) __attribute__((format(printf, 2, 3)));

static void out_add(char *out, const char *format, ...)
{
	size_t len = strlen(out);
	va_list args;

	if (len && len + 3 < EVENT_TEXT) {
		memcpy(out + len, "  ", 3);
		len += 2;
	}
	va_start(args, format);
	vsnprintf(out + len, EVENT_TEXT - len, format, args);
	va_end(args);
}

static void names_add(char *out, const struct event *event)
{
	const char *names = event->hold.names;

	if (*names)
		out_add(out, "%-16s", names);
	if (*event->path)
		out_add(out, "%-16.256s", event->path);
	if (*event->to)
		out_add(out, "to %.256s", event->to);
}

static void time_add(char *out, int64_t ms, const char *word)
{
	if (ms >= 0)
		out_add(out, "%s %s", word, duration_text(ms));
}

static void number_add(char *out, int64_t number, const char *word)
{
	if (number >= 0)
		out_add(out, "%s %" PRId64, word, number);
}

static void grant_add(char *out, const struct event *event)
{
	const char *slots = slots_text(&event->hold);

	number_add(out, event->token, "token");
	if (event_is(event, "token-jump"))
		number_add(out, event->next_token, "to");
	if (*slots)
		out_add(out, "%.70s", slots);
	time_add(out, event->hold.every_ms, "every");
	if (*event->passed)
		out_add(out, "passed the freeze %.64s", event->passed);
}

/* A signal is the outcome of a job, or it has killed the holder or the server. */
static void end_add(char *out, const struct event *event)
{
	const bool outcome =
		event_is(event, "release") || event_is(event, "outcome") || event->told;

	number_add(out, event->ending.exit, "exit");
	number_add(out, event->ending.signal, outcome ? "signal" : "by signal");
}

/* The words of a watch, of a forgotten or acknowledged job, and of a grant that was no run. */
static void job_add(char *out, const struct event *event)
{
	char user[USER_TEXT];

	time_add(out, event->overdue_ms, "overdue after");
	if (event->returned)
		out_add(out, "given back unused");
	if (!event_is(event, "job-forget") && !event_is(event, "ack"))
		return;
	user_spell(user, event->job_uid >= 0 ? event->job_uid : event->hold.by.uid);
	if (event_is(event, "ack"))
		out_add(out, "the trouble of %s", user);
	else
		out_add(out, "the watch and the runs of %s", event->all ? "all users" : user);
}

/* Adds the lock, and who has acted on it. */
static void actor_add(char *out, const struct event *event)
{
	names_add(out, event);
	if (*event->label)
		out_add(out, "label %.64s", event->label);
	if (*event->hold.by.owner)
		out_add(out, "%s", who_cell(&event->hold.by));
	if (!*event->hold.by.host || event->pid > 0) {
		number_add(out, event->pid, "pid");
		host_append(out, EVENT_TEXT, &event->hold.by);
	} else {
		out_add(out, "host %s", event->hold.by.host);
	}
}

static void reason_add(char *out, const struct event *event)
{
	if (event->cooldown > 0)
		out_add(out, "%scooldown",
			strcmp(event->hold.reason, "held") == 0 ? "" : "timeout in the ");
	else if (refusal_of_terms(event->hold.reason))
		out_add(out, "%s", refusal_of_terms(event->hold.reason));
	else if (*event->hold.reason)
		out_add(out, "%.64s", event->hold.reason);
	if (*event->limit)
		out_add(out, "%.64s", event->limit);
}

/* Adds the bytes, the mode and the kind of a lock. */
static void manner_add(char *out, const struct event *event)
{
	if (*range_text(&event->range))
		out_add(out, "%s", range_text(&event->range));
	if (event_is(event, "convert"))
		out_add(out, "to %s", event->hold.shared ? "shared" : "exclusive");
	else if (event->hold.shared)
		out_add(out, "shared");
	if (event->hold.for_lease || *event->hold.call)
		out_add(out, "%s", event->hold.for_lease ? "lease" : event->hold.call);
}

void event_spell(char out[EVENT_TEXT], const struct event *event)
{
	const void *mark = str_mark();

	char user[USER_TEXT];

	*out = '\0';
	actor_add(out, event);
	grant_add(out, event);
	reason_add(out, event);
	end_add(out, event);
	job_add(out, event);
	number_add(out, event->size, "bytes");
	time_add(out, event->hold.waited_ms, "waited");
	time_add(out, event->held_ms, "held");
	time_add(out, event->hold.ttl_ms, "ttl");
	if (event->by_uid >= 0) {
		user_spell(user, event->by_uid);
		out_add(out, "by %s", user);
	}
	number_add(out, event->by_pid, "by pid");
	if (event->count != 1)
		number_add(out, event->count, "times");
	manner_add(out, event);
	if (*cycle_text(event))
		out_add(out, "%.512s", cycle_text(event));
	if (event_is(event, "outcome"))
		out_add(out, "its job keeps the lock");
	if (*event->detail)
		out_add(out, "%.128s", event->detail);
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
