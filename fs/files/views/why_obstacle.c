/* See why_obstacle.h. */
#include "why_obstacle.h"

#include <string.h>
#include <time.h>

#include "core/base/explain.h"
#include "core/rules/freeze.h"

/* Writes a reason in parentheses, as in " (the migration)", or nothing if it is empty. */
static void given_write(const char *reason, struct text *text)
{
	if (!*reason)
		return;
	text_put(text, " (");
	text_plain(text, reason, strlen(reason));
	text_put(text, ")");
}

bool why_party_write(const struct obstacle *found, struct text *text)
{
	if (found->kind != OBSTACLE_HOLD && found->kind != OBSTACLE_WAITER)
		return false;
	text_plain(text, found->name, strlen(found->name));
	text_put(text, found->kind == OBSTACLE_HOLD ? " is held by " : " is waited for by ");
	text_put(text, found->owner);
	if (found->lease)
		text_put(text, " (a lease)");
	else if (found->pid > 0)
		text_printf(text, " (pid %d)", found->pid);
	given_write(found->reason, text);
	if (found->slots)
		text_printf(text, ", and has %u of %u slots free", found->free, found->slots);
	return true;
}

/* Writes a time in the form "2026-12-18 05:12:30 UTC". */
static void time_write(int64_t wall_ms, struct text *text)
{
	const time_t seconds = (time_t)(wall_ms / 1000);
	char when[32] = "";
	struct tm tm;

	if (gmtime_r(&seconds, &tm))
		strftime(when, sizeof(when), "%Y-%m-%d %H:%M:%S UTC", &tm);
	text_put(text, when);
}

bool why_cooldown_write(const struct obstacle *found, struct text *text)
{
	if (found->kind != OBSTACLE_COOLDOWN)
		return false;
	text_printf(text, "%s was last run by %s at ", found->name, found->owner);
	time_write(found->since_wall_ms, text);
	if (found->outcome != OUTCOME_NONE)
		text_printf(text, " (%s %u)", outcome_word(found->outcome),
			outcome_number(found->outcome));
	text_put(text, ", and may run again at ");
	time_write(found->until_wall_ms + 999, text);
	return true;
}

bool why_freeze_write(const struct obstacle *found, struct text *text)
{
	if (found->kind != OBSTACLE_FREEZE)
		return false;
	if (strcmp(found->name, FREEZE_ALL) == 0)
		text_put(text, "everything");
	else
		text_plain(text, found->name, strlen(found->name));
	text_printf(text, " is frozen by %s", found->owner);
	if (found->label[0])
		text_printf(text, " under the label %s", found->label);
	given_write(found->reason, text);
	text_put(text, " until ");
	time_write(found->until_wall_ms, text);
	return true;
}

bool why_service_write(const struct obstacle *found, struct text *text)
{
	if (found->kind == OBSTACLE_NO_SLOT)
		text_printf(text,
			"%s is not a slot of its pool, since it is not declared; ls declared/ shows the slots",
			found->name);
	if (found->kind != OBSTACLE_SERVICE)
		return found->kind == OBSTACLE_NO_SLOT;
	text_printf(text, "%s has %u slot%s in service, and you need %u", found->name, found->slots,
		found->slots == 1 ? "" : "s", found->count);
	if (*found->out) {
		text_put(text, ": ");
		text_plain(text, found->out, strlen(found->out));
	} else {
		text_printf(text, "; an admin adds one by creating declared/%s.NAME", found->name);
	}
	return true;
}

void why_range_write(const struct range *range, struct text *text)
{
	const unsigned long long first = range->start, last = INT64_MAX - range->tail;

	if (first == last)
		text_printf(text, ", byte %llu", first);
	else if (range->tail)
		text_printf(text, ", bytes %llu to %llu", first, last);
	else if (first)
		text_printf(text, ", bytes %llu to the end", first);
}
