/* See since.h. */
#include "since.h"

#include <string.h>
#include <strings.h>

#include "base/args.h"
#include "base/moment.h"
#include "base/output.h"
#include "client/log/history.h"
#include "client/mount/mount.h"
#include "client/records.h"
#include "client/view/view.h"
#include "core/base/duration.h"
#include "core/base/err.h"
#include "explain/event.h"

/* A callback for history_each(). `data` points to a lock's name, a `const char *`. Sets that name to NULL if the event
 * concerns the lock. */
static bool name_see(struct event *event, void *data)
{
	const char **name = data;

	if (*name && event_concerns(event, *name))
		*name = NULL;
	return false;
}

/* Returns true if `word` is the name of a job that has a record, or of a lock near the end of the audit log. */
static bool is_known(const char *word, const char *where)
{
	struct mount mount;

	if (mount_look(&mount, where) != 0)
		return false;
	const bool remembered = records_have(&mount, word);

	if (!remembered)
		history_each(&mount, word, name_see, &word);
	return remembered || !word;
}

/* Returns true if a word that could continue a time is a NAME instead: a number, or a known name. */
static bool is_name(const char *word, const char *where)
{
	return !word[strspn(word, "0123456789")] || is_known(word, where);
}

/* Returns true if one of the words that could continue a duration is a NAME instead. A bare number counts as a NAME only in
 * the last word, so the 30 in `1 h 30 min` does not. */
static bool words_have_name(char *const words[], int count, const char *where)
{
	for (int i = 0; i + 1 < count; i++)
		if (is_known(words[i], where))
			return true;
	return count > 0 && is_name(words[count - 1], where);
}

/* Parses the value of a flag. Returns false if it is invalid. */
typedef bool value_parse(const char *text, int64_t *ms);

/* Parses the flag's value together with the operands that follow it, and takes the longest sequence that is valid. Returns
 * the number of operands in that sequence, or -1 if no sequence is valid. */
static int words_join(const struct args *args, value_parse *parse, int64_t *ms)
{
	char **words = args->operands + args->before_begun, joined[256] = "";
	const int count = args->noperands - args->before_begun;
	int taken = parse(args->begun, ms) ? 0 : -1;

	text_append(joined, sizeof(joined), "%s", args->begun);
	for (int i = 0; i < count && text_append_whole(joined, sizeof(joined), " %s", words[i]);
		i++)
		if (parse(joined, ms))
			taken = i + 1;
	return taken;
}

static void words_remove(struct args *args, int taken)
{
	char **words = args->operands + args->before_begun;

	args->noperands -= taken;
	memmove(words, words + taken,
		(size_t)(args->noperands - args->before_begun) * sizeof(*words));
}

/* Parses a duration without an upper limit. With a limit, the unit of a duration that is too long would be mistaken for a
 * NAME. */
static bool span_parse(const char *text, int64_t *ms)
{
	uint64_t read;

	if (duration_parse_up_to(text, strlen(text), INT64_MAX, &read) != OK)
		return false;
	*ms = (int64_t)read;
	return true;
}

/* Returns true if the flag's value is a bare number and the next operand is a unit of time, as in `1 month`. The callers
 * refuse such a pair if they could not parse it, rather than read it as a number of seconds and a NAME. */
static bool unit_is_left(const struct args *args, const char *where)
{
	static const char *const units[] = {"month", "months", "year", "years"};
	int64_t ms;

	if (args->noperands == args->before_begun ||
		args->begun[strspn(args->begun, "0123456789.")])
		return false;
	const char *word = args->operands[args->before_begun];
	bool unit = words_join(args, span_parse, &ms) > 0;

	for (size_t i = 0; i < sizeof(units) / sizeof(*units); i++)
		unit |= strcasecmp(word, units[i]) == 0;
	return unit && !is_name(word, where);
}

static bool since_parse(const char *text, int64_t *ms)
{
	return moment_parse(text, MOMENT_LAST, ms);
}

bool since_take(struct args *args, const char *where, int64_t *ms)
{
	char **words = args->operands + args->before_begun;
	int taken = words_join(args, since_parse, ms);

	if (taken == 1 && args->noperands == 1 && is_name(*words, where) &&
		since_parse(args->begun, ms))
		taken = 0;
	if (taken < 0 || (taken == 0 && unit_is_left(args, where))) {
		args_refuse(args,
			"--since takes a time like 10m ago, 60d, yesterday, 18:00, 20260128, 2026-01-28T20:15:12Z or @1769631312, not '%s%s%s'",
			args->begun, taken ? "" : " ", taken ? "" : *words);
		return false;
	}
	words_remove(args, taken);
	return true;
}

bool within_take(struct args *args, const char *where, int64_t *ms)
{
	char **words = args->operands + args->before_begun;
	int taken = words_join(args, span_parse, ms);

	if (words_have_name(words, taken, where) && span_parse(args->begun, ms))
		taken = 0;
	if (*ms > (int64_t)PERIOD_MAX_MS || (taken == 0 && unit_is_left(args, where))) {
		args_refuse(args,
			"--within takes a duration like 90m, 1 day or 32d (up to 400 days), not '%s %s'",
			args->begun, *words);
		return false;
	}
	words_remove(args, taken);
	return true;
}

void since_say_none(const char *name, bool since)
{
	say("the log has no events of %s%s", name, since ? " since that time" : "");
}
