/* See record.h. The table in member.c says how every member is written and read. */
#include "record.h"

#include <stddef.h>
#include <string.h>

#include "core/base/err.h"
#include "core/base/path.h"
#include "member.h"

const char *const kind_words[RECORD_KINDS] = {
	[RECORD_ACQUIRE] = "acquire",
	[RECORD_RELEASE] = "release",
	[RECORD_RENEW] = "renew",
	[RECORD_DENY] = "deny",
	[RECORD_STALE_BREAK] = "stale-break",
	[RECORD_AUTO_PRUNE] = "auto-prune",
	[RECORD_FORCE_BREAK] = "force-break",
	[RECORD_CORRUPT_BREAK] = "corrupt-break",
	[RECORD_FREEZE] = "freeze",
	[RECORD_UNFREEZE] = "unfreeze",
	[RECORD_THAW] = "thaw",
	[RECORD_START] = "start",
	[RECORD_STOP] = "stop",
	[RECORD_RECOVER] = "recover",
	[RECORD_CHECKPOINT] = "checkpoint",
	[RECORD_CREATE] = "create",
	[RECORD_LINK] = "link",
	[RECORD_REMOVE] = "remove",
	[RECORD_RENAME] = "rename",
	[RECORD_CHANGE] = "change",
	[RECORD_FORGET] = "forget",
	[RECORD_WRITE] = "write",
	[RECORD_CLEAR] = "clear",
	[RECORD_SETTINGS] = "settings",
	[RECORD_CONVERT] = "convert",
	[RECORD_UNFENCE] = "unfence",
	[RECORD_JOIN] = "join",
	[RECORD_GONE] = "gone",
	[RECORD_COOLDOWN_END] = "cooldown-end",
	[RECORD_COOLDOWN_BREAK] = "cooldown-break",
	[RECORD_IMPORT] = "import",
	[RECORD_COOLDOWN_IMPORT] = "cooldown-import",
	[RECORD_TOKEN_JUMP] = "token-jump",
	[RECORD_UNLOCK] = "unlock",
	[RECORD_WATCH] = "watch",
	[RECORD_JOB_FORGET] = "job-forget",
	[RECORD_REASON] = "reason",
	[RECORD_OUTCOME] = "outcome",
	[RECORD_ACK] = "ack",
	[RECORD_CANCEL] = "cancel",
	[RECORD_FIRST] = "first",
};

const char *const reason_words[REASONS] = {
	[REASON_NONE] = "none",
	[REASON_HELD] = "held",
	[REASON_TIMEOUT] = "timeout",
	[REASON_FROZEN] = "frozen",
	[REASON_DEADLOCK] = "deadlock",
	[REASON_LIMIT] = "limit",
	[REASON_PERMISSION] = "permission",
	[REASON_CANCELLED] = "cancelled",
	[REASON_KILLED] = "killed",
	[REASON_EXITED] = "exited",
	[REASON_REBOOT] = "reboot",
	[REASON_UNKNOWN] = "unknown",
	[REASON_GONE] = "gone",
	[REASON_SUPERSEDED] = "superseded",
	[REASON_DECLARED] = "declared",
	[REASON_SLOTS] = "slots",
};

void record_init(struct record *record, enum record_kind kind, int64_t wall_ms)
{
	memset(record, 0, offsetof(struct record, settings));
	record->kind = kind;
	record->wall_ms = wall_ms;
	record->ttl_ms = TIME_NONE;
	record->until_ns = TIME_NONE;
	record->settings.rules = 0;
	record->slot.count = 0;
	record->names[0] = record->owner[0] = record->boot[0] = record->mount[0] = '\0';
	record->label[0] = record->detail[0] = record->old_owner[0] = record->old_detail[0] = '\0';
	record->no_run_of[0] = record->pools[0] = '\0';
	if (kind >= RECORD_CHECKPOINT)
		record->change = (struct change){0};
	if (kind >= RECORD_KINDS || kind == RECORD_WATCH)
		record->past = (struct job_past){0};
}

void record_set_outcome(struct record *record, uint32_t outcome)
{
	if (outcome == OUTCOME_NONE)
		return;
	record->told = outcome_is_signal(outcome);
	record->signal = record->told ? (int32_t)outcome_number(outcome) : 0;
	record->exit = record->told ? 0 : outcome;
}

uint32_t record_outcome(const struct record *record)
{
	const uint32_t signal = (uint32_t)record->signal;

	if (signal == 0 || signal > OUTCOME_MAX - OUTCOME_SIGNAL ||
		(record->kind == RECORD_AUTO_PRUNE && !record->told))
		return record->exit;
	return OUTCOME_SIGNAL + signal;
}

/* The numbers of a locker come from a host and its kernel, and may have any value. */
static bool member_is_of_locker(const struct member *member)
{
	return member->offset - AT(locker) < sizeof(struct locker);
}

static bool member_is_none(const struct member *member, const void *at)
{
	switch (member->type) {
	case TYPE_U64:
		return *(const uint64_t *)at == 0 ||
			(*(const uint64_t *)at == TIME_NONE && !member_is_of_locker(member));
	case TYPE_END: return *(const uint64_t *)at == 0;
	case TYPE_TIME: return *(const int64_t *)at == 0;
	case TYPE_STRING: return *(const char *)at == '\0';
	case TYPE_NAME: return *(const char *)at == '\0' || names_are_group(at);
	case TYPE_NAMES: return !names_are_group(at);
	case TYPE_SLOT: return ((const struct slot_list *)at)->count != 1;
	case TYPE_SLOTS: return ((const struct slot_list *)at)->count < 2;
	case TYPE_PATH: return !((const struct location *)at)->path;
	case TYPE_SETTINGS: return ((const struct settings *)at)->rules == 0;
	default: return *(const uint32_t *)at == 0;
	}
}

/* Names joined by '+' as an array. */
static void names_write(const char *names, struct text *text)
{
	char name[NAME_MAX_LEN + 1];
	const char *separator = "[";

	while (names_next(&names, name)) {
		text_put(text, separator);
		text_string(text, name);
		separator = ",";
	}
	text_put(text, "]");
}

static void slots_write(const struct slot_list *list, struct text *text)
{
	for (uint32_t i = 0; i < list->count; i++) {
		text_put(text, i == 0 ? "[" : ",");
		text_u64(text, list->numbers[i]);
	}
	text_put(text, "]");
}

/* A word of ours: nothing in it has to be escaped. */
static void word_write(const char *word, struct text *text)
{
	text_put(text, "\"");
	text_put(text, word);
	text_put(text, "\"");
}

static void member_write(
	const struct member *member, const void *at, const char *host, struct text *text)
{
	text_add(text, member->written, member->written_len);
	switch (member->type) {
	case TYPE_U64: text_u64(text, *(const uint64_t *)at); break;
	case TYPE_END: text_u64(text, INT64_MAX - *(const uint64_t *)at); break;
	case TYPE_U32: text_u64(text, *(const uint32_t *)at); break;
	case TYPE_EXIT: text_u64(text, outcome_number(*(const uint32_t *)at)); break;
	case TYPE_USER: text_u64(text, *(const uint32_t *)at - 1); break;
	case TYPE_TIME: text_time(text, *(const int64_t *)at); break;
	case TYPE_STRING:
	case TYPE_NAME: text_string(text, at); break;
	case TYPE_NAMES: names_write(at, text); break;
	case TYPE_SLOT: text_u64(text, ((const struct slot_list *)at)->numbers[0]); break;
	case TYPE_SLOTS: slots_write(at, text); break;
	case TYPE_WORD: word_write(member->word[*(const uint32_t *)at], text); break;
	case TYPE_HOST: text_string(text, host); break;
	case TYPE_PATH: text_string(text, ((const struct location *)at)->path); break;
	case TYPE_MODE: text_printf(text, "\"%04o\"", *(const uint32_t *)at); break;
	case TYPE_SETTINGS: settings_write(at, text); break;
	}
}

static void members_write(
	const struct record *record, uint64_t kinds, const char *host, struct text *text)
{
	const size_t count = kinds < BIT(RECORD_CHECKPOINT) ? lock_member_count
		: kinds & ALL                               ? line_member_count
							    : member_count;

	for (size_t i = 0; i < count; i++) {
		const void *at = (const char *)record + record_members[i].offset;

		if ((record_members[i].kinds & kinds) &&
			!(record_members[i].optional && member_is_none(&record_members[i], at)))
			member_write(&record_members[i], at, host, text);
	}
}

void record_write(const struct record *record, const char *host, struct text *text)
{
	members_write(record, BIT(record->kind), host, text);
	if (record->more)
		text_put(text, record->more);
}

/* Returns the bit for an object in a checkpoint that has a record of this kind. */
static uint64_t part_of(enum record_kind kind)
{
	if (kind > RECORD_KINDS)
		return BIT(kind);
	switch (kind) {
	case RECORD_FREEZE: return FREEZE;
	case RECORD_CREATE: return FILES;
	case RECORD_LINK: return NAME;
	default: return HOLD;
	}
}

void record_write_part(const struct record *record, struct text *text)
{
	size_t start;

	text_element(text);
	start = text->len;
	members_write(record, part_of(record->kind), "", text);
	text_put(text, "}");
	if (!text->failed)
		text->data[start] = '{'; /* over the comma of the first member */
}

static uint32_t word_read(struct scan *scan, const struct member *member)
{
	char word[32];

	scan_string(scan, word, sizeof(word));
	for (uint32_t i = 0; i < member->words; i++)
		if (strcmp(word, member->word[i]) == 0)
			return i;
	scan->bad = true;
	return 0;
}

/* Reads an array of names and joins them by '+'. */
static void names_read(struct scan *scan, char names[SPEC_MAX + 1])
{
	size_t len = 0;

	scan_expect(scan, '[');
	for (bool first = true; scan_element(scan); first = false) {
		if (!first && len < SPEC_MAX)
			names[len++] = '+';
		scan_string(scan, names + len, SPEC_MAX + 1 - len);
		len += strlen(names + len);
	}
}

static void slot_read(struct scan *scan, struct slot_list *list)
{
	const uint32_t number = scan_u32(scan);

	if (!(scan->bad |= list->count == SLOT_LIST_MAX))
		list->numbers[list->count++] = number;
}

static void slots_read(struct scan *scan, struct slot_list *list)
{
	scan_expect(scan, '[');
	while (scan_element(scan))
		slot_read(scan, list);
}

/* Reads a mode as chmod(1) takes it. */
static uint32_t mode_read(struct scan *scan)
{
	char digits[5];
	uint32_t mode = 0;

	scan_string(scan, digits, sizeof(digits));
	scan->bad |= strlen(digits) != 4 || strspn(digits, "01234567") != 4;
	for (const char *digit = digits; *digit; digit++)
		mode = mode * 8 + (uint32_t)(*digit - '0');
	return mode;
}

/* A code that no process can exit with is no outcome. */
static uint32_t exit_read(struct scan *scan)
{
	const uint32_t code = scan_u32(scan);

	return code <= 255 ? OUTCOME_EXIT + code : OUTCOME_NONE;
}

static size_t string_room(const struct member *member)
{
	if (member->offset == AT(names) || member->offset == AT(no_run_of))
		return sizeof(((struct record *)0)->names);
	if (member->offset == AT(owner))
		return sizeof(((struct record *)0)->owner);
	if (member->offset == AT(past.runs))
		return JOB_RUNS + 1;
	if (member->offset == AT(past.host))
		return JOB_HOST_MAX + 1;
	return member->offset == AT(change.sum) ? sizeof(((struct change *)0)->sum)
						: DETAIL_MAX + 1;
}

static void member_read(struct scan *scan, const struct member *member, void *at)
{
	switch (member->type) {
	case TYPE_U64: *(uint64_t *)at = scan_u64(scan); break;
	case TYPE_END: *(uint64_t *)at = INT64_MAX - scan_u64(scan); break;
	case TYPE_TIME: *(int64_t *)at = scan_time(scan); break;
	case TYPE_STRING:
	case TYPE_NAME: scan_string(scan, at, string_room(member)); break;
	case TYPE_NAMES: names_read(scan, at); break;
	case TYPE_SLOT: slot_read(scan, at); break;
	case TYPE_SLOTS: slots_read(scan, at); break;
	case TYPE_WORD: *(uint32_t *)at = word_read(scan, member); break;
	case TYPE_HOST: scan_skip(scan); break;
	case TYPE_PATH:
		scan_name(
			scan, ((struct location *)at)->name, sizeof(((struct location *)at)->name));
		break;
	case TYPE_MODE: *(uint32_t *)at = mode_read(scan); break;
	case TYPE_SETTINGS: settings_read(scan, at); break;
	case TYPE_U32: *(uint32_t *)at = scan_u32(scan); break;
	case TYPE_EXIT: *(uint32_t *)at = exit_read(scan); break;
	case TYPE_USER: *(uint32_t *)at = scan_u32(scan) + 1; break;
	}
}

static const struct member *member_find(const char *key)
{
	for (size_t i = 0; i < member_count; i++)
		if (record_members[i].key[0] == key[0] && strcmp(record_members[i].key, key) == 0)
			return &record_members[i];
	return NULL;
}

/* The arrays of a checkpoint, and the kind of their objects. */
static const struct {
	const char *key;
	enum record_kind kind;
} arrays[] = {{"holds", RECORD_ACQUIRE}, {"freezes", RECORD_FREEZE}, {"files", RECORD_CREATE},
	{"links", RECORD_LINK}, {"writes", PART_WRITE}, {"waiters", PART_WAITER},
	{"deadlines", PART_DEADLINE}, {"kept", PART_KEPT}, {"denials", PART_DENIAL},
	{"users", PART_USER}, {"cooldowns", PART_COOLDOWN}, {"ranges", PART_RANGE},
	{"jobs", PART_JOB}};

/* Returns the kind of the objects in the array of this name, or RECORD_KINDS if there is no such array. */
static enum record_kind array_kind(const char *key)
{
	for (size_t i = 0; i < sizeof(arrays) / sizeof(arrays[0]); i++)
		if (strcmp(key, arrays[i].key) == 0)
			return arrays[i].kind;
	return RECORD_KINDS;
}

static int parts_read(struct scan *scan, enum record_kind kind, record_part *part, void *context)
{
	int err = OK;

	scan_expect(scan, '[');
	while (err == OK && scan_element(scan)) {
		struct record one;

		record_init(&one, kind, 0);
		err = record_read(scan, &one, NULL, NULL);
		if (err == OK)
			err = one.kind == kind ? part(context, &one) : ERR_CORRUPT;
	}
	return err;
}

int record_read(struct scan *scan, struct record *record, record_part *part, void *context)
{
	int err = OK;
	char key[32];

	scan_expect(scan, '{');
	while (err == OK && scan_member(scan, key, sizeof(key))) {
		const struct member *member = member_find(key);
		const enum record_kind kind = part ? array_kind(key) : RECORD_KINDS;

		if (member)
			member_read(scan, member, (char *)record + member->offset);
		else if (kind != RECORD_KINDS)
			err = parts_read(scan, kind, part, context);
		else
			scan_skip(scan);
	}
	return scan->bad ? ERR_CORRUPT : err;
}

uint64_t record_format(const char *line, size_t len)
{
	static const char *const before[] = {"seq", "ts", "event"};
	struct scan scan = {.at = line, .end = line + len};
	uint64_t format = 1;
	char key[32];

	scan_expect(&scan, '{');
	for (size_t i = 0; i < sizeof(before) / sizeof(before[0]); i++) {
		if (!scan_member(&scan, key, sizeof(key)) || strcmp(key, before[i]) != 0)
			return 0;
		scan_skip(&scan);
	}
	if (scan_member(&scan, key, sizeof(key)) && strcmp(key, "format") == 0)
		format = scan_u64(&scan);
	return scan.bad ? 0 : format;
}

const char *record_kind_word(enum record_kind kind)
{
	return kind_words[kind];
}

const char *reason_word(enum reason reason)
{
	return reason_words[reason];
}
