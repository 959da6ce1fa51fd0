/* See member.h. The table of members. */
#include "member.h"

static const char *const mode_words[] = {"exclusive", "shared"};
static const char *const hold_words[] = {"open", "lease", "flock", "fcntl"};
static const char *const bind_words[] = {"fd", "pid"};
static const char *const type_words[] = {"file", "folder", "symlink"};

#define LOCKING                                                                                    \
	(BIT(RECORD_ACQUIRE) | BIT(RECORD_RELEASE) | BIT(RECORD_STALE_BREAK) |                     \
		BIT(RECORD_AUTO_PRUNE) | BIT(RECORD_FORCE_BREAK))
#define ENDING (LOCKING & ~BIT(RECORD_ACQUIRE))
#define COMING (BIT(RECORD_START) | BIT(RECORD_RECOVER) | BIT(RECORD_CHECKPOINT)) /* of a daemon */
#define MAKING (BIT(RECORD_CREATE) | FILES)
#define NAMING (MAKING | NAME | BIT(RECORD_LINK) | BIT(RECORD_REMOVE) | BIT(RECORD_RENAME))
#define TREE (NAMING | BIT(RECORD_CHANGE) | BIT(RECORD_WRITE) | BIT(RECORD_FORGET))
#define WRITE BIT(PART_WRITE)
#define COOLING (BIT(RECORD_ACQUIRE) | BIT(PART_COOLDOWN) | BIT(RECORD_COOLDOWN_IMPORT))
#define LEASE BIT(RECORD_IMPORT)
#define IMPORTING (LEASE | BIT(RECORD_COOLDOWN_IMPORT) | BIT(RECORD_TOKEN_JUMP))
#define BREAKING (BIT(RECORD_FORCE_BREAK) | BIT(RECORD_COOLDOWN_BREAK))
#define PART (FILES | HOLD | FREEZE | BIT(PART_COOLDOWN))
#define CLAIM (HOLD | BIT(PART_WAITER))
#define NAMED (PART | BIT(PART_WAITER) | BIT(PART_PLACE) | BIT(PART_DENIAL))
#define OWNED (PART | BIT(PART_WAITER) | BIT(PART_DENIAL))
#define EXTENT (BIT(PART_RANGE) | BIT(PART_HANDLE))
#define BYTES                                                                                      \
	(BIT(RECORD_ACQUIRE) | BIT(RECORD_CONVERT) | BIT(RECORD_UNLOCK) | BIT(PART_WAITER) |       \
		BIT(PART_RANGE))
#define WORDS(table) .word = table, .words = sizeof(table) / sizeof((table)[0])
#define KEY(word) word, ",\"" word "\":", sizeof(",\"" word "\":") - 1

const struct member record_members[] = {
	{KEY("ts"), TYPE_TIME, AT(wall_ms), ALL | PART},
	{KEY("event"), TYPE_WORD, AT(kind), ALL, false, WORDS(kind_words)},
	/* Here every version looks for it: see RECORD_FORMAT. */
	{KEY("format"), TYPE_U32, AT(format), BIT(RECORD_CHECKPOINT), true},
	{KEY("name"), TYPE_NAME, AT(names), ALL | NAMED, true},
	{KEY("names"), TYPE_NAMES, AT(names), ALL | NAMED, true},
	{KEY("token"), TYPE_U64, AT(token),
		LOCKING | BIT(RECORD_RENEW) | BIT(RECORD_CONVERT) | BIT(RECORD_UNFENCE) |
			BIT(RECORD_RECOVER) | HOLD | COOLING | BREAKING | BIT(RECORD_COOLDOWN_END) |
			LEASE | BIT(RECORD_UNLOCK) | EXTENT,
		true},
	{KEY("owner"), TYPE_STRING, AT(owner), ALL | OWNED, true},
	{KEY("uid"), TYPE_U32, AT(uid), ALL | OWNED | WRITE | BIT(PART_USER)},
	{KEY("host"), TYPE_HOST, 0, ALL},
	{KEY("pid"), TYPE_U32, AT(pid), ALL | OWNED | WRITE},
	{KEY("host_id"), TYPE_U32, AT(host), ALL | OWNED | WRITE, true},
	{KEY("waited_ms"), TYPE_U64, AT(waited_ms), BIT(RECORD_ACQUIRE)},
	{KEY("held_ms"), TYPE_U64, AT(held_ms), ENDING},
	{KEY("mode"), TYPE_WORD, AT(mode),
		BIT(RECORD_ACQUIRE) | BIT(RECORD_CONVERT) | CLAIM | LEASE | BIT(PART_RANGE), false,
		WORDS(mode_words)},
	{KEY("kind"), TYPE_WORD, AT(hold), BIT(RECORD_ACQUIRE) | CLAIM | LEASE, false,
		WORDS(hold_words)},
	{KEY("file"), TYPE_U64, AT(locker.file), BIT(RECORD_ACQUIRE) | CLAIM, true},
	{KEY("handle"), TYPE_U64, AT(locker.handle),
		BIT(RECORD_ACQUIRE) | BIT(RECORD_CONVERT) | CLAIM | BIT(PART_HANDLE), true},
	{KEY("lock_owner"), TYPE_U64, AT(locker.owner), BIT(RECORD_ACQUIRE) | CLAIM, true},
	{KEY("start"), TYPE_U64, AT(locker.start), BYTES, true},
	{KEY("end"), TYPE_END, AT(locker.tail), BYTES, true},
	{KEY("partial"), TYPE_U32, AT(partial), HOLD, true},
	{KEY("bind"), TYPE_WORD, AT(bind), BIT(RECORD_ACQUIRE) | CLAIM, true, WORDS(bind_words)},
	{KEY("slots"), TYPE_U32, AT(slots), BIT(RECORD_ACQUIRE) | CLAIM | LEASE, true},
	{KEY("slot"), TYPE_SLOT, AT(slot), BIT(RECORD_ACQUIRE) | HOLD | LEASE, true},
	{KEY("slot_list"), TYPE_SLOTS, AT(slot), BIT(RECORD_ACQUIRE) | HOLD | LEASE, true},
	{KEY("every_ms"), TYPE_U64, AT(every_ms), COOLING | BIT(PART_WAITER), true},
	{KEY("next_ns"), TYPE_U64, AT(next_ns), COOLING, true},
	{KEY("reason"), TYPE_WORD, AT(reason),
		BIT(RECORD_DENY) | BIT(RECORD_AUTO_PRUNE) | BIT(PART_DENIAL), true,
		WORDS(reason_words)},
	{KEY("signal"), TYPE_U32, AT(signal), BIT(RECORD_AUTO_PRUNE) | BIT(RECORD_RECOVER), true},
	{KEY("count"), TYPE_U64, AT(count), ALL | WRITE | BIT(PART_DENIAL), true},
	{KEY("by_uid"), TYPE_U32, AT(by_uid), BREAKING | IMPORTING},
	{KEY("by_pid"), TYPE_U32, AT(by_pid), BREAKING | IMPORTING},
	{KEY("by_host_id"), TYPE_U32, AT(by_host), BREAKING | IMPORTING, true},
	{KEY("ttl_ms"), TYPE_U64, AT(ttl_ms),
		BIT(RECORD_ACQUIRE) | BIT(RECORD_RENEW) | BIT(RECORD_FREEZE) | FREEZE | CLAIM |
			LEASE,
		true},
	{KEY("at_ns"), TYPE_U64, AT(at_ns), BIT(RECORD_ACQUIRE) | BIT(RECORD_RENEW) | CLAIM | LEASE,
		true},
	{KEY("pid_start_ns"), TYPE_U64, AT(start_ns), BIT(RECORD_ACQUIRE) | CLAIM | MAKING, true},
	{KEY("for_pid"), TYPE_U32, AT(change.for_pid), MAKING, true},
	{KEY("for_start_ns"), TYPE_U64, AT(change.for_start_ns), MAKING, true},
	{KEY("renewals"), TYPE_U32, AT(renewals), HOLD, true},
	{KEY("lost"), TYPE_U32, AT(lost), HOLD, true},
	{KEY("since"), TYPE_TIME, AT(since_ms), IMPORTING, true},
	{KEY("expires_at"), TYPE_TIME, AT(until_wall_ms), BIT(RECORD_FREEZE) | PART | LEASE, true},
	{KEY("until_ns"), TYPE_U64, AT(until_ns),
		BIT(RECORD_FREEZE) | OWNED | WRITE | BIT(PART_DEADLINE) | LEASE, true},
	{KEY("boot"), TYPE_STRING, AT(boot), COMING, true},
	{KEY("mount"), TYPE_STRING, AT(mount), COMING, true},
	{KEY("detail"), TYPE_STRING, AT(detail), ALL | FREEZE, true},
	/* No kind before RECORD_CHECKPOINT has the members from here on: see lock_member_count. */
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
	{KEY("next_token"), TYPE_U64, AT(next_token),
		BIT(RECORD_CHECKPOINT) | BIT(RECORD_TOKEN_JUMP)},
	{KEY("token_limit"), TYPE_U64, AT(token_limit), BIT(RECORD_CHECKPOINT)},
	{KEY("settings"), TYPE_SETTINGS, AT(settings),
		BIT(RECORD_SETTINGS) | BIT(RECORD_CHECKPOINT), true},
	/* No line has the members from here on: see line_member_count. */
	{KEY("id"), TYPE_U64, AT(id),
		CLAIM | BIT(PART_PLACE) | BIT(PART_DEADLINE) | BIT(PART_KEPT) | EXTENT, true},
	{KEY("keeps"), TYPE_U64, AT(keeps), BIT(PART_KEPT) | BIT(PART_RANGE), true},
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

#define MEMBERS (sizeof(record_members) / sizeof(record_members[0]))

const size_t member_count = MEMBERS, line_member_count = MEMBERS - 11,
	     lock_member_count = MEMBERS - 11 - 21;

const char *hold_word(enum hold_kind kind)
{
	return hold_words[kind];
}

const char *node_type_word(enum node_type type)
{
	return type_words[type];
}
