/* See obstacle.h. */
#include "obstacle.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/duration.h"
#include "base/json.h"
#include "base/output.h"
#include "base/prose.h"
#include "client/freeze.h"
#include "client/cluster.h"
#include "client/keeper.h"
#include "client/label.h"
#include "client/request.h"
#include "cooldown.h"
#include "core/base/spec.h"
#include "core/base/word.h"
#include "ranges.h"

bool holder_is_lease(const cJSON *item)
{
	return json_is(item, "kind", "lease") && json_int(item, "position", 0) == 0;
}

void terms_append(char *out, size_t room, const cJSON *waiter)
{
	char every[DURATION_TEXT], retry[DURATION_TEXT];

	duration_spell(every, json_int(waiter, "every_ms", 0));
	duration_spell(retry, json_int(waiter, "retry_ms", 0));
	if (json_is(waiter, "kind", "lease") && !holder_is_lease(waiter))
		text_append(out, room, "%sfor a lease", *out ? ", " : "");
	if (slots_taken(waiter) > 1 && json_int(waiter, "position", 0) > 0)
		text_append(out, room, "%stakes %zu slots", *out ? ", " : "", slots_taken(waiter));
	if (json_int(waiter, "every_ms", 0) > 0)
		text_append(out, room, "%severy %s", *out ? ", " : "", every);
	if (json_int(waiter, "retry_ms", 0) > 0)
		text_append(out, room, ", retry %s", retry);
	if (*json_text(waiter, "ignore"))
		text_append(
			out, room, "%signores %s", *out ? ", " : "", json_text(waiter, "ignore"));
	if (json_true(waiter, "latest"))
		text_append(out, room, "%slatest", *out ? ", " : "");
	ranges_append(out, room, waiter);
}

size_t slots_append(char *out, size_t room, const cJSON *item, const char *name)
{
	uint32_t numbers[SLOTS_MOST];
	const size_t count = slots_read(numbers, item, name), take = slots_taken(item);

	for (size_t i = 0; i < count; i++) {
		size_t last = i;

		while (last + 1 < count && (last + 1) % take &&
			numbers[last + 1] == numbers[last] + 1)
			last++;
		text_append(out, room, "%s%" PRIu32, i % take ? "," : i ? " " : "", numbers[i]);
		if (last - i < 2)
			continue;
		text_append(out, room, "-%" PRIu32, numbers[last]);
		i = last;
	}
	return count;
}

bool slots_spell(char out[SLOTS_TEXT], const cJSON *item)
{
	char numbers[SLOTS_TEXT] = "";
	const size_t count = slots_append(numbers, sizeof(numbers), item, NULL);

	*out = '\0';
	if (count > 0)
		text_append(out, SLOTS_TEXT, "slot%s %s", count > 1 ? "s" : "", numbers);
	else if (slots_taken(item) > 1)
		text_append(out, SLOTS_TEXT, "%zu slots", slots_taken(item));
	return *out != '\0';
}

void outcome_append(char *out, size_t room, const char *before, const cJSON *item)
{
	const int64_t code = json_int(item, "exit", -1), signal = json_int(item, "signal", 0);

	if (signal > 0)
		text_append(out, room, "%skilled by signal %" PRId64, before, signal);
	else if (code >= 0)
		text_append(out, room, "%sexited with %" PRId64, before, code);
}

void holder_reason_append(char *out, size_t room, const char *before, const cJSON *holder)
{
	if (*json_text(holder, "reason"))
		text_append(out, room, "%sreason \"%s\"", before, json_text(holder, "reason"));
}

/* "pid 4123", or what is known in its place. */
static void process_add(char out[REFUSAL_TEXT], const cJSON *item)
{
	int64_t keeper = keeper_first(item), pid = keeper ? keeper : json_int(item, "pid", 0);

	if (holder_is_lease(item))
		text_append(out, REFUSAL_TEXT, "lease");
	else if (pid > 0)
		text_append(out, REFUSAL_TEXT, "pid %" PRId64, pid);
	else
		text_append(out, REFUSAL_TEXT, "a process that the daemon cannot see");
	host_append(out, REFUSAL_TEXT, item);
}

const char *holder_call(const cJSON *holder)
{
	return json_is(holder, "kind", "flock") || json_is(holder, "kind", "fcntl")
		? json_text(holder, "kind")
		: NULL;
}

/* How a hold that its opener has no more was inherited; nothing of another. */
static void heir_add(char out[REFUSAL_TEXT], const cJSON *holder)
{
	const cJSON *keepers = cJSON_GetObjectItemCaseSensitive(holder, "keepers");
	const bool ended = json_is(holder, "pid_status", "dead");
	const int count = cJSON_GetArraySize(keepers);

	if (keepers && count == 0)
		text_append(out, REFUSAL_TEXT,
			"its process %s; one that you cannot see inherited it",
			ended ? "has ended" : "closed it");
	else if (keepers)
		text_append(out, REFUSAL_TEXT, "inherited from pid %" PRId64 "%s",
			json_int(holder, "pid", 0), ended ? ", which has ended" : "");
	else if (ended && holder_call(holder) && !json_true(holder, "orphan"))
		text_append(out, REFUSAL_TEXT, "its process has ended; another inherited the file");
	if (count > 1)
		text_append(out, REFUSAL_TEXT, ", also by %d more", count - 1);
}

void keeper_spell(char out[REFUSAL_TEXT], const cJSON *holder)
{
	const int64_t keeper = json_int(holder, "kept_by", 0);

	*out = '\0';
	heir_add(out, holder);
	if (!cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(holder, "orphan")))
		return;
	text_append(out, REFUSAL_TEXT, "taken on an earlier mount, ");
	if (keeper > 0)
		text_append(out, REFUSAL_TEXT, "process %" PRId64 " still has it open", keeper);
	else
		text_append(out, REFUSAL_TEXT, "a process that cannot be seen has it open");
}

void holder_spell(char out[REFUSAL_TEXT], const cJSON *holder)
{
	int64_t remaining = json_int(holder, "remaining_ms", -1);
	char age[DURATION_TEXT], left[DURATION_TEXT];
	char names[REFUSAL_TEXT], keeper[REFUSAL_TEXT], slots[SLOTS_TEXT];

	duration_spell(age, json_int(holder, "age_ms", 0));
	snprintf(out, REFUSAL_TEXT, "held by %s (", who_of(holder).text);
	process_add(out, holder);
	if (slots_spell(slots, holder))
		text_append(out, REFUSAL_TEXT, ", %.128s", slots);
	ranges_append(out, REFUSAL_TEXT, holder);
	text_append(out, REFUSAL_TEXT, ", %s", age);
	if (remaining >= 0) {
		duration_spell(left, remaining);
		text_append(out, REFUSAL_TEXT, ", expires in %s", left);
	}
	holder_reason_append(out, REFUSAL_TEXT, ", ", holder);
	json_names(names, sizeof(names), holder);
	keeper_spell(keeper, holder);
	text_append(out, REFUSAL_TEXT, "%s%s%s%s)", *names ? ", as " : "", names,
		*keeper ? ", " : "", keeper);
}

int waiters_ahead(const cJSON *status, const cJSON **first)
{
	int count = 0;

	json_each(waiter, status, "waiters") {
		if (json_object(status, "cooldown") && json_int(waiter, "every_ms", 0) > 0)
			continue;
		if (count++ == 0 && first)
			*first = waiter;
	}
	return count;
}

size_t waiters_once(const cJSON *lock)
{
	size_t count = 0;

	json_each(waiter, lock, "waiters") {
		const cJSON *first = cJSON_GetArrayItem(cJSON_GetObjectItem(waiter, "names"), 0);

		count += !cJSON_IsString(first) || json_is(lock, "name", first->valuestring);
	}
	return count;
}

bool obstacle_spell(char out[REFUSAL_TEXT], const cJSON *status)
{
	const cJSON *holder = json_object(status, "holder"), *first = NULL;
	const int64_t slots = json_int(holder, "slots", 1), used = slots_used(status);
	const int waiting = waiters_ahead(status, &first);
	const int more = (holder ? json_count(status, "holders") : waiting) - 1;

	if (holder) {
		holder_spell(out, holder);
	} else if (more >= 0) {
		snprintf(out, REFUSAL_TEXT, "free, but %s (", who_of(first).text);
		process_add(out, first);
		text_append(out, REFUSAL_TEXT, ")");
	} else {
		return false;
	}
	if (more > 0)
		text_append(out, REFUSAL_TEXT, " and %d more", more);
	if (!holder)
		text_append(out, REFUSAL_TEXT, " wait%s for it first", more > 0 ? "" : "s");
	else if (slots > 1)
		text_append(out, REFUSAL_TEXT, ", %" PRId64 " of %" PRId64 " slots", used, slots);
	if (holder && waiting > 0 && (slots > used || json_is(holder, "mode", "shared")))
		text_append(out, REFUSAL_TEXT, "; %d wait%s for it first", waiting,
			waiting > 1 ? "" : "s");
	return true;
}

void removed_print(const cJSON *status, const char *indent)
{
	char text[REFUSAL_TEXT];

	json_each(lock, status, "removed") {
		if (json_object(lock, "holder") && obstacle_spell(text, lock))
			prose("%sa removed file of this name is still %s; that does not lock a "
			      "new file\n",
				indent, text);
	}
}

bool lost_spell(char out[REFUSAL_TEXT], const cJSON *status)
{
	const cJSON *lock =
		cJSON_GetArrayItem(cJSON_GetObjectItemCaseSensitive(status, "lost_locks"), 0);

	if (!lock)
		return false;
	snprintf(out, REFUSAL_TEXT, "in use on this host (");
	process_add(out, lock);
	text_append(out, REFUSAL_TEXT, " lost it with the session and has not unlocked it)");
	return true;
}

void lost_print(const cJSON *status, const char *indent)
{
	json_each(lock, status, "lost_locks") {
		const bool shared = json_is(lock, "mode", "shared");
		const int64_t waiting = json_int(lock, "waiters", 0);
		char text[REFUSAL_TEXT] = "", bytes[SLOTS_TEXT];

		process_add(text, lock);
		if (json_is(lock, "pid_status", "dead"))
			text_append(
				text, sizeof(text), " (ended; another process has its descriptor)");
		if (!slots_spell(bytes, lock))
			ranges_append(bytes, RANGES_TEXT, lock);
		prose("%s%s lost its %slock on %s%s%s with the session and has not unlocked it; "
		      "this "
		      "host keeps other %s out",
			indent, text, shared ? "shared " : "", bytes, *bytes ? " of " : "",
			json_text(lock, "name"), shared ? "writers" : "processes");
		if (waiting > 0)
			prose(" (%" PRId64 " waiting)", waiting);
		prose("\n");
	}
}

void freeze_spell(char out[REFUSAL_TEXT], const cJSON *freeze, bool scope)
{
	const struct who who = who_of(freeze);
	const char *name = json_text(freeze, "name"), *label = json_text(freeze, "label");
	const char *reason = json_text(freeze, "reason");
	const int64_t remaining = json_int(freeze, "remaining_ms", -1);
	char left[DURATION_TEXT];

	snprintf(out, REFUSAL_TEXT, "frozen%s%.128s", *who.text ? " by " : "", who.text);
	if (*label)
		text_append(out, REFUSAL_TEXT, " under the label %s", label);
	if (*reason)
		text_append(out, REFUSAL_TEXT, " (%.254s)", reason);
	duration_spell(left, remaining);
	if (remaining >= 0)
		text_append(out, REFUSAL_TEXT, ", thaws in %s", left);
	if (scope && freeze_is_wide(name))
		text_append(out, REFUSAL_TEXT, " (%s is frozen)", freeze_what(name));
}

const char *freeze_what(const char *name)
{
	return strcmp(name, FREEZE_ALL) == 0 ? "the whole mount" : name;
}

void freeze_line_print(const cJSON *freeze)
{
	char text[REFUSAL_TEXT];

	freeze_spell(text, freeze, false);
	prose("%s is %s%s\n", freeze_what(json_text(freeze, "name")), text,
		json_true(freeze, "spares") ? "; it spares the names of other declarations" : "");
}

const char *freeze_operands(const cJSON *freeze)
{
	static char words[WORD_QUOTED + 80];
	const char *label = json_text(freeze, "label");

	word_quote(words, json_text(freeze, "name"));
	if (*label)
		text_append(words, sizeof(words), " --label %s", label);
	return words;
}

bool cycle_spell(char out[REFUSAL_TEXT], const cJSON *event)
{
	const cJSON *cycle = cJSON_GetObjectItemCaseSensitive(event, "cycle");

	*out = '\0';
	json_each_in(step, cycle) {
		text_append(out, REFUSAL_TEXT, "%spid %" PRId64, *out ? ", " : "",
			json_int(step, "pid", 0));
		if (json_int(step, "host_id", 0) != json_int(event, "host_id", 0))
			text_append(out, REFUSAL_TEXT, " on another host");
		text_append(out, REFUSAL_TEXT, " waits for %s", json_text(step, "name"));
	}
	return *out != '\0';
}

/* Writes the text after "NAME is" if a request does not have the declared size. Returns false otherwise. */
static bool size_spell(char out[REFUSAL_TEXT], const cJSON *declared, const struct request *request)
{
	const int64_t slots = json_int(declared, "slots", 0);

	if (!slots || (uint64_t)slots == (request->slots ? request->slots : 1))
		return false;
	snprintf(out, REFUSAL_TEXT, "a pool of %" PRId64 " by the declaration %s; ", slots,
		json_text(declared, "name"));
	if (request->shared)
		text_append(out, REFUSAL_TEXT, "leave out --shared");
	else if (request->slots > 1 || strchr(request->names, '+'))
		text_append(out, REFUSAL_TEXT, "use --slots %" PRId64, slots);
	else
		text_append(out, REFUSAL_TEXT, "to be its only holder, use --take %" PRId64, slots);
	return true;
}

/* Does the same for the size that its present users have. Returns false if nobody uses it by now, or if they agree with the
 * request. */
static bool mismatch_spell(char out[REFUSAL_TEXT], const cJSON *status, uint64_t asked)
{
	const cJSON *holder = json_object(status, "holder");
	const cJSON *first =
		holder ? holder : cJSON_GetArrayItem(cJSON_GetObjectItem(status, "waiters"), 0);
	const int64_t slots = json_int(first, "slots", 1);

	if (!first || (uint64_t)slots == (asked ? asked : 1))
		return false;
	if (slots > 1)
		snprintf(out, REFUSAL_TEXT, "in use with --slots %" PRId64, slots);
	else
		strcpy(out, "in use without --slots");
	text_append(out, REFUSAL_TEXT, ", as set by %s (", who_of(first).text);
	process_add(out, first);
	text_append(out, REFUSAL_TEXT, "); %s", slots > 1 ? "use the same value" : "leave it out");
	return true;
}

/* Adds a cooldown to the text of the holders, or writes it alone. */
static void cooling_spell(char out[REFUSAL_TEXT], const cJSON *status)
{
	char text[REFUSAL_TEXT];

	*out = '\0';
	if (json_object(status, "holder") && obstacle_spell(out, status))
		text_append(out, REFUSAL_TEXT, ", and ");
	cooldown_spell(text, json_object(status, "cooldown"));
	text_append(out, REFUSAL_TEXT, "%s", text);
}

/* Adds why the free slots of a pool do not help a request, if it has any. */
static void shortage_add(char out[REFUSAL_TEXT], const cJSON *status, uint64_t take)
{
	const int64_t left =
		json_int(json_object(status, "holder"), "slots", 0) - slots_used(status);

	if (left > 0 && (uint64_t)left < take)
		text_append(out, REFUSAL_TEXT, "; %" PRId64 " free is too few for --take %" PRIu64,
			left, take);
}

/* Returns the last of the freezes that stop a request. The status does not say whether the request has the right to its
 * `ignore`. It lacks that right if it was refused as frozen, or if it waits for a name that nothing else keeps from it. */
static const cJSON *freeze_blame(const cJSON *status, const struct request *request, int err)
{
	const cJSON *freeze = freezes_last(status, request->ignore);
	const bool cooling = request->every_ms && json_object(status, "cooldown");
	const bool stopped =
		err == EBUSY || (request->thaw && !cooling && !strchr(request->names, '+'));

	if (err != EBUSY && json_object(status, "holder"))
		return NULL;
	return freeze || !stopped ? freeze : freezes_last(status, NULL);
}

static void frozen_spell(char out[REFUSAL_TEXT], const cJSON *freeze, const char *ignore)
{
	freeze_spell(out, freeze, true);
	if (ignore && json_is(freeze, "label", ignore))
		text_append(out, REFUSAL_TEXT, "; you lack the right to ignore that freeze");
}

bool reason_spell(
	char out[REFUSAL_TEXT], const cJSON *status, const struct request *request, int err)
{
	const cJSON *freeze = freeze_blame(status, request, err);

	if (err == EINVAL)
		return size_spell(out, json_object(status, "declared"), request) ||
			mismatch_spell(out, status, request->slots);
	if (freeze)
		frozen_spell(out, freeze, request->ignore);
	else if (err != EBUSY && request->every_ms && json_object(status, "cooldown"))
		cooling_spell(out, status);
	else if (err == EBUSY || (!obstacle_spell(out, status) && !lost_spell(out, status)))
		return false;
	else
		shortage_add(out, status, request->take);
	return true;
}
