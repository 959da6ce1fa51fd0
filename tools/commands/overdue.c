/* See overdue.h. */
#include "overdue.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/duration.h"
#include "base/json.h"
#include "base/output.h"
#include "client/caller.h"
#include "client/declared.h"
#include "client/mount.h"
#include "client/records.h"
#include "client/request.h"
#include "core/base/spec.h"
#include "explain/refusal.h"

static void ignored_say(const char *names, const char *why)
{
	say("%s: --overdue-after has no effect: %s", names, why);
}

/* Returns the time of a record's watch, or 0 if it has none. */
static int64_t watch_ms(const cJSON *record)
{
	return json_int(json_object(record, "watch"), "overdue_ms", 0);
}

static void begin_say(const char *name, const struct request *request, bool lease)
{
	char time[DURATION_TEXT];

	duration_spell(time, request->overdue_ms);
	say("watching %s: it is overdue after %s without a success", name, time);
	if (lease)
		say("only this counts as a success: %s unlock %s --exit 0%s%s", advice_lokt(),
			request->names, *request->owner ? " --owner " : "", request->owner);
	say("to end the watch: %s jobs --forget %s", advice_lokt(), name);
}

/* This comes before the request, since the watch stays if the user interrupts the wait. */
static void watches_announce(const struct mount *mount, const struct request *request, bool lease)
{
	cJSON *records = records_read(mount, NULL);
	const bool known = records && !*json_text(records, "unknown");
	char name[NAME_MAX_LEN + 1];
	struct caller caller;

	caller_find(&caller, mount, NULL);
	for (const char *names = request->names; known && names_next(&names, name);)
		if (!watch_ms(records_find(records, name, caller.uid)) &&
			declared_admits(declared_find(records, name), &caller))
			begin_say(name, request, lease);
	cJSON_Delete(records);
}

void overdue_prepare(const struct mount *mount, struct request *request, bool lease, bool quiet)
{
	char why[RECORDS_TEXT];

	if (!request->overdue_ms)
		return;
	if (!records_are_offered(mount)) {
		records_lack(why, mount, NULL, NULL);
		ignored_say(request->names, why);
		request->overdue_ms = 0;
	} else if (!quiet && hints_are_wanted() && request_has_watch(request)) {
		watches_announce(mount, request, lease);
	}
}

/* Returns true if the watches in `records` have reached max_jobs, which is "USER/TOTAL". */
static bool watches_are_full(const cJSON *records, const cJSON *summary, int64_t uid)
{
	const cJSON *settings = json_object(json_object(summary, "log"), "settings");
	const char *limits = json_text(settings, "max_jobs"), *slash = strchr(limits, '/');
	long own = 0, all = 0;

	json_each(record, records, "jobs") {
		all += watch_ms(record) > 0;
		own += watch_ms(record) > 0 && json_int(record, "uid", -1) == uid &&
			!json_true(record, "declared");
	}
	return slash && (own >= atol(limits) || (uid != 0 && all >= atol(slash + 1)));
}

/* Says why names have no watch. Without a known cause it says nothing: the user may have ended the watch during the wait. */
static void absence_say(
	const struct mount *mount, const cJSON *summary, const char *names, int64_t uid)
{
	cJSON *records = records_read(mount, NULL);
	char why[RECORDS_TEXT];

	if (records && records_lack(why, mount, records, json_object(summary, "cluster"))) {
		ignored_say(names, why);
	} else if (watches_are_full(records, summary, uid)) {
		snprintf(why, sizeof(why),
			"the mount has no room for another watch; end one with %s jobs --forget "
			"NAME, or raise loktfs -o max_jobs=",
			advice_lokt());
		ignored_say(names, why);
	}
	cJSON_Delete(records);
}

/* With `remind` the caller has just got a lease. */
static void name_confirm(
	const struct mount *mount, const cJSON *summary, const char *name, int64_t uid, bool remind)
{
	cJSON *records = records_read(mount, name);
	const cJSON *record = records_find(records, name, uid);

	if (!watch_ms(record))
		absence_say(mount, summary, name, uid);
	else if (remind && json_is(json_object(record, "last"), "result", "untold"))
		say("%s: the last run told no outcome, so the watch saw no success; release the "
		    "lease with unlock --exit CODE",
			name);
	cJSON_Delete(records);
}

/* The caller may hold the lock. So it asks for no name while a host is old: each would be missing, and wait for etcd. */
static void watches_confirm(const struct mount *mount, const char *names, bool remind)
{
	char *text = mount_summary(mount), name[NAME_MAX_LEN + 1];
	cJSON *summary = text ? json_parse(text) : NULL;
	struct caller caller;

	caller_find(&caller, mount, NULL);
	if (records_are_kept(summary))
		while (names_next(&names, name))
			name_confirm(mount, summary, name, caller.uid, remind);
	else
		absence_say(mount, summary, names, caller.uid);
	cJSON_Delete(summary);
	free(text);
}

void overdue_confirm(const struct mount *mount, const struct request *request, bool lease, int err)
{
	/* After any other error the mount may not answer, and the command fails with a message anyway. */
	if (!request->overdue_ms || (err && !refusal_is_held(err)))
		return;
	if (request_has_watch(request))
		watches_confirm(mount, request->names, lease && err == 0);
	else
		ignored_say(request->names,
			"names and options together are limited to 255 bytes; shorten the names or "
			"the label");
}
