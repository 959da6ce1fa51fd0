/* See run_line.h. */
#include "run_line.h"

#include <string.h>

#include "base/output.h"
#include "core/base/outcome.h"
#include "core/base/scan.h"

#define KEY_ROOM 32
#define LONGEST_MS (1ULL << 42) /* 139 years */
#define DETAIL "\"detail\":\""

static const struct {
	const char *event;
	enum run_state state;
} events[] = {{"acquire", RUN_GRANTED}, {"release", RUN_RELEASED}, {"deny", RUN_REFUSED},
	{"stale-break", RUN_EXPIRED}, {"force-break", RUN_BROKEN}, {"auto-prune", RUN_PRUNED},
	{"freeze", RUN_FREEZING}, {"unfreeze", RUN_THAWED}, {"thaw", RUN_THAWED},
	{"outcome", RUN_OUTCOME}};

static bool is(const char *key, const char *word)
{
	return key[0] == word[0] && strcmp(key, word) == 0;
}

static uint64_t number_read(struct scan *scan, uint64_t limit)
{
	const uint64_t number = scan_u64(scan);

	scan->bad |= number > limit;
	return scan->bad ? 0 : number;
}

static void clean_read(struct scan *scan, char *text, size_t room)
{
	scan_string(scan, text, room);
	text_clean(text);
}

static void name_read(struct scan *scan, struct run *run)
{
	char name[NAME_MAX_LEN + 1];

	scan_string(scan, name, sizeof(name));
	if (spelling_is_path(name))
		spelling_make(run->names, name);
	else
		strcpy(run->names, name);
	text_clean(run->names);
}

static void group_read(struct scan *scan, struct run *run)
{
	char name[NAME_MAX_LEN + 1];

	run->group = true;
	scan_expect(scan, '[');
	while (scan_element(scan)) {
		clean_read(scan, name, sizeof(name));
		scan->bad |= !text_append_whole(
			run->names, SPEC_MAX + 1, "%s%s", *run->names ? "+" : "", name);
	}
}

/* Reads the value of the member `key` into `run`, if it is one of the text members that `run` needs. Returns false for
 * any other key. */
static bool text_member_read(struct scan *scan, const char *key, struct run *run)
{
	char word[RUN_WORD];

	if (is(key, "name")) {
		name_read(scan, run);
	} else if (is(key, "names")) {
		group_read(scan, run);
	} else if (is(key, "no_run_of")) {
		clean_read(scan, run->no_run_of, sizeof(run->no_run_of));
	} else if (is(key, "owner")) {
		clean_read(scan, run->owner, sizeof(run->owner));
	} else if (is(key, "host")) {
		clean_read(scan, run->host, sizeof(run->host));
	} else if (is(key, "reason")) {
		clean_read(scan, run->reason, sizeof(run->reason));
	} else if (is(key, "detail")) {
		clean_read(scan, run->detail, sizeof(run->detail));
	} else if (is(key, "label")) {
		clean_read(scan, run->label, sizeof(run->label));
	} else if (is(key, "mode")) {
		scan_string(scan, word, sizeof(word));
		run->shared = is(word, "shared");
	} else if (is(key, "kind")) {
		scan_string(scan, word, sizeof(word));
		run->lease = is(word, "lease");
	} else {
		return false;
	}
	return true;
}

/* Reads the value of the member `key` into `run`, if it is one of the numbers or times that `run` needs. Returns false
 * for any other key. */
static bool number_member_read(struct scan *scan, const char *key, struct run *run)
{
	if (is(key, "token"))
		run->token = scan_u64(scan);
	else if (is(key, "pid"))
		run->pid = scan_u32(scan);
	else if (is(key, "uid"))
		run->uid = scan_u32(scan);
	else if (is(key, "waited_ms"))
		run->waited_ms = (int64_t)number_read(scan, LONGEST_MS);
	else if (is(key, "held_ms"))
		run->held_ms = (int64_t)number_read(scan, LONGEST_MS);
	else if (is(key, "count"))
		run->count = scan_u32(scan);
	else if (is(key, "take"))
		run->take = scan_u32(scan);
	else if (is(key, "exit"))
		run->outcome = OUTCOME_EXIT + (uint32_t)number_read(scan, 255);
	else if (is(key, "signal"))
		run->outcome = OUTCOME_SIGNAL + (uint32_t)number_read(scan, 255);
	else if (is(key, "expires_at"))
		run->expires_ms = scan_time(scan);
	else
		return false;
	return true;
}

/* Reads the members after "event" into `run`. It stops at "prev", because only the log's hashes remain from there
 * on. */
static void members_read(struct scan *scan, struct run *run)
{
	bool clustered = false, cooling = false;
	char key[KEY_ROOM];

	while (scan_member(scan, key, sizeof(key)) && !is(key, "prev")) {
		if (text_member_read(scan, key, run) || number_member_read(scan, key, run))
			continue;
		clustered |= is(key, "host_id");
		cooling |= is(key, "cooldown");
		run->returned |= is(key, "returned");
		run->spares |= is(key, "spares");
		scan_skip(scan);
	}
	if (!clustered)
		*run->host = '\0';
	if (cooling)
		strcpy(run->reason, "cooldown");
	if ((run->state < RUN_ENDS || run->state == RUN_OUTCOME) && run->held_ms > 0)
		run->at_ms -= run->held_ms;
}

static void key_expect(struct scan *scan, const char *wanted)
{
	char key[KEY_ROOM];

	if (!scan_member(scan, key, sizeof(key)) || !is(key, wanted))
		scan->bad = true;
}

/* Returns true if the log line `text` reports that earlier lines are damaged, or were lost with a state directory or by
 * a restore from a backup. */
static bool is_loss(const char *event, const char *text)
{
	if (is(event, "token-jump") || is(event, "recover"))
		return strstr(text, DETAIL "state-") || strstr(text, DETAIL "restored");
	return is(event, "corrupt-break") && !strstr(text, DETAIL "contents of ");
}

enum line_kind line_read(struct line *line, const char *text, size_t len)
{
	struct scan scan = {.at = text, .end = text + len};
	char event[KEY_ROOM];

	scan_expect(&scan, '{');
	key_expect(&scan, "seq");
	line->seq = scan_u64(&scan);
	key_expect(&scan, "ts");
	line->ts_ms = scan_time(&scan);
	key_expect(&scan, "event");
	scan_string(&scan, event, sizeof(event));
	if (scan.bad)
		return LINE_BAD;
	for (size_t i = 0; i < sizeof(events) / sizeof(events[0]); i++) {
		if (!is(event, events[i].event))
			continue;
		line->run = (struct run){.state = events[i].state,
			.at_ms = line->ts_ms,
			.waited_ms = RUN_UNKNOWN,
			.held_ms = RUN_UNKNOWN,
			.count = 1};
		members_read(&scan, &line->run);
		if (scan.bad)
			return LINE_BAD;
		/* Skip refusals for the reason "permission". They concern an unlock, a renewal or a freeze, never a
		 * request for a lock. */
		return *line->run.names && !is(line->run.reason, "permission") ? LINE_RUN
									       : LINE_OTHER;
	}
	return is_loss(event, text) ? LINE_LOSS : LINE_OTHER;
}
