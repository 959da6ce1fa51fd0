/* Stories of a mount that starts again: which state directory it serves, and whether it warns or refuses. */
#include <stdio.h>

#include "fs/supervisor/comeback/choice.h"
#include "tests/core/harness/check.h"

#define DEFAULT "/var/lib/lokt"
#define SEARCH .choice = STATE_BY_SEARCH, .state = DEFAULT
#define UNIT(dir) .choice = STATE_BY_UNIT, .state = (dir)
#define USER(dir) .choice = STATE_BY_USER, .state = (dir)
#define NOTED(dir, ...) .noted = {.path = (dir), __VA_ARGS__}
#define LATEST(dir, ...) .latest = {.path = (dir), __VA_ARGS__}
#define SINGLE .cluster = NULL
#define HOST(id, batches) .cluster = "prod", .host = (id), .joined = (batches)
#define GONE .empty = true
#define CHOSEN .chosen = true
#define REFUSES "(refuses)"

static const struct {
	const char *name;
	struct choice_facts facts;
	const char *serves, *left; /* `left` is "" if there is neither a warning nor a refusal */
} stories[] = {
	{"a first mount", {SEARCH, LATEST("new", GONE)}, "new", ""},
	{"a restart", {SEARCH, NOTED("a", SINGLE), LATEST("a", SINGLE)}, "a", ""},
	{"a restart without notes", {SEARCH, LATEST("a", SINGLE)}, "a", ""},
	{"a copy", {SEARCH, NOTED("a", SINGLE), LATEST("a.bak", SINGLE)}, "a", ""},
	{"a restored backup, beside the directory that it replaces",
		{SEARCH, NOTED("a", SINGLE), LATEST("a.old", SINGLE)}, "a", ""},
	{"a copy of a cluster's host",
		{SEARCH, NOTED("a", HOST(1, 7)), LATEST("a.bak", HOST(1, 7))}, "a", ""},
	{"a copy that has joined since", {SEARCH, NOTED("a", HOST(1, 7)), LATEST("b", HOST(1, 9))},
		"b", ""},
	{"another host of that cluster", {SEARCH, NOTED("a", HOST(1, 7)), LATEST("b", HOST(2, 3))},
		"b", ""},
	{"a cluster's host that wrote no note",
		{SEARCH, NOTED("a", SINGLE), LATEST("b", HOST(1, 7))}, "b", "a"},
	{"the note of another user's mount",
		{SEARCH, NOTED("trial", .foreign = true), LATEST("a", SINGLE)}, "a", "trial"},
	{"the default directory, which wrote no note",
		{SEARCH, NOTED("a", SINGLE), LATEST(DEFAULT, SINGLE)}, DEFAULT, "a"},
	{"an absent disk, and an earlier directory",
		{SEARCH, NOTED("disk", CHOSEN, GONE), LATEST("a", SINGLE)}, REFUSES, "disk"},
	{"an absent disk, and nothing else",
		{SEARCH, NOTED("disk", CHOSEN, GONE), LATEST("new", GONE)}, REFUSES, "disk"},
	{"an absent disk, and an earlier cluster",
		{SEARCH, NOTED("disk", CHOSEN, GONE), LATEST("a", HOST(1, 7))}, REFUSES, "disk"},
	{"an absent disk, and a first join",
		{SEARCH, .cluster = "prod", NOTED("disk", CHOSEN, GONE), LATEST("disk", GONE)},
		REFUSES, "disk"},
	{"an old copy under an absent disk",
		{SEARCH, NOTED("disk", CHOSEN, .replaced = true), LATEST("disk", SINGLE)}, REFUSES,
		"disk"},
	{"a disk that is there", {SEARCH, NOTED("disk", CHOSEN), LATEST("disk", SINGLE)}, "disk",
		""},
	{"a wiped default directory", {SEARCH, NOTED("a", GONE), LATEST("a", GONE)}, "a", ""},
	{"a wiped default directory, and a copy",
		{SEARCH, NOTED("a", GONE), LATEST("a.bak", SINGLE)}, "a.bak", "a"},
	{"a host's absent disk, and a single host",
		{SEARCH, NOTED("disk", GONE, HOST(0, 0)), LATEST("a", SINGLE)}, REFUSES, "disk"},
	{"a host's absent disk, and the same cluster",
		{SEARCH, NOTED("disk", GONE, HOST(0, 0)), LATEST("a", HOST(1, 7))}, "a", ""},
	{"a host's wiped default directory",
		{SEARCH, NOTED("a", GONE, HOST(0, 0)), LATEST("a", GONE, HOST(0, 0))}, REFUSES,
		"a"},
	{"a single host's old log under a host's absent disk",
		{SEARCH, NOTED("disk", CHOSEN, HOST(0, 0)), LATEST("disk", HOST(0, 0))}, REFUSES,
		"disk"},
	{"a host that is told its cluster again",
		{SEARCH, .cluster = "prod", NOTED("disk", CHOSEN, GONE, HOST(0, 0)),
			LATEST("disk", GONE, HOST(0, 0))},
		"disk", ""},
	{"a dead mount that hides the notes of an absent disk",
		{SEARCH, NOTED("disk", CHOSEN, GONE), LATEST("a", SINGLE), .covered = true}, "a",
		""},
	{"a dead mount that hides the newer note",
		{SEARCH, NOTED(DEFAULT, .foreign = true), LATEST("a", SINGLE), .covered = true},
		"a", ""},

	{"state= names another directory", {USER("b"), NOTED("a", HOST(1, 7))}, "b", ""},
	{"a host comes back alone", {USER("disk"), NOTED("disk", GONE, HOST(0, 0))}, REFUSES,
		"disk"},
	{"a host leaves with another directory", {USER("b"), NOTED("disk", GONE, HOST(0, 0))}, "b",
		""},
	{"a host joins anew", {USER("disk"), .cluster = "prod", NOTED("disk", GONE, HOST(0, 0))},
		"disk", ""},
	{"a single host's loss, which has its own warning",
		{USER("disk"), NOTED("disk", CHOSEN, GONE)}, "disk", ""},

	{"the unit's first start", {UNIT("u")}, "u", ""},
	{"the unit restarts", {UNIT("u"), NOTED("u", SINGLE), LATEST("u", SINGLE)}, "u", ""},
	{"the unit has lost its state=", {UNIT("u"), NOTED("a", SINGLE), LATEST("a", SINGLE)}, "u",
		"a"},
	{"the same without notes", {UNIT("u"), LATEST("a", SINGLE)}, "u", "a"},
	{"the unit has lost its cluster and its disk",
		{UNIT("u"), .unnamed = true, NOTED("disk", GONE, HOST(0, 0)), LATEST("u", SINGLE)},
		REFUSES, "disk"},
	{"the unit has lost the options of a host",
		{UNIT("u"), .unnamed = true, NOTED("a", HOST(1, 7)), LATEST("a", HOST(1, 7))},
		REFUSES, "a"},
	{"a host's unit is given another directory",
		{UNIT("u"), NOTED("a", HOST(1, 7)), LATEST("a", HOST(1, 7))}, "u", "a"},
	{"the unit follows a user's trial of a cluster",
		{UNIT("u"), .unnamed = true, NOTED("trial", .foreign = true, HOST(0, 0))}, "u",
		"trial"},
	{"the unit has lost its cluster and its state",
		{UNIT("u"), NOTED("u", GONE, HOST(0, 0)), LATEST("u", GONE, HOST(0, 0))}, REFUSES,
		"u"},
	{"the unit stays in its cluster",
		{UNIT("u"), .cluster = "prod", NOTED("a", HOST(1, 7)), LATEST("a", HOST(1, 7))},
		"u", ""},
	{"the unit changes its cluster",
		{UNIT("u"), .cluster = "test", NOTED("a", HOST(1, 7)), LATEST("a", HOST(1, 7))},
		"u", "a"},
	{"the unit beside a copy", {UNIT("u"), NOTED("u", SINGLE), LATEST("u.bak", SINGLE)}, "u",
		""},
	{"the unit follows a user's trial",
		{UNIT("u"), NOTED("trial", .foreign = true), LATEST("u", SINGLE)}, "u", "trial"},
};

static void each_story_gets_its_verdict(void)
{
	for (size_t i = 0; i < sizeof(stories) / sizeof(*stories); i++) {
		const struct choice_verdict verdict = choice_judge(&stories[i].facts);

		fprintf(stderr, "%s\n", stories[i].name);
		CHECK_STRING(verdict.refused ? REFUSES : verdict.state, stories[i].serves);
		CHECK_STRING(verdict.left ? verdict.left->path : "", stories[i].left);
	}
}

/* After a power failure, the file `end` can be older than the mount point's note. */
static void a_trimmed_log_is_no_older_copy(void)
{
	const struct progress noted = {.line.seq = 13078, .end = 4000000};
	const struct log_look trimmed = {.segments = 3, .end.seq = 3};
	const struct log_look older = {.segments = 1, .end.seq = 3, .covers = true};

	CHECK(choice_loss(&trimmed, &noted, false, false) == LOSS_NONE);
	CHECK(choice_loss(&older, &noted, false, false) == LOSS_OUTDATED);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"each story gets its verdict", each_story_gets_its_verdict},
		{"a trimmed log is no older copy", a_trimmed_log_is_no_older_copy},
	};

	return CHECK_RUN(cases);
}
