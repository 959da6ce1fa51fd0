/* Tests that a lock on a file stays with the file, while the lock's name follows the file's path. It covers renames,
 * removals, freezes and the status. */
#include <string.h>

#include "core/view/obstacle.h"
#include "core/base/path.h"
#include "harness/deed.h"
#include "harness/lock_deed.h"

static const struct opened alice = {.who = "alice", .file = NODE_FIRST, .handle = 1};
static const struct opened bob = {.who = "bob", .file = NODE_FIRST, .handle = 2};
static const struct opened carol = {.who = "carol", .file = NODE_FIRST, .handle = 3};

/* Returns true if the status of a name contains `part`. NULL stands for all locks. */
static bool shows(const struct world *w, const char *name, const char *part)
{
	const struct view view = world_view(w, w->engine);
	struct text text = {0};
	bool found;

	if (name)
		view_name(&view, name, true, &text);
	else
		view_locks(&view, &text);
	text_add(&text, "", 1);
	found = strstr(text.data, part);
	text_finish(&text);
	return found;
}

/* Checks the names of a listing. A space follows each. */
static void check_listing(const struct world *w, enum listing listing, const char *names)
{
	struct text text = {0};

	view_names(w->engine, listing, &text);
	for (size_t i = 0; i < text.len; i++)
		if (!text.data[i])
			text.data[i] = ' ';
	text_add(&text, "", 1);
	CHECK_STRING(text.data, names);
	text_finish(&text);
}

static void the_name_follows_the_file(void)
{
	struct world *w = world_with_file();

	creates(w, "run/d", NODE_FOLDER);
	creates(w, "run/z", NODE_FILE);
	locks(w, alice, HOLD_FLOCK, "exclusive");
	moves(w, "run/x", "run/d/a+b%");
	check_listing(w, LISTING_ALL, "run%2Fd%2Fa+b%25 ");
	moves(w, "run/d", "run/e");
	check_listing(w, LISTING_ALL, "run%2Fe%2Fa+b%25 ");
	exchanges(w, "run/z", "run/e/a+b%");
	check_listing(w, LISTING_ALL, "run%2Fz ");
	links(w, alice.file, "run/y");
	CHECK(shows(w, "run/y", "\"kind\":\"flock\""));
	unlinks(w, "run/z");
	world_survive(w);
	check_listing(w, LISTING_ALL, "run%2Fy ");
	check_listing(w, LISTING_USED, "");
	world_destroy(w);
}

static void a_removed_file_keeps_its_own_lock(void)
{
	struct world *w = world_with_file();
	struct opened next = bob;
	struct obstacle obstacle;

	locks(w, alice, HOLD_FLOCK, "exclusive");
	CHECK(!shows(w, NULL, "\"deleted\""));
	CHECK(view_removed_count(w->engine, "run/x") == 0);
	unlinks(w, "run/x");
	CHECK(view_removed_count(w->engine, "run/x") == 1);
	CHECK(shows(w, NULL, "\"deleted\":true"));
	CHECK(shows(w, "run/x", "\"state\":\"free\"") && shows(w, "run/x", "\"file\":null"));
	check_listing(w, LISTING_ALL, "");
	next.file = creates(w, "run/x", NODE_FILE);
	CHECK(got(w, locks(w, next, HOLD_FCNTL, "exclusive,try"), OK));
	CHECK(shows(w, "run/x", "\"kind\":\"fcntl\""));
	CHECK(obstacle_user(w->engine, "run/x", &obstacle) && obstacle.token == 2);
	CHECK(got(w, breaks(w, "root", "run/x", 3), ERR_LOST));
	CHECK(got(w, breaks(w, "bob", "run/x", 1), ERR_PERMISSION));
	CHECK(got(w, breaks(w, "root", "run/x", 1), OK));
	CHECK(fenced(w, alice) && !fenced(w, next));
	world_destroy(w);
}

static void a_freeze_stops_new_locks_by_any_path(void)
{
	struct world *w = world_with_file();
	uint64_t id;

	links(w, alice.file, "run/y");
	locks(w, alice, HOLD_FLOCK, "exclusive");
	freezes(w, "root", "run/y", "1s");
	id = locks(w, bob, HOLD_FLOCK, "shared");
	CHECK(got(w, locks(w, alice, HOLD_FLOCK, "shared"), OK));
	CHECK(got(w, locks(w, carol, HOLD_FLOCK, "shared,try"), ERR_WOULD_WAIT));
	advance(w, 999);
	CHECK(pending(w, id));
	advance(w, 1);
	CHECK(got(w, id, OK));
	world_destroy(w);
}

static void a_freeze_stays_with_its_path(void)
{
	struct world *w = world_with_file();
	uint64_t id;

	freezes(w, "root", "run/x", "1m");
	id = locks(w, alice, HOLD_FLOCK, "exclusive");
	CHECK(pending(w, id));
	check_listing(w, LISTING_ALL, "run%2Fx ");
	moves(w, "run/x", "run/y");
	CHECK(got(w, id, OK));
	check_listing(w, LISTING_ALL, "run%2Fx run%2Fy ");
	check_listing(w, LISTING_FROZEN, "run%2Fx ");
	world_destroy(w);
}

static void other_files_are_never_frozen_or_listed(void)
{
	struct world *w = world_with_file();
	const struct opened other = {.who = "bob", .file = OTHER_FILE, .handle = 5};

	freezes(w, "root", "@all", "1m");
	CHECK(got(w, locks(w, alice, HOLD_FLOCK, "exclusive,try"), ERR_WOULD_WAIT));
	CHECK(got(w, locks(w, other, HOLD_FLOCK, "exclusive,try"), OK));
	CHECK(shows(w, NULL, OTHER_NAME) && !shows(w, NULL, "\"deleted\""));
	CHECK(shows(w, OTHER_NAME, "\"file\":null"));
	check_listing(w, LISTING_ALL, "");
	world_destroy(w);
}

static void a_shortened_name_finds_its_file(void)
{
	struct world *w = world_with_file();
	char path[2 * PATH_ROOM] = "files";
	struct opened deep = alice;
	struct record hold;
	uint64_t id;

	for (size_t len = strlen(path); len <= PATH_ROOM; len = strlen(path)) {
		path[len] = '/';
		memset(path + len + 1, 'd', 200);
		deep.file = creates(w, path, NODE_FOLDER);
		id = locks(w, deep, HOLD_FLOCK, "exclusive");
		CHECK(engine_hold(w->engine, id, &hold) && path_is_short(hold.names));
		CHECK(node_at(w->engine, hold.names) == node_find(w->engine, deep.file));
	}
	CHECK(!node_at(w->engine, "files/d~0123456789abcdef"));
	world_destroy(w);
}

static void status_shows_the_creator_of_a_file(void)
{
	struct world *w = world_with_file();
	char owner[OWNER_MAX + 1];
	const struct change change = {.type = NODE_FOLDER,
		.at = {.folder = NODE_RUN, .name = "d"},
		.for_pid = 7,
		.for_start_ns = 8};
	struct event event = {.kind = EVENT_CHANGE,
		.record = RECORD_CREATE,
		.change = &change,
		.who = actor_of("alice", owner)};

	request_add(w, &event, "alice", "run/d");
	world_step(w, &event);
	world_checkpoint(w);
	world_survive(w);
	CHECK(shows(w, "run/d",
		"\"file\":{\"type\":\"folder\",\"size\":0,\"uid\":1001,"
		"\"created_ts\":\"2026-01-28T20:15:12.123Z\","
		"\"modified_ts\":\"2026-01-28T20:15:12.123Z\",\"opens\":0,"
		"\"pid\":1001,\"pid_start_ns\":7007,\"pid_status\":\"alive\","
		"\"for_pid\":7,\"for_start_ns\":8,\"for_status\":\"alive\"}"));
	CHECK(!shows(w, "run/x", "for_pid"));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"the name follows the file", the_name_follows_the_file},
		{"a removed file keeps its own lock", a_removed_file_keeps_its_own_lock},
		{"a freeze stops new locks by any path", a_freeze_stops_new_locks_by_any_path},
		{"a freeze stays with its path", a_freeze_stays_with_its_path},
		{"other files are never frozen or listed", other_files_are_never_frozen_or_listed},
		{"a shortened name finds its file", a_shortened_name_finds_its_file},
		{"status shows the creator of a file", status_shows_the_creator_of_a_file},
	};

	return CHECK_RUN(cases);
}
