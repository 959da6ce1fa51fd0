/* Tests changes to the files in run/ and files/. The engine must answer like an ordinary file system, and a replay of the
 * audit log must give the same files. */
#include <stdlib.h>
#include <string.h>

#include "harness/any_change.h"
#include "harness/check.h"
#include "core/rules/write.h"
#include "core/state/node.h"
#include "harness/file_deed.h"

static void errors_are_those_of_a_disk(void)
{
	struct host *host = host_create();
	const uint64_t dir = makes(host, NODE_RUN, "dir", NODE_FOLDER);
	const uint64_t file = makes(host, dir, "file", NODE_FILE);

	CHECK(dir && file);
	CHECK(!makes(host, dir, "file", NODE_FILE));
	CHECK_EQUAL(host->err, ERR_EXISTS);
	CHECK(!makes(host, 99, "x", NODE_FILE));
	CHECK_EQUAL(host->err, ERR_ABSENT);
	for (const char *const *bad = (const char *const[]){"", ".", "..", "a/b", NULL}; *bad;
		bad++) {
		CHECK(!makes(host, dir, *bad, NODE_FILE));
		CHECK_EQUAL(host->err, ERR_INVALID);
	}
	CHECK_EQUAL(deletes(host, NODE_RUN, "dir", NODE_FILE), ERR_FOLDER);
	CHECK_EQUAL(deletes(host, NODE_RUN, "dir", NODE_FOLDER), ERR_NOT_EMPTY);
	CHECK_EQUAL(deletes(host, dir, "file", NODE_FOLDER), ERR_NO_FOLDER);
	CHECK_EQUAL(deletes(host, dir, "none", NODE_FILE), ERR_ABSENT);
	CHECK_EQUAL(renames(host, place(NODE_RUN, "dir"), place(dir, "inner")), ERR_INVALID);
	CHECK_EQUAL(renames(host, place(dir, "file"), place(NODE_FILES, "file")), ERR_CROSSING);
	CHECK_EQUAL(renames(host, place(dir, "none"), place(dir, "file")), ERR_ABSENT);
	CHECK_EQUAL(renames(host, place(dir, "file"), place(NODE_RUN, "dir")), ERR_FOLDER);
	CHECK_EQUAL(does(host, RECORD_LINK, &(struct change){.node = dir, .at = place(dir, "x")}),
		ERR_PERMISSION);
	CHECK_EQUAL(
		does(host, RECORD_LINK, &(struct change){.node = file, .at = place(dir, "x")}), OK);
	CHECK_EQUAL(node_links(node_find(host->engine, file)), 2);
	CHECK_EQUAL(does(host, RECORD_LINK,
			    &(struct change){.node = file, .at = place(NODE_FILES, "x")}),
		ERR_CROSSING);
	CHECK_EQUAL(does(host, RECORD_FORGET, &(struct change){.node = file}), ERR_LOST);
	CHECK_EQUAL(does(host, RECORD_WRITE, &(struct change){.node = 99}), ERR_LOST);
	check_replay(host);
	host_destroy(host);
}

static void a_replaced_file_stays_for_those_who_have_it_open(void)
{
	struct host *host = host_create();
	const uint64_t old = makes(host, NODE_FILES, "state", NODE_FILE);
	const uint64_t new = makes(host, NODE_FILES, "state.new", NODE_FILE);
	const struct change change = {
		.open = 1, .at = place(NODE_FILES, "state.new"), .to = place(NODE_FILES, "state")};

	CHECK_EQUAL(does(host, RECORD_RENAME, &change), OK);
	CHECK(node_is_nameless(node_find(host->engine, old)));
	CHECK_EQUAL(node_links(node_find(host->engine, old)), 0);
	CHECK_EQUAL(entry_find(node_find(host->engine, NODE_FILES), "state")->node->number, new);
	check_replay(host);
	journal_checkpoint(&host->journal, host->engine, host->now.wall_ms);
	check_replay(host);
	CHECK_EQUAL(does(host, RECORD_FORGET, &(struct change){.node = old}), OK);
	CHECK(!node_find(host->engine, old));
	check_replay(host);
	host_destroy(host);
}

static void an_excused_file_does_not_count(void)
{
	struct host *host = host_create();
	const uint32_t all = change_room(host->engine, 0, LIMIT_SPACE).free;
	struct node *node = node_find(host->engine, makes(host, NODE_RUN, "file", NODE_FILE));

	node_resize(host->engine, node, 3000);
	node_excuse(host->engine, node, true);
	CHECK_EQUAL(change_room(host->engine, node->uid, LIMIT_SPACE).share, all);
	CHECK_EQUAL(change_room(host->engine, node->uid, LIMIT_SPACE).excused, 3);
	node_resize(host->engine, node, 4000);
	CHECK_EQUAL(change_room(host->engine, node->uid, LIMIT_SPACE).free, all - 4);
	host_destroy(host);
}

static void a_folder_is_read_name_by_name(void)
{
	struct host *host = host_create();
	const struct node *run = node_find(host->engine, NODE_RUN);
	const uint64_t last = 1 + makes(host, NODE_RUN, "b", NODE_FILE);

	CHECK_EQUAL(makes(host, NODE_RUN, "a", NODE_FILE), last);
	CHECK_STRING(entry_next(run, "")->name, "a");
	CHECK_STRING(entry_next(run, "a")->name, "b");
	CHECK(!entry_next(run, "b"));
	host_destroy(host);
}

static void no_number_is_used_twice(void)
{
	struct host *host = host_create();
	const uint64_t gone = makes(host, NODE_RUN, "a", NODE_FILE);

	deletes(host, NODE_RUN, "a", NODE_FILE);
	CHECK_EQUAL(change_may_write(host->engine, gone, 1), ERR_LOST);
	journal_checkpoint(&host->journal, host->engine, host->now.wall_ms);
	check_replay(host);
	CHECK_EQUAL(makes(host, NODE_RUN, "a", NODE_FILE), gone + 1);
	host_destroy(host);
}

static void files_belong_to_somebody(void)
{
	struct host *host = host_create();

	CHECK(makes(host, NODE_RUN, "ada", NODE_FILE));
	host->uid = 1001;
	CHECK(makes(host, NODE_RUN, "bob", NODE_FILE));
	CHECK_EQUAL(deletes(host, NODE_RUN, "ada", NODE_FILE), ERR_PERMISSION);
	CHECK_EQUAL(renames(host, place(NODE_RUN, "bob"), place(NODE_RUN, "ada")), ERR_PERMISSION);
	CHECK_EQUAL(renames(host, place(NODE_RUN, "ada"), place(NODE_RUN, "mine")), ERR_PERMISSION);
	CHECK_EQUAL(deletes(host, NODE_RUN, "bob", NODE_FILE), OK);
	host_destroy(host);
}

static void writes_are_one_line_a_second(void)
{
	struct host *host = host_create();
	const uint64_t file = makes(host, NODE_RUN, "counter", NODE_FILE);
	const uint64_t seq = host->journal.chain.head.seq;

	for (uint64_t i = 1; i <= 3000; i++) {
		CHECK_EQUAL(
			does(host, RECORD_WRITE, &(struct change){.node = file, .size = i}), OK);
		host_advance(host, 1);
	}
	host_advance(host, 1000);
	CHECK_EQUAL(host->journal.chain.head.seq - seq, 3);
	CHECK_EQUAL(node_find(host->engine, file)->version, 3000);
	CHECK(engine_settled(host->engine));
	check_replay(host);
	host_destroy(host);
}

static void a_time_that_is_set_outlives_the_write_before_it(void)
{
	struct host *host = host_create();
	const uint64_t file = makes(host, NODE_RUN, "old", NODE_FILE);
	struct engine *again;

	does(host, RECORD_WRITE, &(struct change){.node = file, .size = 7});
	CHECK_EQUAL(does(host, RECORD_CHANGE, &(struct change){.node = file, .mtime_ns = 5}), OK);
	again = journal_replay(&host->journal, 0); /* before the write is logged */
	CHECK_EQUAL(node_find(again, file)->mtime_ns, 5);
	CHECK_EQUAL(node_find(again, file)->version,
		1); /* so the host does not report that write again */
	CHECK_EQUAL(node_find(again, file)->size, 7);
	engine_destroy(again);
	host_destroy(host);
}

static void a_line_that_could_not_be_written_comes_again(void)
{
	struct host *host = host_create();
	const uint64_t file = makes(host, NODE_RUN, "counter", NODE_FILE);
	const struct event settle = {.kind = EVENT_SETTLE, .now = host->now};

	does(host, RECORD_WRITE, &(struct change){.node = file, .size = 1});
	does(host, RECORD_WRITE, &(struct change){.node = file, .size = 2});
	engine_step(host->engine, &settle, &host->fx);
	CHECK_EQUAL(host->fx.n_records, 1);
	CHECK(engine_settled(host->engine));
	engine_undo(host->engine, &host->fx.records[0]);
	host->fx.n_records = 0;
	CHECK(!engine_settled(host->engine));
	engine_step(host->engine, &settle, &host->fx);
	CHECK_EQUAL(host->fx.n_records, 1);
	CHECK_EQUAL(host->fx.records[0].count, 2);
	CHECK_EQUAL(host->fx.records[0].change.size, 2);
	const struct record line = host->fx.records[0];

	host_flush(host);
	deletes(host, NODE_RUN, "counter", NODE_FILE);
	engine_undo(host->engine, &line); /* no new line for a deleted file */
	CHECK(engine_settled(host->engine));
	check_replay(host);
	host_destroy(host);
}

static void a_long_path_is_cut_at_its_front(void)
{
	struct host *host = host_create();
	uint64_t folder = NODE_FILES;
	char name[NODE_NAME_MAX + 1], path[PATH_ROOM];

	memset(name, 'x', NODE_NAME_MAX);
	name[NODE_NAME_MAX] = '\0';
	for (int i = 0; i < 4; i++)
		folder = makes(host, folder, name, NODE_FOLDER);
	CHECK_EQUAL(node_path(node_find(host->engine, folder), "end", path), PATH_ROOM - 1);
	CHECK(strncmp(path, "...x", 4) == 0 && strcmp(path + PATH_ROOM - 5, "/end") == 0);
	check_replay(host);
	host_destroy(host);
}

static void shares_are_limited(void)
{
	struct host *host = host_create();
	struct settings settings;
	struct event event = {.kind = EVENT_SETTINGS, .settings = &settings};
	uint64_t file;

	CHECK_EQUAL(change_may_write(host->engine, makes(host, NODE_RUN, "huge", NODE_FILE),
			    NODE_SIZE_MAX + 1),
		ERR_TOO_BIG);
	deletes(host, NODE_RUN, "huge", NODE_FILE);
	settings_init(&settings);
	settings.max_file = 8192;
	settings.limits.user[LIMIT_FILES] = 2;
	settings.limits.total[LIMIT_FILES] = 3;
	settings.limits.user[LIMIT_SPACE] = 10;
	settings.limits.total[LIMIT_SPACE] = 12;
	engine_step(host->engine, &event, &host->fx);
	file = makes(host, NODE_RUN, "a", NODE_FILE);
	CHECK(makes(host, NODE_RUN, "b", NODE_FILE));
	CHECK(!makes(host, NODE_RUN, "c", NODE_FILE));
	CHECK_EQUAL(host->err, ERR_QUOTA);
	CHECK_EQUAL(change_may_write(host->engine, file, 8193), ERR_TOO_BIG);
	CHECK_EQUAL(change_may_write(host->engine, file, 8192), OK);
	does(host, RECORD_WRITE, &(struct change){.node = file, .size = 8192});
	CHECK_EQUAL(change_may_write(host->engine, file + 1, 2048), OK);
	CHECK_EQUAL(change_may_write(host->engine, file + 1, 2049), ERR_QUOTA);
	host->uid = 1001;
	CHECK((file = makes(host, NODE_RUN, "d", NODE_FILE)));
	CHECK(!makes(host, NODE_RUN, "e", NODE_FILE));
	CHECK_EQUAL(host->err, ERR_FULL);
	CHECK_EQUAL(change_may_write(host->engine, file, 4097), ERR_FULL);
	host_destroy(host);
}

static enum err links(struct host *host, uint64_t file, const char *name)
{
	return does(host, RECORD_LINK, &(struct change){.node = file, .at = place(NODE_RUN, name)});
}

static void hard_links_count_as_files(void)
{
	struct host *host = host_create();
	struct settings settings;
	struct event event = {.kind = EVENT_SETTINGS, .settings = &settings};
	const uint64_t file = makes(host, NODE_RUN, "a", NODE_FILE);
	const uint32_t uid = host->uid;

	settings_init(&settings);
	settings.rules = 1;
	settings.limits.user[LIMIT_FILES] = 2;
	settings.limits.total[LIMIT_FILES] = 9;
	engine_step(host->engine, &event, &host->fx);
	CHECK_EQUAL(links(host, file, "b"), OK);
	CHECK_EQUAL(links(host, file, "c"), OK);
	CHECK_EQUAL(change_room(host->engine, uid, LIMIT_FILES).share, 1);
	settings.rules = 2;
	engine_step(host->engine, &event, &host->fx);
	check_replay(host);
	CHECK_EQUAL(links(host, file, "d"), ERR_QUOTA);
	CHECK(!makes(host, NODE_RUN, "d", NODE_FILE));
	CHECK_EQUAL(renames(host, place(NODE_RUN, "c"), place(NODE_RUN, "e")), OK);
	CHECK_EQUAL(change_room(host->engine, uid, LIMIT_FILES).free, 6);
	CHECK_EQUAL(deletes(host, NODE_RUN, "a", NODE_FILE), OK);
	CHECK_EQUAL(change_room(host->engine, uid, LIMIT_FILES).free, 7);
	CHECK(makes(host, NODE_RUN, "other", NODE_FILE) == 0);
	CHECK_EQUAL(does(host, RECORD_CHANGE, &(struct change){.node = file, .owner = 7}), OK);
	CHECK_EQUAL(change_room(host->engine, 7, LIMIT_FILES).share, 0);
	CHECK(makes(host, NODE_RUN, "other", NODE_FILE));
	CHECK_EQUAL(change_room(host->engine, uid, LIMIT_FILES).share, 1);
	host_destroy(host);
}

static void a_reboot_empties_run(void)
{
	struct host *host = host_create();
	struct event event = {.kind = EVENT_RECOVER, .trusted = true};
	const uint64_t dir = makes(host, NODE_RUN, "dir", NODE_FOLDER);

	makes(host, dir, "a", NODE_FILE);
	makes(host, makes(host, dir, "deep", NODE_FOLDER), "b", NODE_LINK);
	makes(host, makes(host, NODE_FILES, "kept", NODE_FOLDER), "c", NODE_FILE);
	event.now = host->now;
	engine_step(host->engine, &event, &host->fx);
	host_flush(host);
	CHECK(!entry_next(node_find(host->engine, NODE_RUN), ""));
	CHECK(entry_find(node_find(host->engine, NODE_FILES), "kept"));
	CHECK_EQUAL(node_find(host->engine, NODE_RUN)->links, 0);
	check_replay(host);
	host_destroy(host);
}

static void any_life_comes_back_from_the_log(void)
{
	for (uint64_t seed = 1; seed <= 20; seed++) {
		struct host *host = host_create();
		uint64_t dice = seed;

		for (int i = 0; i < 2000; i++) {
			struct change change;
			const enum record_kind kind = any_change(host->engine, &dice, &change);

			host->uid = 1000 + check_random(&dice) % 3;
			does(host, kind, &change);
			if (i % 50 == 0)
				host_advance(host, check_random(&dice) % 1500);
			if (i % 700 == 699)
				journal_checkpoint(&host->journal, host->engine, host->now.wall_ms);
		}
		host_advance(host, 2000);
		CHECK(node_after(host->engine, NODE_ROOTS));
		check_replay(host);
		host_destroy(host);
	}
}

/* Lines that no engine writes, and that could harm an engine that accepted them. */
static void a_hostile_log_is_refused(void)
{
#define LINE(event, rest)                                                                          \
	"{\"seq\":1,\"ts\":\"2026-01-28T20:15:12.123Z\",\"event\":\"" event "\"," rest "}"
#define FILE_OF(node, more) LINE("create", "\"path\":\"x\",\"folder\":1,\"node\":" node more)
	static const char *const bad[] = {FILE_OF("0", ""), FILE_OF("1", ""), FILE_OF("15", ""),
		FILE_OF("8796093022209", ""), FILE_OF("18446744073709551615", ""),
		FILE_OF("17", ",\"size\":1099511627777"), FILE_OF("16", ""),
		LINE("write", "\"node\":16,\"size\":18446744073709551615"),
		LINE("write", "\"node\":1"), LINE("write", "\"node\":99"),
		LINE("change", "\"node\":1,\"chmod\":\"0000\""),
		LINE("change", "\"node\":16,\"chmod\":\"0008\""),
		LINE("change", "\"node\":16,\"chmod\":\"77777\""), LINE("forget", "\"node\":16"),
		LINE("forget", "\"node\":1"),
		LINE("link", "\"path\":\"..\",\"folder\":1,\"node\":16"),
		LINE("link", "\"path\":\"x\",\"folder\":16,\"node\":16"),
		LINE("remove", "\"type\":\"file\",\"path\":\"none\",\"folder\":1"),
		LINE("rename", "\"path\":\"a\",\"folder\":1,\"to\":\"b\",\"to_folder\":2"),
		LINE("checkpoint",
			"\"next_token\":1,\"token_limit\":9,\"next_node\":8796093022210")};
	struct host *host = host_create();

	CHECK_EQUAL(makes(host, NODE_RUN, "a", NODE_FILE), 16);
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		if (journal_line(host->engine, bad[i], strlen(bad[i]), false) != ERR_CORRUPT)
			check_fail(__FILE__, __LINE__, "this is read: %s", bad[i]);
	CHECK_EQUAL(node_next(host->engine), 17);
	check_replay(host);
	host_destroy(host);
}

static void a_host_may_keep_a_removed_file(void)
{
	struct host *host = host_create();
	struct node *gone = node_find(host->engine, makes(host, NODE_RUN, "gone", NODE_FOLDER));
	struct node *stays = node_find(host->engine, makes(host, NODE_RUN, "stays", NODE_FILE));
	const uint32_t left = change_room(host->engine, 0, LIMIT_FILES).free;
	struct node_keep keep = {0};

	tree_init(&keep.nodes, node_compare);
	list_init(&keep.closed);
	gone->kept.keep = stays->kept.keep = &keep;
	CHECK_EQUAL(deletes(host, NODE_RUN, "gone", NODE_FOLDER), OK);
	CHECK(gone->kept.removed && tree_find(&keep.nodes, &gone->number));
	CHECK(!node_find(host->engine, gone->number));
	CHECK_EQUAL(change_room(host->engine, 0, LIMIT_FILES).free, left + 1);
	check_replay(host);
	host_destroy(host);
	CHECK_EQUAL(keep.closed_load.count, 1);
	free(gone);
}

static void a_write_ends_where_it_would_on_a_disk(void)
{
	const struct node node = {.size = 10};

	CHECK_EQUAL(write_span(&node, false, false, 2, 3).from, 2);
	CHECK_EQUAL(write_span(&node, false, false, 2, 3).size, 10);
	CHECK_EQUAL(write_span(&node, false, false, 20, 3).size, 23);
	CHECK_EQUAL(write_span(&node, true, false, 2, 3).from, 10);
	CHECK_EQUAL(write_span(&node, true, false, 2, 3).size, 13);
	CHECK_EQUAL(write_span(&node, false, true, 2, 0).size, 2);
}

static void a_write_or_a_new_owner_clears_set_id_bits(void)
{
	struct node node = {
		.number = 20, .mode = 06755, .uid = 1, .gid = 2, .atime_ns = 3, .mtime_ns = 4};
	struct change change = {.owner = 9};

	write_keep(&node, GIVEN_UID, &change);
	CHECK(change.mode == 0755 && change.owner == 9 && change.gid == 2);
	change.mtime_ns = 8;
	write_keep(&node, GIVEN_MTIME, &change);
	CHECK(change.mode == 06755 && change.owner == 1 && change.atime_ns == 3);
	CHECK_EQUAL(change.mtime_ns, 8);
	CHECK(!write_clears_setid(&node, 0, &change));
	CHECK(write_clears_setid(&node, 1, &change));
	CHECK(change.node == 20 && change.mode == 0755 && change.mtime_ns == 4);
	node.mode = 02644; /* the group may not run it */
	CHECK(!write_clears_setid(&node, 1, &change));
}

int main(void)
{
	static const struct check_case cases[] = {
		{"errors are those of a disk", errors_are_those_of_a_disk},
		{"a replaced file stays for those who have it open",
			a_replaced_file_stays_for_those_who_have_it_open},
		{"a host may keep a removed file", a_host_may_keep_a_removed_file},
		{"an excused file does not count", an_excused_file_does_not_count},
		{"a folder is read name by name", a_folder_is_read_name_by_name},
		{"no number is used twice", no_number_is_used_twice},
		{"files belong to somebody", files_belong_to_somebody},
		{"writes are one line a second", writes_are_one_line_a_second},
		{"a time that is set outlives the write before it",
			a_time_that_is_set_outlives_the_write_before_it},
		{"a line that could not be written comes again",
			a_line_that_could_not_be_written_comes_again},
		{"a write ends where it would on a disk", a_write_ends_where_it_would_on_a_disk},
		{"a write or a new owner clears set-ID bits",
			a_write_or_a_new_owner_clears_set_id_bits},
		{"a long path is cut at its front", a_long_path_is_cut_at_its_front},
		{"shares are limited", shares_are_limited},
		{"hard links count as files, but not under the first rules",
			hard_links_count_as_files},
		{"a reboot empties run/", a_reboot_empties_run},
		{"a hostile log is refused", a_hostile_log_is_refused},
		{"any life comes back from the log", any_life_comes_back_from_the_log},
	};

	return CHECK_RUN(cases);
}
