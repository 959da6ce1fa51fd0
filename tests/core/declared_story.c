/* Tests the files in declared/: which file applies to a lock, which files the folder accepts, and how a file fixes the size
 * of a pool. */
#include <string.h>

#include "core/rules/change.h"
#include "core/view/declared.h"
#include "core/view/obstacle.h"
#include "harness/declared_deed.h"
#include "harness/deed.h"
#include "harness/lock_deed.h"

#define X64 "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"

static void the_exact_name_wins_and_then_the_longest_prefix(void)
{
	static const char *const files[] = {
		"prod-*", "prod-db*@slots=2", "prod-db1@slots=3", "p", ".test", X64 X64};
	static const char *const governors[][2] = {{"prod-db1", "prod-db1@slots=3"},
		{"prod-db10", "prod-db*@slots=2"}, {"prod-db", "prod-db*@slots=2"},
		{"prod-d", "prod-*"}, {"prod-", "prod-*"}, {"prod", ""}, {"p", "p"}, {"test", ""},
		{"prod-db1*", "prod-db*@slots=2"}, {"prod-*", "prod-*"}, {"p*", ""},
		{X64 X64, X64 X64}, {X64, ""}};
	struct world *w = world_create();

	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++)
		CHECK_EQUAL(declares(w, files[i], 0644), OK);
	for (size_t i = 0; i < sizeof(governors) / sizeof(governors[0]); i++)
		CHECK_STRING(governor_of(w, governors[i][0]), governors[i][1]);
	declares(w, "*", 0644);
	CHECK_STRING(governor_of(w, "prod"), "*");
	CHECK_STRING(governor_of(w, "prod-web"), "prod-*");
	CHECK_STRING(governor_of(w, "@all"), "");
	world_destroy(w);
}

static void locks_on_files_are_not_governed(void)
{
	struct world *w = world_wary(world_create());
	const struct opened fd = {
		.who = "bob", .file = creates(w, "run/a+b", NODE_FILE), .handle = 1};

	declares(w, "*@slots=2", 0644);
	CHECK(got(w, locks(w, fd, HOLD_FLOCK, "exclusive"), OK));
	CHECK_EQUAL(redeclares(w, "*@slots=2", "*@slots=3"), OK);
	CHECK(got(w, freezes(w, "bob", "run/a+b", "1s"), OK));
	world_destroy(w);
}

static void a_wrong_or_second_name_is_refused(void)
{
	static const char *const wrong[] = {"a b", "a+b", "a*b", "**", "-a", "@slots=2", "a@",
		"a@try", "a@slots=0", "a@slots=1,slots=2", "a*@overdue=1h", "a@overdue=401d"};
	struct world *w = world_create();

	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
		CHECK_EQUAL(declares(w, wrong[i], 0644), ERR_INVALID);
	CHECK_EQUAL(declares(w, X64 X64 "*", 0644), ERR_TOO_LONG);
	CHECK_EQUAL(declares(w, "a@slots=2", 0644), OK);
	CHECK_EQUAL(declares(w, "a", 0644), ERR_EXISTS);
	CHECK_EQUAL(declares(w, "a@overdue=1h", 0644), ERR_EXISTS);
	CHECK_EQUAL(declares(w, "a*", 0644), OK);
	CHECK_EQUAL(declares(w, ".a b~", 0644), OK);
	CHECK_EQUAL(redeclares(w, ".a b~", "a b"), ERR_INVALID);
	CHECK_EQUAL(redeclares(w, ".a b~", "a@slots=3"), ERR_EXISTS);
	CHECK_EQUAL(redeclares(w, ".a b~", "a@slots=2"), OK);
	CHECK_EQUAL(redeclares(w, "a@slots=2", "a@slots=3"), OK);
	CHECK_STRING(governor_of(w, "a"), "a@slots=3");
	world_destroy(w);
}

static void the_folder_has_only_files_of_its_own(void)
{
	struct world *w = world_create();
	const uint64_t outside = creates(w, "files/f", NODE_FILE), inside = node_next(w->engine);
	const struct location a = in_declared("a"), b = in_declared("b"), c = in_declared("c");
	const struct location f = {.folder = NODE_FILES, .name = "f"};
	const struct location g = {.folder = NODE_FILES, .name = "g"};
	const struct {
		enum record_kind kind;
		enum err err;
		struct change change;
	} refused[] = {
		{RECORD_CREATE, ERR_PERMISSION, {.type = NODE_FOLDER, .at = c}},
		{RECORD_CREATE, ERR_PERMISSION, {.type = NODE_LINK, .at = c}},
		{RECORD_LINK, ERR_PERMISSION, {.node = inside, .at = c}},
		{RECORD_RENAME, ERR_PERMISSION, {.at = a, .to = b, .exchange = 1}},
		{RECORD_LINK, ERR_CROSSING, {.node = outside, .at = c}},
		{RECORD_LINK, ERR_CROSSING, {.node = inside, .at = g}},
		{RECORD_RENAME, ERR_CROSSING, {.at = f, .to = c}},
		{RECORD_RENAME, ERR_CROSSING, {.at = a, .to = g}},
	};

	declares(w, "a", 0644);
	declares(w, "b", 0644);
	for (size_t i = 0; i < sizeof(refused) / sizeof(refused[0]); i++)
		CHECK_EQUAL(
			changes_as(w, "root", refused[i].kind, refused[i].change), refused[i].err);
	CHECK_EQUAL(change_may_write(w->engine, inside, DECLARED_SIZE_MAX), OK);
	CHECK_EQUAL(change_may_write(w->engine, inside, DECLARED_SIZE_MAX + 1), ERR_TOO_BIG);
	world_destroy(w);
}

static void only_a_dot_file_may_be_longer(void)
{
	struct world *w = world_create();
	const struct change longer = {.node = node_next(w->engine), .size = DECLARED_SIZE_MAX + 1};
	struct event write = {.kind = EVENT_WRITE, .change = &longer};

	declares(w, ".a.swp", 0644);
	CHECK_EQUAL(change_may_write(w->engine, longer.node, longer.size), OK);
	write.id = request_add(w, &write, "root", "file");
	world_step(w, &write);
	CHECK_EQUAL(redeclares(w, ".a.swp", "a"), ERR_TOO_BIG);
	CHECK_EQUAL(redeclares(w, ".a.swp", ".b"), OK);
	world_destroy(w);
}

static void full_limits_keep_no_declaration_out(void)
{
	struct world *w = world_limited(LIMIT_FILES, 1, 1);

	creates(w, "files/f", NODE_FILE);
	CHECK_EQUAL(declares(w, "a", 0644), OK);
	CHECK_EQUAL(gives(w, "a", "alice", 0664), OK);
	world_destroy(w);
}

static void a_change_counts_once_it_is_synced(void)
{
	struct world *w = world_wary(world_create());

	declares(w, "a", 0644);
	CHECK(log_has(w, "\"path\":\"declared/a\""));
	CHECK(record_outlives_machine(&w->fx.records[0]));
	gives(w, "a", "alice", 0644);
	CHECK(record_outlives_machine(&w->fx.records[0]));
	creates(w, "files/declared", NODE_FILE);
	CHECK(!record_outlives_machine(&w->fx.records[0]));
	log_fails(w);
	CHECK_EQUAL(undeclares(w, "a"), ERR_LOG);
	log_works(w);
	world_restart(w, false, true);
	world_restart(w, false, true); /* from a checkpoint */
	CHECK(got(w, opens(w, "bob", "a"), ERR_DECLARED));
	CHECK(got(w, opens(w, "alice", "a"), OK));
	world_destroy(w);
}

static void another_size_is_refused(void)
{
	struct world *w = world_create();

	declares(w, "gpu@slots=4", 0666);
	opens(w, "alice", "gpu"); /* this is how lokt asks first */
	opens(w, "bob", "gpu@slots=8");
	opens(w, "carol", "gpu@shared");
	opens(w, "dave", "gpu+a");
	takes(w, "erin", "gpu@slots=2", "1m");
	opens(w, "alice", "gpu@slots=4");
	expect(w,
		"[     0] alice > acquire gpu\n"
		"[     0] alice < ERR_INVALID\n"
		"[     0] bob > acquire gpu@slots=8\n"
		"[     0] gpu: denied to bob, slots\n"
		"[     0] bob < ERR_INVALID\n"
		"[     0] carol > acquire gpu@shared\n"
		"[     0] gpu: denied to carol, slots\n"
		"[     0] carol < ERR_INVALID\n"
		"[     0] dave > acquire gpu+a\n"
		"[     0] a+gpu: denied to dave, slots\n"
		"[     0] dave < ERR_INVALID\n"
		"[     0] erin > take gpu@slots=2 1m\n"
		"[     0] gpu: denied to erin, slots\n"
		"[     0] erin < ERR_INVALID\n"
		"[     0] alice > acquire gpu@slots=4\n"
		"[     0] gpu: granted to alice, token 1\n");
	world_destroy(w);
}

static void older_rules_log_no_other_size(void)
{
	struct world *w = world_create();

	w->settings.rules = 4;
	world_configure(w);
	opens(w, "alice", "gpu@slots=4");
	CHECK(got(w, opens(w, "bob", "gpu@slots=8"), ERR_INVALID));
	CHECK(!log_has(w, "\"deny\""));
	world_destroy(w);
}

static void older_rules_know_no_months(void)
{
	struct world *w = world_create();

	CHECK_EQUAL(declares(w, "new@overdue=1mo", 0666), OK);
	world_destroy(w);
	w = world_create();
	w->settings.rules = 5;
	world_configure(w);
	CHECK_EQUAL(declares(w, "job@overdue=1mo", 0666), ERR_INVALID);
	CHECK_EQUAL(declares(w, "job@overdue=32d,slots=2", 0666), OK);
	CHECK_EQUAL(
		redeclares(w, "job@overdue=32d,slots=2", "job@slots=2,overdue=1y"), ERR_INVALID);
	world_destroy(w);
}

static void a_name_in_use_keeps_its_size(void)
{
	struct world *w = world_create();

	opens(w, "alice", "gpu1@slots=2");
	CHECK_EQUAL(declares(w, "gpu1@slots=4", 0666), ERR_HELD);
	CHECK_EQUAL(declares(w, "gpu*@slots=4", 0666), ERR_HELD);
	CHECK_EQUAL(declares(w, "gpu1@slots=2", 0666), OK);
	CHECK_EQUAL(declares(w, "gpu*@slots=4", 0666), OK);
	CHECK_EQUAL(redeclares(w, "gpu1@slots=2", "gpu1@slots=3"), ERR_HELD);
	CHECK_EQUAL(redeclares(w, "gpu1@slots=2", ".old"), ERR_HELD);
	CHECK_EQUAL(undeclares(w, "gpu1@slots=2"), ERR_HELD); /* the prefix would govern it */
	CHECK_EQUAL(redeclares(w, "gpu1@slots=2", "gpu1*"), OK);
	CHECK_EQUAL(undeclares(w, "gpu1*"), ERR_HELD);
	freezes(w, "root", "gpu1", "1h");
	interrupted_id(w, opens(w, "bob", "gpu1@slots=2,frozen=wait"));
	closes(w, "alice", "gpu1");
	CHECK_EQUAL(undeclares(w, "gpu1*"), ERR_HELD);
	advance(w, GRACE_MS);
	CHECK_EQUAL(undeclares(w, "gpu1*"), OK);
	world_destroy(w);
}

/* An import keeps the size of a lease, since its job may be running. */
static void a_lease_of_another_size_blocks_no_other_change(void)
{
	static const char line[] = "{\"event\":\"import\",\"name\":\"gpu\",\"token\":1,\"uid\":7,"
				   "\"owner\":\"ci\",\"ttl_ms\":60000,"
				   "\"expires_at\":\"2026-01-28T20:16:00.000Z\"}";
	struct world *w = world_create();
	char owner[OWNER_MAX + 1];
	struct event import = {.kind = EVENT_IMPORT,
		.who = actor_of("root", owner),
		.line = line,
		.line_len = strlen(line)};

	closes_id(w, opens(w, "alice", "a"));
	declares(w, "gpu@slots=4", 0666);
	import.id = request_add(w, &import, "root", "");
	world_step(w, &import);
	CHECK(engine_lease(w->engine, "gpu"));
	CHECK_EQUAL(declares(w, "other", 0644), OK);
	CHECK_EQUAL(redeclares(w, "gpu@slots=4", "gpu@slots=3"), ERR_HELD);
	world_destroy(w);
}

#define GPU                                                                                        \
	"{\"name\":\"gpu*\",\"file\":\"gpu*@slots=4\",\"uid\":1001,\"gid\":2000,"                  \
	"\"mode\":\"0664\",\"slots\":4,\"team\":2000}"
#define JOB                                                                                        \
	"{\"name\":\"job\",\"file\":\"job@overdue=1s\",\"uid\":0,\"gid\":2000,"                    \
	"\"mode\":\"0600\",\"overdue_ms\":1000,\"team\":null}"

static void the_views_show_them(void)
{
	struct world *w = world_create();
	const struct view view = world_view(w, w->engine);
	struct text text = {0};

	opens(w, "alice", "gpu1@slots=4");
	CHECK(!status_has(w, "declared"));
	declares(w, "job@overdue=1s", 0600);
	declares(w, ".tmp", 0644);
	declares(w, "gpu*@slots=4", 0644);
	gives(w, "gpu*@slots=4", "alice", 0664);
	CHECK(status_has(w, ",\"declared\":" GPU));
	view_declarations(&view, &text);
	text_add(&text, "", 1);
	CHECK_STRING(text.data, "[" GPU "," JOB "]");
	text_finish(&text);
	world_destroy(w);
}

static bool reads_a_slot(struct world *w, const char *spec)
{
	const uint64_t id = opens(w, "alice", spec);
	const struct view view = world_view(w, w->engine);
	struct text text = {0};

	CHECK(view_hold(&view, id, &text));
	const bool has = memmem(text.data, text.len, "\"slot\":0,", strlen("\"slot\":0,"));

	text_finish(&text);
	return has;
}

static void a_declared_pool_of_one_has_a_slot(void)
{
	struct world *w = world_create();

	declares(w, "gpu*@slots=1", 0666);
	declares(w, "job", 0666);
	CHECK(reads_a_slot(w, "gpu1"));
	CHECK(!reads_a_slot(w, "gpu2@shared") && !reads_a_slot(w, "job"));
	world_destroy(w);
}

static void a_refusal_names_the_declaration(void)
{
	struct world *w = world_create();
	struct obstacle found;
	struct spec spec;

	declares(w, "gpu*@slots=4", 0644);
	CHECK(!obstacle_declared(w->engine, "a", &found));
	CHECK(!obstacle_slots(w->engine, spec_of("a+gpu1@slots=4", &spec), &found));
	CHECK(obstacle_slots(w->engine, spec_of("a+gpu1@slots=2", &spec), &found));
	CHECK_EQUAL(found.kind, OBSTACLE_DECLARED);
	CHECK_STRING(found.name, "gpu*");
	CHECK_EQUAL(found.count, 4);
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"the exact name wins, and then the longest prefix",
			the_exact_name_wins_and_then_the_longest_prefix},
		{"locks on files are not governed", locks_on_files_are_not_governed},
		{"a wrong or second name is refused", a_wrong_or_second_name_is_refused},
		{"the folder has only files of its own", the_folder_has_only_files_of_its_own},
		{"only a dot file may be longer", only_a_dot_file_may_be_longer},
		{"full limits keep no declaration out", full_limits_keep_no_declaration_out},
		{"a change counts once it is synced", a_change_counts_once_it_is_synced},
		{"another size is refused", another_size_is_refused},
		{"older rules log no other size", older_rules_log_no_other_size},
		{"older rules know no months", older_rules_know_no_months},
		{"a name in use keeps its size", a_name_in_use_keeps_its_size},
		{"a lease of another size blocks no other change",
			a_lease_of_another_size_blocks_no_other_change},
		{"the views show them", the_views_show_them},
		{"a declared pool of one has a slot", a_declared_pool_of_one_has_a_slot},
		{"a refusal names the declaration", a_refusal_names_the_declaration},
	};

	return CHECK_RUN(cases);
}
