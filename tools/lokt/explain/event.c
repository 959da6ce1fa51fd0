/* See event.h. */
#include "event.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/str.h"
#include "client/cluster.h"
#include "base/duration.h"
#include "base/json.h"
#include "base/spelling.h"
#include "base/user.h"
#include "obstacle.h"
#include "ranges.h"

bool event_has_path(const cJSON *event, const char *key, const char *name)
{
	char path[PATH_MAX], lock[SPELLING_ROOM];
	const char *text = json_text(event, key);

	return *text && spelling_read(path, text) && spelling_of_lock(lock, path) &&
		strcmp(lock, name) == 0;
}

bool event_concerns(const cJSON *event, const char *name)
{
	if (json_is(event, "name", name) || event_has_path(event, "path", name) ||
		event_has_path(event, "to", name))
		return true;
	json_each(item, event, "names")
		if (cJSON_IsString(item) && strcmp(item->valuestring, name) == 0)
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

static void names_add(char *out, const cJSON *event)
{
	const char *names = names_text(event);

	if (*names)
		out_add(out, "%-16s", names);
	if (*json_text(event, "path"))
		out_add(out, "%-16.256s", json_text(event, "path"));
	if (*json_text(event, "to"))
		out_add(out, "to %.256s", json_text(event, "to"));
}

static void time_add(char *out, const cJSON *event, const char *key, const char *word)
{
	const int64_t ms = json_int(event, key, -1);

	if (ms >= 0)
		out_add(out, "%s %s", word, duration_text(ms));
}

static void number_add(char *out, const cJSON *event, const char *key, const char *word)
{
	int64_t number = json_int(event, key, -1);

	if (number >= 0)
		out_add(out, "%s %" PRId64, word, number);
}

static void grant_add(char *out, const cJSON *event, const struct party *party)
{
	const char *slots = slots_text(party);

	number_add(out, event, "token", "token");
	if (json_is(event, "event", "token-jump"))
		number_add(out, event, "next_token", "to");
	if (*slots)
		out_add(out, "%.70s", slots);
	time_add(out, event, "every_ms", "every");
	if (*json_text(event, "passed"))
		out_add(out, "passed the freeze %.64s", json_text(event, "passed"));
}

/* A signal is the outcome of a job, or it has killed the holder or the server. */
static void end_add(char *out, const cJSON *event)
{
	const bool outcome = json_is(event, "event", "release") ||
		json_is(event, "event", "outcome") || json_int(event, "told", 0) > 0;

	number_add(out, event, "exit", "exit");
	number_add(out, event, "signal", outcome ? "signal" : "by signal");
}

/* The words of a watch, of a forgotten or acknowledged job, and of a grant that was no run. */
static void job_add(char *out, const cJSON *event)
{
	char user[USER_TEXT];

	time_add(out, event, "overdue_ms", "overdue after");
	if (json_int(event, "returned", 0) > 0)
		out_add(out, "given back unused");
	if (!json_is(event, "event", "job-forget") && !json_is(event, "event", "ack"))
		return;
	user_spell(user, json_int(event, "job_uid", json_int(event, "uid", -1)));
	if (json_is(event, "event", "ack"))
		out_add(out, "the trouble of %s", user);
	else
		out_add(out, "the watch and the runs of %s",
			json_int(event, "all", 0) ? "all users" : user);
}

/* Adds the lock, and who has acted on it. */
static void actor_add(char *out, const cJSON *event, const struct party *party)
{
	names_add(out, event);
	if (*json_text(event, "label"))
		out_add(out, "label %.64s", json_text(event, "label"));
	if (*party->owner)
		out_add(out, "%s", who_cell(party));
	if (!*party->host || party->pid > 0) {
		number_add(out, event, "pid", "pid");
		host_append(out, EVENT_TEXT, event);
	} else {
		out_add(out, "host %s", party->host);
	}
}

static void reason_add(char *out, const cJSON *event)
{
	if (json_int(event, "cooldown", 0) > 0)
		out_add(out, "%scooldown",
			json_is(event, "reason", "held") ? "" : "timeout in the ");
	else if (refusal_of_terms(json_text(event, "reason")))
		out_add(out, "%s", refusal_of_terms(json_text(event, "reason")));
	else if (*json_text(event, "reason"))
		out_add(out, "%.64s", json_text(event, "reason"));
	if (*json_text(event, "limit"))
		out_add(out, "%.64s", json_text(event, "limit"));
}

/* Adds the bytes, the mode and the kind of a lock. */
static void manner_add(char *out, const cJSON *event, const struct party *party)
{
	if (*range_text(event))
		out_add(out, "%s", range_text(event));
	if (json_is(event, "event", "convert"))
		out_add(out, "to %s", party->shared ? "shared" : "exclusive");
	else if (party->shared)
		out_add(out, "shared");
	if (json_is(event, "kind", "lease") || *party->call)
		out_add(out, "%s", json_text(event, "kind"));
}

void event_spell(char out[EVENT_TEXT], const cJSON *event)
{
	const void *mark = str_mark();
	const struct party party = party_of(event);
	char user[USER_TEXT];

	*out = '\0';
	actor_add(out, event, &party);
	grant_add(out, event, &party);
	reason_add(out, event);
	end_add(out, event);
	job_add(out, event);
	number_add(out, event, "size", "bytes");
	time_add(out, event, "waited_ms", "waited");
	time_add(out, event, "held_ms", "held");
	time_add(out, event, "ttl_ms", "ttl");
	if (json_int(event, "by_uid", -1) >= 0) {
		user_spell(user, json_int(event, "by_uid", -1));
		out_add(out, "by %s", user);
	}
	number_add(out, event, "by_pid", "by pid");
	if (json_int(event, "count", 1) != 1)
		number_add(out, event, "count", "times");
	manner_add(out, event, &party);
	if (*cycle_text(event))
		out_add(out, "%.512s", cycle_text(event));
	if (json_is(event, "event", "outcome"))
		out_add(out, "its job keeps the lock");
	if (*json_text(event, "detail"))
		out_add(out, "%.128s", json_text(event, "detail"));
	str_release(mark);
}

bool event_is_red(const cJSON *event)
{
	const char *kind = json_text(event, "event");
	/* Before Linux 6.15 the reason of a normal exit is often "unknown". */
	const bool killed = json_is(event, "event", "auto-prune") &&
		!json_is(event, "reason", "exited") && !json_is(event, "reason", "unknown");
	const bool failed = json_int(event, "exit", 0) > 0 || json_int(event, "signal", 0) > 0;

	if (killed || strstr(kind, "-break"))
		return true;
	return failed && (event_ends(kind) || json_is(event, "event", "outcome"));
}

const char *event_colour(const cJSON *event)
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
		{"outcome", "\033[36m"},
		{"cooldown-end", "\033[2m"},
	};

	if (event_is_red(event))
		return json_is(event, "event", "corrupt-break") ? "\033[1;31m" : "\033[31m";
	for (size_t i = 0; i < sizeof(colours) / sizeof(colours[0]); i++)
		if (json_is(event, "event", colours[i].kind))
			return colours[i].colour;
	return "";
}
