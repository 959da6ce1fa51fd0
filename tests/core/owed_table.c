/* Tables of what the log must have: which records change the state, which are taken back when they
 * cannot be written, which are owed, and which have to be synced. */
#include <string.h>

#include "harness/check.h"
#include "core/engine.h"
#include "core/base/timer.h"

static const struct {
	bool state, undone, open_synced, lease_synced;
} kinds[RECORD_KINDS] = {
	[RECORD_ACQUIRE] = {true, true, false, true},
	[RECORD_RELEASE] = {true, false, false, true},
	[RECORD_RENEW] = {true, true, false, true},
	[RECORD_STALE_BREAK] = {true, false, false, false},
	[RECORD_AUTO_PRUNE] = {true, false, false, false},
	[RECORD_FORCE_BREAK] = {true, false, false, true},
	[RECORD_FREEZE] = {true, true, true, true},
	[RECORD_UNFREEZE] = {true, false, true, true},
	[RECORD_THAW] = {true, false, false, false},
	[RECORD_CHECKPOINT] = {true, false, false, false},
	[RECORD_SETTINGS] = {true, false, false, false},
	[RECORD_CONVERT] = {true, true, false, false},
	[RECORD_UNLOCK] = {true, false, false, false},
	[RECORD_UNFENCE] = {true, false, false, false},
	[RECORD_COOLDOWN_END] = {true, false, false, false},
	[RECORD_COOLDOWN_BREAK] = {true, false, true, true},
	[RECORD_IMPORT] = {true, false, true, true},
	[RECORD_COOLDOWN_IMPORT] = {true, false, true, true},
	[RECORD_TOKEN_JUMP] = {true, false, true, true},
	[RECORD_WATCH] = {true, false, true, true},
	[RECORD_JOB_FORGET] = {true, false, true, true},
	[RECORD_REASON] = {true, true, false, true},
	[RECORD_OUTCOME] = {true, false, false, false},
	[RECORD_ACK] = {true, false, true, true},
	[RECORD_CREATE] = {true, true, false, false},
	[RECORD_LINK] = {true, true, false, false},
	[RECORD_REMOVE] = {true, true, false, false},
	[RECORD_RENAME] = {true, true, false, false},
	[RECORD_CHANGE] = {true, true, false, false},
	[RECORD_FORGET] = {true, true, false, false},
	[RECORD_WRITE] = {true, true, false, false},
	[RECORD_CLEAR] = {true, false, false, false},
};

static void what_a_record_does(void)
{
	for (enum record_kind kind = 0; kind < RECORD_KINDS; kind++) {
		struct record record = record_new(kind, 0);

		CHECK_EQUAL(record_is_state(kind), kinds[kind].state);
		CHECK_EQUAL(record_can_be_undone(kind), kinds[kind].undone);
		CHECK_EQUAL(record_outlives_machine(&record), kinds[kind].open_synced);
		record.hold = HOLD_LEASE;
		CHECK_EQUAL(record_outlives_machine(&record), kinds[kind].lease_synced);
	}
	CHECK(record_outlives_machine(&(struct record){.kind = RECORD_ACQUIRE, .every_ms = 1}));
}

/* One record of a batch: what it is, of which name and grant. */
struct one {
	enum record_kind kind;
	const char *names;
	uint64_t token;
	bool first; /* of a freeze: there was none before */
};

/* Whether the last of them is owed when the batch could not be written. */
static const struct {
	const char *what;
	bool owed;
	struct one batch[4];
	size_t count;
} batches[] = {
	{"a release", true, {{.kind = RECORD_RELEASE, .names = "a", .token = 1}}, 1},
	{"a cancel", true, {{.kind = RECORD_CANCEL, .names = "a"}}, 1},
	{"a release of what was granted in the batch", false,
		{{.kind = RECORD_ACQUIRE, .names = "a", .token = 1},
			{.kind = RECORD_RELEASE, .names = "a", .token = 1}},
		2},
	{"a release of another grant", true,
		{{.kind = RECORD_ACQUIRE, .names = "b", .token = 2},
			{.kind = RECORD_RELEASE, .names = "a", .token = 1}},
		2},
	{"an unfreeze", true, {{.kind = RECORD_UNFREEZE, .names = "a", .token = 0}}, 1},
	{"an unfreeze of what was frozen in the batch", false,
		{{RECORD_FREEZE, "a", 0, true},
			{.kind = RECORD_UNFREEZE, .names = "a", .token = 0}},
		2},
	{"an unfreeze of what was frozen longer in the batch", true,
		{{.kind = RECORD_FREEZE, .names = "a", .token = 0},
			{.kind = RECORD_UNFREEZE, .names = "a", .token = 0}},
		2},
	{"an unfreeze of another name", true,
		{{RECORD_FREEZE, "b", 0, true},
			{.kind = RECORD_UNFREEZE, .names = "a", .token = 0}},
		2},
	{"a thaw of what was frozen and frozen longer in the batch", false,
		{{RECORD_FREEZE, "a", 0, true}, {.kind = RECORD_FREEZE, .names = "a", .token = 0},
			{.kind = RECORD_THAW, .names = "a", .token = 0}},
		3},
	{"the second unfreeze, of a freeze that began in between", false,
		{{.kind = RECORD_UNFREEZE, .names = "a", .token = 0}, {RECORD_FREEZE, "a", 0, true},
			{.kind = RECORD_UNFREEZE, .names = "a", .token = 0}},
		3},
	{"the second unfreeze, of a freeze from before the first", true,
		{{RECORD_FREEZE, "a", 0, true}, {.kind = RECORD_UNFREEZE, .names = "a", .token = 0},
			{.kind = RECORD_FREEZE, .names = "a", .token = 0},
			{.kind = RECORD_UNFREEZE, .names = "a", .token = 0}},
		4},
	{"the second thaw, of a freeze from before the first", true,
		{{.kind = RECORD_THAW, .names = "a", .token = 0},
			{.kind = RECORD_FREEZE, .names = "a", .token = 0},
			{.kind = RECORD_THAW, .names = "a", .token = 0}},
		3},
	{"an unfreeze after a grant of the same name", true,
		{{.kind = RECORD_ACQUIRE, .names = "a", .token = 1},
			{.kind = RECORD_UNFREEZE, .names = "a", .token = 0}},
		2},
	{"a grant", false, {{.kind = RECORD_ACQUIRE, .names = "a", .token = 1}}, 1},
	{"a denial", false, {{.kind = RECORD_DENY, .names = "a", .token = 0}}, 1},
	{"what the engine goes by", true, {{.kind = RECORD_SETTINGS, .names = "", .token = 0}}, 1},
	{"that a daemon came", true, {{.kind = RECORD_START, .names = "", .token = 0}}, 1},
	{"that a server went on", true, {{.kind = RECORD_RECOVER, .names = "", .token = 0}}, 1},
	{"that something is damaged", true,
		{{.kind = RECORD_CORRUPT_BREAK, .names = "", .token = 0}}, 1},
};

static void what_is_owed(void)
{
	for (size_t i = 0; i < sizeof(batches) / sizeof(batches[0]); i++) {
		struct record records[4];
		size_t last = batches[i].count - 1;

		for (size_t j = 0; j <= last; j++) {
			const struct one *one = &batches[i].batch[j];

			record_init(&records[j], one->kind, 0);
			strcpy(records[j].names, one->names);
			records[j].token = one->token;
			records[j].old_ns = one->first ? NEVER : 1;
		}
		if (record_is_owed(records, last) != batches[i].owed)
			check_fail(__FILE__, __LINE__, "%s is %sowed", batches[i].what,
				batches[i].owed ? "not " : "");
	}
}

int main(void)
{
	static const struct check_case cases[] = {
		{"what a record does to the state and the disk", what_a_record_does},
		{"what the log is owed of a batch", what_is_owed},
	};

	return CHECK_RUN(cases);
}
