/* See record.h. One table says how every member is written and read. */
#include "record.h"

#include <stddef.h>
#include <string.h>

#include "core/base/err.h"
#include "core/base/path.h"

static const char *const kind_words[RECORD_KINDS] = {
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
};

static const char *const reason_words[REASONS] = {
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
};

static const char *const mode_words[] = {"exclusive", "shared"};
static const char *const hold_words[] = {"open", "lease", "flock", "fcntl"};
static const char *const bind_words[] = {"fd", "pid"};
static const char *const type_words[] = {"file", "folder", "symlink"};

/* TYPE_NAMES: an array, which replaces the member before it if there are several names. TYPE_PATH: a path, of which only
 * the last name is read. TYPE_MODE: a mode as chmod(1) takes it. TYPE_SLOTS replaces TYPE_SLOT in a group. */
enum type {
	TYPE_U64,
	TYPE_U32,
	TYPE_TIME,
	TYPE_STRING,
	TYPE_NAME,
	TYPE_NAMES,
	TYPE_SLOT,
	TYPE_SLOTS,
	TYPE_WORD,
	TYPE_HOST,
	TYPE_PATH,
	TYPE_MODE,
	TYPE_SETTINGS
};

#define BIT(kind) (1ULL << (kind))
#define ALL (BIT(RECORD_KINDS) - 1)
#define LOCKING                                                                                    \
	(BIT(RECORD_ACQUIRE) | BIT(RECORD_RELEASE) | BIT(RECORD_STALE_BREAK) |                     \
		BIT(RECORD_AUTO_PRUNE) | BIT(RECORD_FORCE_BREAK))
#define ENDING (LOCKING & ~BIT(RECORD_ACQUIRE))
#define COMING (BIT(RECORD_START) | BIT(RECORD_RECOVER) | BIT(RECORD_CHECKPOINT)) /* of a daemon */
#define NAME BIT(60)   /* an object in a checkpoint: another name of a file */
#define FILES BIT(61)  /* an object in a checkpoint: a file in run/ or files/ */
#define HOLD BIT(62)   /* an object in a checkpoint: a hold */
#define FREEZE BIT(63) /* an object in a checkpoint: a freeze */
#define MAKING (BIT(RECORD_CREATE) | FILES)
#define NAMING (MAKING | NAME | BIT(RECORD_LINK) | BIT(RECORD_REMOVE) | BIT(RECORD_RENAME))
#define TREE (NAMING | BIT(RECORD_CHANGE) | BIT(RECORD_WRITE) | BIT(RECORD_FORGET))
#define WRITE BIT(PART_WRITE)
#define COOLING (BIT(RECORD_ACQUIRE) | BIT(PART_COOLDOWN))
#define BREAKING (BIT(RECORD_FORCE_BREAK) | BIT(RECORD_COOLDOWN_BREAK))
#define PART (FILES | HOLD | FREEZE | BIT(PART_COOLDOWN))
#define CLAIM (HOLD | BIT(PART_WAITER))
#define NAMED (PART | BIT(PART_WAITER) | BIT(PART_PLACE) | BIT(PART_DENIAL))
#define OWNED (PART | BIT(PART_WAITER) | BIT(PART_DENIAL))
#define WORDS(table) .word = table, .words = sizeof(table) / sizeof((table)[0])
#define AT(member) offsetof(struct record, member)
#define KEY(word) word, ",\"" word "\":", sizeof(",\"" word "\":") - 1

static const struct member {
	const char *key;
	const char *written; /* the key as it stands in a line */
	size_t written_len;
	enum type type;
	size_t offset;
	uint64_t kinds; /* the kinds of record that have it */
	bool optional;  /* left out when zero, empty or TIME_NONE */
	const char *const *word;
	size_t words;
} members[] = {
	{KEY("ts"), TYPE_TIME, AT(wall_ms), ALL | PART},
	{KEY("event"), TYPE_WORD, AT(kind), ALL, false, WORDS(kind_words)},
	/* Here every version looks for it: see RECORD_FORMAT. */
	{KEY("format"), TYPE_U32, AT(format), BIT(RECORD_CHECKPOINT), true},
	{KEY("name"), TYPE_NAME, AT(names), ALL | NAMED, true},
	{KEY("names"), TYPE_NAMES, AT(names), ALL | NAMED, true},
	{KEY("token"), TYPE_U64, AT(token),
		LOCKING | BIT(RECORD_RENEW) | BIT(RECORD_CONVERT) | BIT(RECORD_UNFENCE) |
			BIT(RECORD_RECOVER) | HOLD | COOLING | BREAKING | BIT(RECORD_COOLDOWN_END),
		true},
	{KEY("owner"), TYPE_STRING, AT(owner), ALL | OWNED, true},
	{KEY("uid"), TYPE_U32, AT(uid), ALL | OWNED | WRITE | BIT(PART_USER)},
	{KEY("host"), TYPE_HOST, 0, ALL},
	{KEY("pid"), TYPE_U32, AT(pid), ALL | OWNED | WRITE},
	{KEY("host_id"), TYPE_U32, AT(host), ALL | OWNED | WRITE, true},
	{KEY("waited_ms"), TYPE_U64, AT(waited_ms), BIT(RECORD_ACQUIRE)},
	{KEY("held_ms"), TYPE_U64, AT(held_ms), ENDING},
	{KEY("mode"), TYPE_WORD, AT(mode), BIT(RECORD_ACQUIRE) | BIT(RECORD_CONVERT) | CLAIM, false,
		WORDS(mode_words)},
	{KEY("kind"), TYPE_WORD, AT(hold), BIT(RECORD_ACQUIRE) | CLAIM, false, WORDS(hold_words)},
	{KEY("file"), TYPE_U64, AT(locker.file), BIT(RECORD_ACQUIRE) | CLAIM, true},
	{KEY("handle"), TYPE_U64, AT(locker.handle), BIT(RECORD_ACQUIRE) | CLAIM, true},
	{KEY("lock_owner"), TYPE_U64, AT(locker.owner), BIT(RECORD_ACQUIRE) | CLAIM, true},
	{KEY("bind"), TYPE_WORD, AT(bind), BIT(RECORD_ACQUIRE) | CLAIM, true, WORDS(bind_words)},
	{KEY("slots"), TYPE_U32, AT(slots), BIT(RECORD_ACQUIRE) | CLAIM, true},
	{KEY("slot"), TYPE_SLOT, AT(slot), BIT(RECORD_ACQUIRE) | HOLD, true},
	{KEY("slot_list"), TYPE_SLOTS, AT(slot), BIT(RECORD_ACQUIRE) | HOLD, true},
	{KEY("every_ms"), TYPE_U64, AT(every_ms), COOLING | BIT(PART_WAITER), true},
	{KEY("next_ns"), TYPE_U64, AT(next_ns), COOLING, true},
	{KEY("reason"), TYPE_WORD, AT(reason),
		BIT(RECORD_DENY) | BIT(RECORD_AUTO_PRUNE) | BIT(PART_DENIAL), true,
		WORDS(reason_words)},
	{KEY("signal"), TYPE_U32, AT(signal), BIT(RECORD_AUTO_PRUNE) | BIT(RECORD_RECOVER), true},
	{KEY("count"), TYPE_U64, AT(count), ALL | WRITE | BIT(PART_DENIAL), true},
	{KEY("by_uid"), TYPE_U32, AT(by_uid), BREAKING},
	{KEY("by_pid"), TYPE_U32, AT(by_pid), BREAKING},
	{KEY("by_host_id"), TYPE_U32, AT(by_host), BREAKING, true},
	{KEY("ttl_ms"), TYPE_U64, AT(ttl_ms),
		BIT(RECORD_ACQUIRE) | BIT(RECORD_RENEW) | BIT(RECORD_FREEZE) | FREEZE | CLAIM,
		true},
	{KEY("at_ns"), TYPE_U64, AT(at_ns), BIT(RECORD_ACQUIRE) | BIT(RECORD_RENEW) | CLAIM, true},
	{KEY("pid_start_ns"), TYPE_U64, AT(start_ns), BIT(RECORD_ACQUIRE) | CLAIM | MAKING, true},
	{KEY("for_pid"), TYPE_U32, AT(change.for_pid), MAKING, true},
	{KEY("for_start_ns"), TYPE_U64, AT(change.for_start_ns), MAKING, true},
	{KEY("renewals"), TYPE_U32, AT(renewals), HOLD, true},
	{KEY("lost"), TYPE_U32, AT(lost), HOLD, true},
	{KEY("expires_at"), TYPE_TIME, AT(until_wall_ms), BIT(RECORD_FREEZE) | PART, true},
	{KEY("until_ns"), TYPE_U64, AT(until_ns),
		BIT(RECORD_FREEZE) | OWNED | WRITE | BIT(PART_DEADLINE), true},
	{KEY("boot"), TYPE_STRING, AT(boot), COMING, true},
	{KEY("mount"), TYPE_STRING, AT(mount), COMING, true},
	{KEY("detail"), TYPE_STRING, AT(detail), ALL | FREEZE, true},
	{KEY("type"), TYPE_WORD, AT(change.type), MAKING | BIT(RECORD_REMOVE), false,
		WORDS(type_words)},
	{KEY("path"), TYPE_PATH, AT(change.at), TREE, true},
	{KEY("to"), TYPE_PATH, AT(change.to), BIT(RECORD_RENAME), true},
	{KEY("exchange"), TYPE_U32, AT(change.exchange), BIT(RECORD_RENAME), true},
	{KEY("chmod"), TYPE_MODE, AT(change.mode), MAKING | BIT(RECORD_CHANGE)},
	{KEY("chown"), TYPE_U32, AT(change.owner), BIT(RECORD_CHANGE)},
	{KEY("gid"), TYPE_U32, AT(change.gid), MAKING | BIT(RECORD_CHANGE)},
	{KEY("size"), TYPE_U64, AT(change.size), MAKING | BIT(RECORD_CHANGE) | BIT(RECORD_WRITE),
		true},
	{KEY("version"), TYPE_U64, AT(change.version),
		FILES | BIT(RECORD_CHANGE) | BIT(RECORD_WRITE), true},
	{KEY("sum"), TYPE_STRING, AT(change.sum), BIT(RECORD_WRITE), true},
	{KEY("atime_ns"), TYPE_U64, AT(change.atime_ns), FILES | BIT(RECORD_CHANGE), true},
	{KEY("mtime_ns"), TYPE_U64, AT(change.mtime_ns),
		FILES | BIT(RECORD_CHANGE) | BIT(RECORD_WRITE), true},
	{KEY("ctime_ns"), TYPE_U64, AT(change.ctime_ns), FILES | BIT(RECORD_WRITE), true},
	{KEY("open"), TYPE_U32, AT(change.open), MAKING | BIT(RECORD_REMOVE) | BIT(RECORD_RENAME),
		true},
	{KEY("node"), TYPE_U64, AT(change.node), TREE | WRITE},
	{KEY("folder"), TYPE_U64, AT(change.at.folder), NAMING, true},
	{KEY("to_folder"), TYPE_U64, AT(change.to.folder), BIT(RECORD_RENAME)},
	{KEY("next_node"), TYPE_U64, AT(change.node), BIT(RECORD_CHECKPOINT), true},
	{KEY("next_token"), TYPE_U64, AT(next_token), BIT(RECORD_CHECKPOINT)},
	{KEY("token_limit"), TYPE_U64, AT(token_limit), BIT(RECORD_CHECKPOINT)},
	{KEY("settings"), TYPE_SETTINGS, AT(settings),
		BIT(RECORD_SETTINGS) | BIT(RECORD_CHECKPOINT), true},
	/* No line has the members from here on: see LINE_MEMBERS. */
	{KEY("id"), TYPE_U64, AT(id), CLAIM | BIT(PART_PLACE) | BIT(PART_DEADLINE) | BIT(PART_KEPT),
		true},
	{KEY("keeps"), TYPE_U64, AT(keeps), BIT(PART_KEPT), true},
	{KEY("tid"), TYPE_U32, AT(tid), BIT(PART_WAITER), true},
	{KEY("frozen_wait"), TYPE_U32, AT(frozen_wait), BIT(PART_WAITER), true},
	{KEY("latest"), TYPE_U32, AT(latest), BIT(PART_WAITER), true},
	{KEY("reenter"), TYPE_U32, AT(reenter), BIT(PART_WAITER), true},
	{KEY("superseded"), TYPE_U32, AT(superseded), BIT(PART_WAITER), true},
	{KEY("paused"), TYPE_U32, AT(paused), BIT(PART_DEADLINE), true},
	{KEY("orphan"), TYPE_U32, AT(orphan), HOLD, true},
	{KEY("readers"), TYPE_U32, AT(readers), BIT(PART_USER), true},
	{KEY("views"), TYPE_U32, AT(views), BIT(PART_USER), true},
};

#define MEMBERS (sizeof(members) / sizeof(members[0]))
#define LINE_MEMBERS (MEMBERS - 11)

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
	record->detail[0] = record->old_owner[0] = record->old_detail[0] = '\0';
	if (kind >= RECORD_CHECKPOINT)
		record->change = (struct change){0};
}

static bool member_is_none(const struct member *member, const void *at)
{
	switch (member->type) {
	case TYPE_U64: return *(const uint64_t *)at == 0 || *(const uint64_t *)at == TIME_NONE;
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
	case TYPE_U32: text_u64(text, *(const uint32_t *)at); break;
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
	const size_t count = kinds & ALL ? LINE_MEMBERS : MEMBERS;

	for (size_t i = 0; i < count; i++) {
		const void *at = (const char *)record + members[i].offset;

		if ((members[i].kinds & kinds) &&
			!(members[i].optional && member_is_none(&members[i], at)))
			member_write(&members[i], at, host, text);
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

	if (!(scan->bad |= list->count == GROUP_MAX))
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

static size_t string_room(const struct member *member)
{
	if (member->offset == AT(names))
		return sizeof(((struct record *)0)->names);
	if (member->offset == AT(owner))
		return sizeof(((struct record *)0)->owner);
	return member->offset == AT(change.sum) ? sizeof(((struct change *)0)->sum)
						: DETAIL_MAX + 1;
}

static void member_read(struct scan *scan, const struct member *member, void *at)
{
	switch (member->type) {
	case TYPE_U64: *(uint64_t *)at = scan_u64(scan); break;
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
	}
}

static const struct member *member_find(const char *key)
{
	for (size_t i = 0; i < MEMBERS; i++)
		if (members[i].key[0] == key[0] && strcmp(members[i].key, key) == 0)
			return &members[i];
	return NULL;
}

/* The arrays of a checkpoint, and the kind of their objects. */
static const struct {
	const char *key;
	enum record_kind kind;
} arrays[] = {{"holds", RECORD_ACQUIRE}, {"freezes", RECORD_FREEZE}, {"files", RECORD_CREATE},
	{"links", RECORD_LINK}, {"writes", PART_WRITE}, {"waiters", PART_WAITER},
	{"deadlines", PART_DEADLINE}, {"kept", PART_KEPT}, {"denials", PART_DENIAL},
	{"users", PART_USER}, {"cooldowns", PART_COOLDOWN}};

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

const char *hold_word(enum hold_kind kind)
{
	return hold_words[kind];
}

const char *node_type_word(enum node_type type)
{
	return type_words[type];
}
