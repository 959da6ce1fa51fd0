/* Tests that today's code can read the carry (shared memory) of the releases 8bc865d and 9477774, as an upgrade in place
 * requires.
 *
 * The test fills a memfd in the layout of those releases, maps it with today's code, and reads each field back. Never
 * change a number here. If the test fails, add a conversion to fs/carry/, or keep the old layout. */
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "fs/carry/carry.h"
#include "fs/carry/inode.h"
#include "fs/system/fuse/wire.h"
#include "tests/core/harness/check.h"

/* Layout 7. Each table's offset is that of its entry 1, so the size of an entry counts too. */
#define OLD_MAGIC 0x374b4b4f4cULL
#define OLD_WAIT (65536 + 16)
#define OLD_FILE (67174400 + 128)
#define OLD_PAUSE (604045312 + 48)
#define OLD_WRITE (607191040 + 40)
#define OLD_SHORT (609812480 + 64)
#define OLD_LONG (878247936 + 288)
#define OLD_PROPOSED (2086207488 + 32)
#define OLD_SIZE 2090401792

/* What 9477774 added behind that. */
#define OLD_SPOOL 2090401792
#define OLD_BLOCK (2108227600 + 48)
#define OLD_DEBT 2309554192
#define OLD_PART (2376663144 + 24)
#define OLD_SIZE_SPOOLED 2378236008

static int old;        /* the memfd */
static struct carry c; /* what today's code makes of it; not mapped while it is written */
static uint8_t counter;

/* Before the mapping, writes `value` at `offset`. After it, checks that the member has read it. */
static void member(
	const char *name, off_t offset, size_t size, uint64_t value, uint64_t got, size_t got_size)
{
	if (!c.head)
		CHECK_EQUAL(pwrite(old, &value, size, offset), size);
	else if (got != value || got_size < size)
		check_fail(__FILE__, __LINE__,
			"%s has moved or shrunk: a live mount of a release cannot be upgraded; "
			"convert the old layout in fs/carry/",
			name);
}

/* A member with a value that the new server accepts. */
#define WITH(name, offset, size, value)                                                            \
	member(#name, offset, size, value, c.head ? (uint64_t)(name) : 0, sizeof(name))

/* A member with a value that no other has. */
#define ANY(name, offset, size) WITH(name, offset, size, ++counter)

/* A boolean member. Only one is true in each turn, so that two cannot swap unnoticed. */
#define FLAG(name, offset, turn) WITH(name, offset, 1, flag_turn == (turn))
#define FLAG_TURNS 9
static int flag_turn;

static void head_members(void)
{
	ANY(c.head->life, 8, 4);
	ANY(c.head->server, 12, 4);
	ANY(c.head->supervisor, 16, 4);
	ANY(c.head->server_start_ns, 24, 8);
	ANY(c.head->restarts, 32, 4);
	ANY(c.head->signal, 36, 4);
	ANY(c.head->started_wall_ms, 40, 8);
	WITH(c.head->mount[62], 48 + 62, 1, 'm');
	ANY(c.head->first, 384, 8);
	ANY(c.head->first_token, 392, 8);
	ANY(c.head->paused_until_ns, 400, 8);
	ANY(c.head->paused[1023], 408 + 1023, 1);
	WITH(c.head->next_inode, 1432, 8, 2000);
	ANY(c.head->next_generation, 1440, 8);
	ANY(c.head->n_files, 1448, 8);
	ANY(c.head->n_waits, 1456, 8);
	ANY(c.head->n_names[0], 1464, 8);
	ANY(c.head->n_names[1], 1472, 8);
	ANY(c.head->n_writes, 1480, 8);
	ANY(c.head->n_proposed, 1488, 4);
	ANY(c.head->init_len, 1492, 4);
	ANY(c.head->n_requests, 1496, 4);
	ANY(c.head->n_promises, 1500, 4);
	ANY(c.head->n_kept, 1504, 4);
	WITH(c.head->init[255], 1512 + 255, 1, 'i');
}

static void log_and_cluster_members(void)
{
	ANY(c.head->seen.lines[1].head.seq, 200, 8);
	WITH(c.head->seen.lines[1].head.h[63], 208 + 63, 1, 'h');
	ANY(c.head->seen.lines[1].end, 280, 8);
	ANY(c.head->seen.current, 288, 4);
	FLAG(c.head->seen.syncing, 292, 0);
	ANY(c.head->membership.persisted.cluster, 296, 8);
	ANY(c.head->membership.persisted.epoch, 304, 4);
	FLAG(c.head->membership.persisted.disowned, 308, 1);
	ANY(c.head->membership.mount, 312, 8);
	ANY(c.head->membership.ordinal, 320, 4);
	ANY(c.head->membership.rules, 324, 4);
	FLAG(c.head->membership.configured, 328, 2);
	ANY(c.head->membership.deadline_ns, 336, 8);
	ANY(c.head->membership.lead_ns, 344, 8);
	ANY(c.head->membership.boot_ns, 352, 8);
	ANY(c.head->membership.wall_ms, 360, 8);
	ANY(c.head->membership.count, 368, 8);
	ANY(c.head->membership.history, 376, 8);
}

static void request_members(void)
{
	ANY(c.head->requests[255].unique, 9928, 8);
	ANY(c.head->requests[255].fh, 9936, 8);
	ANY(c.head->requests[255].owner, 9944, 8);
	ANY(c.head->requests[255].kind, 9952, 4);
	ANY(c.head->promises[1023].unique, 42696, 8);
	ANY(c.head->promises[1023].seq, 42704, 8);
	ANY(c.head->promises[1023].token, 42712, 8);
	ANY(c.head->promises[1023].error, 42720, 4);
	ANY(c.proposed[1].unique, OLD_PROPOSED, 8);
	ANY(c.waits[1].unique, OLD_WAIT, 8);
	ANY(c.waits[1].since_ns, OLD_WAIT + 8, 8);
	ANY(c.pauses[1].inode, OLD_PAUSE, 8);
	ANY(c.pauses[1].since_ns, OLD_PAUSE + 8, 8);
	ANY(c.pauses[1].until_ns, OLD_PAUSE + 16, 8);
	ANY(c.pauses[1].start_ns, OLD_PAUSE + 24, 8);
	ANY(c.pauses[1].pid, OLD_PAUSE + 32, 4);
	ANY(c.pauses[1].tid, OLD_PAUSE + 36, 4);
	ANY(c.pauses[1].uid, OLD_PAUSE + 40, 4);
	ANY(c.pauses[1].shared, OLD_PAUSE + 44, 4);
	ANY(c.writes[1].node, OLD_WRITE, 8);
	ANY(c.writes[1].version, OLD_WRITE + 8, 8);
	ANY(c.writes[1].size, OLD_WRITE + 16, 8);
	ANY(c.writes[1].mtime_ns, OLD_WRITE + 24, 8);
	ANY(c.writes[1].unique, OLD_WRITE + 32, 8);
}

static void file_members(void)
{
	WITH(c.entries[1].file.kind, OLD_FILE, 4, 8);
	ANY(c.entries[1].file.generation, OLD_FILE + 4, 4);
	ANY(c.entries[1].file.unique, OLD_FILE + 8, 8);
	ANY(c.entries[1].file.poll, OLD_FILE + 24, 8);
	ANY(c.entries[1].file.inode, OLD_FILE + 32, 8);
	ANY(c.entries[1].file.uid, OLD_FILE + 40, 4);
	WITH(c.entries[1].file.outcome, OLD_FILE + 40, 4, counter); /* 0 in a hold of a release */
	ANY(c.entries[1].file.tid, OLD_FILE + 44, 4);
	ANY(c.entries[1].file.token, OLD_FILE + 48, 8);
	WITH(c.entries[1].file.len, OLD_FILE + 48, 8, counter);
	WITH(c.entries[1].file.base, OLD_FILE + 48, 8, counter);
	ANY(c.entries[1].file.skipped, OLD_FILE + 56, 8);
	ANY(c.entries[1].file.from, OLD_FILE + 64, 8);
	ANY(c.entries[1].file.expected, OLD_FILE + 72, 8);
	ANY(c.entries[1].file.next_seq, OLD_FILE + 80, 8);
	ANY(c.entries[1].file.locked, OLD_FILE + 88, 8);
	ANY(c.entries[1].file.claim, OLD_FILE + 104, 8);
	WITH(c.entries[1].file.bridged, OLD_FILE + 104, 8, counter);
	ANY(c.entries[1].file.session, OLD_FILE + 112, 4);
	FLAG(c.entries[1].file.undelivered, OLD_FILE + 116, 3);
	FLAG(c.entries[1].file.taking, OLD_FILE + 117, 4);
	FLAG(c.entries[1].file.pending, OLD_FILE + 118, 5);
	FLAG(c.entries[1].file.privileged, OLD_FILE + 119, 6);
	FLAG(c.entries[1].file.follow, OLD_FILE + 120, 7);
	FLAG(c.entries[1].file.told, OLD_FILE + 120, 7);
	FLAG(c.entries[1].file.within, OLD_FILE + 121, 8);
	FLAG(c.entries[1].file.has_notes, OLD_FILE + 121, 8);
}

static void name_members(int table, off_t offset)
{
	WITH(carry_name_at(&c, table, 1)->number, offset, 8, 1000 + table);
	ANY(carry_name_at(&c, table, 1)->lookups, offset + 8, 8);
	WITH(carry_name_at(&c, table, 1)->dir, offset + 16, 4, 2);
	WITH(carry_name_at(&c, table, 1)->text[0], offset + 20, 1, 'n');
}

static void members(void)
{
	counter = 0;
	head_members();
	log_and_cluster_members();
	request_members();
	file_members();
	name_members(0, OLD_SHORT);
	name_members(1, OLD_LONG);
}

static off_t size_of(int fd)
{
	struct stat st;

	CHECK(fstat(fd, &st) == 0);
	return st.st_size;
}

static void every_member_is_found(void)
{
	const uint64_t magic = OLD_MAGIC;
	const int fresh = carry_create();

	for (flag_turn = 0; flag_turn < FLAG_TURNS; flag_turn++) {
		old = memfd_create("old", 0);
		CHECK(ftruncate(old, OLD_SIZE) == 0 && pwrite(old, &magic, 8, 0) == 8);
		members();
		CHECK(carry_fits(old));
		CHECK(carry_map(&c, old));
		CHECK(size_of(old) >= size_of(fresh)); /* or a table lies beyond the file's end */
		members();
		carry_unmap(&c);
		close(old);
	}
	close(fresh);
}

static void added_members(void)
{
	counter = 0;
	ANY(c.entries[1].file.part_owner, OLD_FILE + 80, 8);
	ANY(c.entries[1].file.from_within, OLD_FILE + 122, 1);
	ANY(c.entries[1].file.from_seq, OLD_FILE + 124, 4);
	ANY(c.spool.shared->keeper, OLD_SPOOL, 8);
	ANY(c.debt->after.seq, OLD_DEBT, 8);
	WITH(c.debt->after.h[63], OLD_DEBT + 8 + 63, 1, 'h');
	ANY(c.debt->len, OLD_DEBT + 80, 8);
	WITH(c.debt->lines[(64 << 20) - 1], OLD_DEBT + 88 + (64 << 20) - 1, 1, 'l');
	ANY(c.backlog->seams.at[BACKLOG_SEAMS - 1], OLD_DEBT + 272, 8);
	WITH(c.backlog->ring[(32 << 20) - 1], OLD_DEBT + 280 + (32 << 20) - 1, 1, 'r');
	ANY(c.parts[1].since_ns, OLD_PART, 8);
	ANY(c.parts[1].start, OLD_PART + 8, 8);
	ANY(c.parts[1].tail, OLD_PART + 16, 8);
}

static void put(off_t offset, const void *data, size_t size)
{
	CHECK_EQUAL(pwrite(old, data, size, offset), size);
}

/* Returns true if the spool has this request. Its first word is its length. */
static bool is_spooled(const uint32_t *request)
{
	char got[64];

	for (uint32_t copy = 0; (copy = spool_next(&c.spool, copy));)
		if (spool_read(&c.spool, copy, got, sizeof(got)) == request[0] &&
			memcmp(got, request, request[0]) == 0)
			return true;
	return false;
}

/* One request waits in blocks 1 and 2. Two more were read into the intake. */
static void the_spool_is_found(void)
{
	const uint32_t parked[16] = {64, 1, [15] = 2}, intake[20] = {40, 3, [10] = 40, 4};
	const uint32_t used_and_last[] = {40, 2}, begins_and_next = 1 | 2 << 1;
	const uint64_t magic = OLD_MAGIC;

	old = memfd_create("old", 0);
	CHECK(ftruncate(old, OLD_SIZE_SPOOLED) == 0);
	put(0, &magic, 8);
	members();
	added_members();
	put(OLD_SPOOL + 8, used_and_last, 8);
	put(OLD_SPOOL + 16, intake, sizeof(intake));
	put(OLD_BLOCK, &begins_and_next, 4);
	put(OLD_BLOCK + 4, parked, 44);
	put(OLD_BLOCK + 48 + 4, parked + 11, 20);
	CHECK(carry_fits(old));
	CHECK(carry_map(&c, old));
	added_members();
	CHECK(is_spooled(parked));
	CHECK(is_spooled(intake) && is_spooled(intake + 10));
	carry_unmap(&c);
	close(old);
}

/* Checks the offset and the size of a member of a note. */
#define NOTE(name, offset, size)                                                                   \
	do {                                                                                       \
		CHECK_EQUAL(offsetof(union carry_entry, note.name), offset);                       \
		CHECK_EQUAL(sizeof(c.entries->note.name), size);                                   \
	} while (0)

static void a_note_keeps_its_layout(void)
{
	CHECK_EQUAL(sizeof(struct carry_note), 128);
	NOTE(kind, 0, 4);
	NOTE(generation, 4, 4);
	NOTE(inode, 32, 8);
	NOTE(uid, 40, 4);
	NOTE(pid, 44, 4);
	NOTE(start, 48, 8);
	NOTE(hold_kind, 56, 8);
	NOTE(owner, 64, 8);
	NOTE(tail, 72, 8);
	NOTE(start_ns, 80, 8);
	NOTE(file, 88, 8);
	NOTE(fh, 104, 8);
	NOTE(session, 112, 4);
	NOTE(shared, 118, 1);
	CHECK_EQUAL(offsetof(struct carry_note, place), offsetof(struct carry_file, holder));
}

/* The table of 0.16.0, which follows the others. */
static void script_members(void)
{
	const off_t entry = OLD_SIZE_SPOOLED + 176;

	counter = 0;
	WITH(c.head->last_script, 42944, 8, 1);
	ANY(c.head->script_serial, 42952, 8);
	ANY(c.scripts[1].serial, entry, 8);
	ANY(c.scripts[1].token, entry + 8, 8);
	ANY(c.scripts[1].script.pid, entry + 16, 4);
	ANY(c.scripts[1].script.start_ns, entry + 24, 8);
	ANY(c.scripts[1].uid, entry + 32, 4);
	ANY(c.scripts[1].asker, entry + 36, 4);
	WITH(c.scripts[1].name[127], entry + 40 + 127, 1, 'n');
}

static void the_scripts_are_found(void)
{
	const uint64_t magic = OLD_MAGIC;

	old = memfd_create("old", 0);
	put(0, &magic, 8);
	script_members();
	CHECK(carry_map(&c, old));
	script_members();
	carry_unmap(&c);
	close(old);
}

/* Checks that the values count up from `first`. */
#define COUNT_UP(first, ...)                                                                       \
	do {                                                                                       \
		const int values[] = {__VA_ARGS__};                                                \
		for (size_t i = 0; i < sizeof(values) / sizeof(*values); i++)                      \
			CHECK_EQUAL(values[i], i + (first));                                       \
	} while (0)

static void stored_numbers_keep_their_meaning(void)
{
	COUNT_UP(0, LIFE_STARTING, LIFE_SERVING, LIFE_LEAVING, LIFE_ENDED);
	COUNT_UP(0, CARRY_NONE, CARRY_HOLD, CARRY_LEASE, CARRY_FREEZE, CARRY_RENEW, CARRY_AUDIT,
		CARRY_VIEW, CARRY_DIR, CARRY_NODE);
	COUNT_UP(0, WIRE_OTHER, WIRE_INIT, WIRE_OPEN, WIRE_WRITE, WIRE_LOCK, WIRE_UNFLOCK,
		WIRE_UNLOCK, WIRE_FLUSH, WIRE_RELEASE, WIRE_POLL, WIRE_SILENT);
	COUNT_UP(1, INODE_ROOT, INODE_LOCKS, INODE_LEASES, INODE_FREEZES, INODE_STATUS,
		INODE_STATUS_JSON, INODE_AUDIT, INODE_AUDIT_JSONL, INODE_RENEW, INODE_METRICS,
		INODE_WHY, INODE_JOBS, INODE_JOBS_JSON, INODE_README, INODE_IGNORE);
	CHECK(CARRY_WAITS == 1 && CARRY_CAME_BACK == 2 && CARRY_ON_FILE == 4 && CARRY_MARKS == 7);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"every member of layout 7 is found", every_member_is_found},
		{"the spool, the debt and the parts of 9477774 are found", the_spool_is_found},
		{"a note of a lock has the layout of 9477774", a_note_keeps_its_layout},
		{"the notes of scripts are found", the_scripts_are_found},
		{"stored numbers keep their meaning", stored_numbers_keep_their_meaning},
	};

	if (sizeof(void *) != 8 || __BYTE_ORDER__ != __ORDER_LITTLE_ENDIAN__) {
		puts("SKIP: the offsets are those of a little-endian 64-bit machine");
		return 77;
	}
	return CHECK_RUN(cases);
}
