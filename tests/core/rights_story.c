/* Tests the access rights to a lock that its file in declared/ gives to users. */
#include "harness/declared_deed.h"
#include "harness/deed.h"

static bool is_allowed(const struct world *w, uint64_t id, enum err refusal)
{
	CHECK(got(w, id, OK) || got(w, id, refusal));
	return got(w, id, OK);
}

static bool may_take(struct world *w, const char *who)
{
	return is_allowed(w, opens(w, who, "job"), ERR_DECLARED);
}

static bool may_lease(struct world *w, const char *who)
{
	return is_allowed(w, takes(w, who, "job", "1m"), ERR_DECLARED);
}

/* Holding the name gives no right. */
static bool may_freeze(struct world *w, const char *who)
{
	opens(w, who, "job");
	return is_allowed(w, freezes(w, who, "job", "1m"), ERR_PERMISSION) &&
		got(w, freezes(w, who, "job", "2m"), OK) && got(w, unfreezes(w, who, "job"), OK);
}

static bool may_change_a_freeze(struct world *w, const char *who)
{
	freezes(w, "root", "job", "1m");
	return is_allowed(w, freezes(w, who, "job", "1s"), ERR_PERMISSION);
}

static bool may_lift_a_freeze(struct world *w, const char *who)
{
	opens(w, who, "job");
	freezes(w, "root", "job", "1m");
	return is_allowed(w, unfreezes(w, who, "job"), ERR_PERMISSION);
}

static bool may_break_a_hold(struct world *w, const char *who)
{
	opens(w, "root", "job");
	return is_allowed(w, breaks(w, who, "job", 1), ERR_PERMISSION);
}

static bool may_break_a_lease(struct world *w, const char *who)
{
	takes(w, "root", "job", "1m");
	return is_allowed(w, removes(w, who, "job"), ERR_PERMISSION);
}

static bool may_clear_a_cooldown(struct world *w, const char *who)
{
	opens(w, "root", "job@every=1h");
	return is_allowed(w, clears(w, who, "job", 1), ERR_PERMISSION);
}

static bool may_forget_a_job(struct world *w, const char *who)
{
	opens(w, "root", "job@overdue=1h");
	return is_allowed(w, forgets(w, who, "job"), ERR_PERMISSION);
}

static bool may_create(struct world *w, const char *who)
{
	return changes_as(w, who, RECORD_CREATE, (struct change){.at = in_declared(".x")}) == OK;
}

static bool may_rename(struct world *w, const char *who)
{
	const struct change change = {.at = in_declared("jo*"), .to = in_declared("j*")};

	return changes_as(w, who, RECORD_RENAME, change) == OK;
}

static bool may_remove(struct world *w, const char *who)
{
	return changes_as(w, who, RECORD_REMOVE, (struct change){.at = in_declared("jo*")}) == OK;
}

/* Returns a letter for each right that a user has under alice's declaration with this mode. The next call overwrites them. */
static const char *rights_of(const char *who, uint32_t mode)
{
	static const struct {
		char letter;
		bool (*may)(struct world *w, const char *who);
	} rights[] = {{'t', may_take}, {'l', may_lease}, {'f', may_freeze},
		{'F', may_change_a_freeze}, {'U', may_lift_a_freeze}, {'H', may_break_a_hold},
		{'L', may_break_a_lease}, {'C', may_clear_a_cooldown}, {'J', may_forget_a_job},
		{'+', may_create}, {'>', may_rename}, {'-', may_remove}};
	static char letters[sizeof(rights) / sizeof(rights[0]) + 1];
	size_t count = 0;

	for (size_t i = 0; i < sizeof(rights) / sizeof(rights[0]); i++) {
		struct world *w = world_wary(world_create());

		declares(w, "jo*", 0644);
		gives(w, "jo*", "alice", mode);
		if (rights[i].may(w, who))
			letters[count++] = rights[i].letter;
		world_destroy(w);
	}
	letters[count] = '\0';
	return letters;
}

static void each_user_has_the_rights_of_the_manual(void)
{
	CHECK_STRING(rights_of("ops", 0444), "tlfFUHLCJ+>-");
	CHECK_STRING(rights_of("alice", 0444), "tlfFUHLCJ");
	CHECK_STRING(rights_of("maria", 0664), "tlf");
	CHECK_STRING(rights_of("maria", 0666), "tlf");
	CHECK_STRING(rights_of("maria", 0644), "");
	CHECK_STRING(rights_of("maria", 0646), ""); /* as with any file, the group's bits decide */
	CHECK_STRING(rights_of("bob", 0666), "tl");
	CHECK_STRING(rights_of("bob", 0646), "tl");
	CHECK_STRING(rights_of("bob", 0664), "");
}

static void a_stranger_is_logged_and_leaves_no_trace(void)
{
	struct world *w = world_wary(world_create());

	declares(w, "b@slots=2", 0664);
	opens(w, "bob", "a+b@overdue=1h");
	opens(w, "bob", "a+b");
	advance(w, 1000);
	opens(w, "maria", "a+b@slots=2");
	expect(w,
		"[     0] bob > acquire a+b@overdue=1h\n"
		"[     0] a+b: denied to bob, declared\n"
		"[     0] bob < ERR_DECLARED\n"
		"[     0] bob > acquire a+b\n"
		"[     0] bob < ERR_DECLARED\n"
		"[  1000] a+b: denied to bob, declared, 1 times\n"
		"[  1000] maria > acquire a+b@slots=2\n"
		"[  1000] a+b: granted to maria, token 1\n");
	world_destroy(w);
}

static void an_owner_governs_only_its_own_names(void)
{
	struct world *w = world_create();

	declares(w, "*", 0666);
	gives(w, "*", "alice", 0666);
	declares(w, "b", 0666);
	opens(w, "bob", "a+b+c");
	CHECK(got(w, freezes(w, "alice", "@all", "1m"), ERR_PERMISSION));
	CHECK(got(w, breaks(w, "alice", "b", 1), ERR_PERMISSION));
	CHECK(got(w, breaks(w, "alice", "a+b+c", 1), ERR_PERMISSION));
	CHECK(got(w, breaks(w, "alice", "a+c", 1), OK));
	world_destroy(w);
}

static void a_declaration_ends_nothing(void)
{
	struct world *w = world_wary(world_create());

	opens(w, "bob", "hold@ttl=1m");
	freezes(w, "bob", "hold", "1m");
	takes(w, "bob", "lease", "1m");
	declares(w, "*", 0644);
	CHECK(got(w, renews(w, "bob", "hold", "2m"), OK));
	CHECK(got(w, touches(w, "bob", "lease", "2m"), OK));
	CHECK(got(w, takes(w, "bob", "lease@reenter", "2m"), OK));
	CHECK(got(w, takes(w, "bob", "lease@reenter,owner=ci", "2m"), ERR_DECLARED));
	CHECK(got(w, freezes(w, "bob", "hold", "1h"), ERR_PERMISSION));
	CHECK(got(w, unfreezes(w, "bob", "hold"), OK));
	CHECK(got(w, removes(w, "bob", "lease"), OK));
	CHECK(got(w, takes(w, "bob", "lease@reenter", "2m"), ERR_DECLARED));
	world_destroy(w);
}

/* The host has looked up the group that the file had before. */
static void a_note_about_another_group_decides_nothing(void)
{
	struct world *w = world_wary(world_create());

	changes_as(w, "root", RECORD_CREATE,
		(struct change){.mode = 0664, .gid = TEAM + 1, .at = in_declared("a")});
	CHECK(got(w, opens(w, "bob", "a"), OK)); /* its host checks this grant again */
	CHECK(got(w, freezes(w, "maria", "a", "1m"), ERR_PERMISSION));
	world_destroy(w);
}

/* Its host may not know of the new owner yet. */
static void a_former_owner_changes_no_rights(void)
{
	struct world *w = world_create();
	struct change change = {
		.node = node_next(w->engine), .owner = 1002, .gid = TEAM, .mode = 0644};

	declares(w, "a", 0644);
	gives(w, "a", "bob", 0644);
	CHECK_EQUAL(changes_as(w, "alice", RECORD_CHANGE, change), OK); /* only the times */
	change.mode = 0666;
	CHECK_EQUAL(changes_as(w, "alice", RECORD_CHANGE, change), ERR_PERMISSION);
	CHECK_EQUAL(changes_as(w, "bob", RECORD_CHANGE, change), OK);
	change.gid++;
	CHECK_EQUAL(changes_as(w, "alice", RECORD_CHANGE, change), ERR_PERMISSION);
	world_destroy(w);
}

static void host_refuses(struct world *w, uint64_t id)
{
	world_step(w, &(struct event){.kind = EVENT_WITHDRAW, .id = id, .reason = REASON_DECLARED});
}

static void a_waiter_that_lost_the_right_starts_no_run(void)
{
	struct world *w = world_wary(world_create());

	opens(w, "root", "a");
	const uint64_t waiter = opens(w, "bob", "a@every=1h");

	opens(w, "maria", "a@every=1h");
	declares(w, "a", 0664);
	expect_from_here(w);
	closes(w, "root", "a");
	host_refuses(w, waiter);
	expect(w,
		"[     0] root > close a\n"
		"[     0] a: released by root after 0\n"
		"[     0] a: granted to bob, token 2\n"
		"[     0] a: denied to bob, declared\n"
		"[     0] a: cooled down\n"
		"[     0] a: released by bob after 0\n"
		"[     0] a: granted to maria, token 3\n");
	CHECK(log_has(w, "\"returned\":1"));
	world_destroy(w);
}

static void a_host_refuses_a_waiter_that_blocks_a_free_lock(void)
{
	struct world *w = world_wary(world_create());
	uint64_t id = 0;

	opens(w, "root", "a");
	const uint64_t stranger = opens(w, "bob", "a+b");

	declares(w, "b", 0664);
	CHECK_EQUAL(engine_redeclared(w->engine), 1);
	const uint64_t member = opens(w, "maria", "b");

	CHECK(engine_waiter_after(w->engine, &id) && id == stranger && pending(w, member));
	expect_from_here(w);
	world_step(
		w, &(struct event){.kind = EVENT_INTERRUPT, .id = id, .reason = REASON_DECLARED});
	expect(w,
		"[     0] a+b: denied to bob, declared\n"
		"[     0] b: granted to maria, token 2\n"
		"[     0] bob < ERR_DECLARED\n");
	CHECK(!engine_waiter_after(w->engine, &id));
	world_destroy(w);
}

/* The second request has been answered, and its job relies on the lease. */
static void a_reentered_lease_is_not_taken_back(void)
{
	struct world *w = world_create();

	declares(w, "*", 0644);
	host_refuses(w, takes(w, "bob", "a", "1m"));
	CHECK(!engine_lease(w->engine, "a"));
	const uint64_t first = takes(w, "bob", "b", "1m");

	takes(w, "bob", "b@reenter", "1m");
	host_refuses(w, first);
	CHECK(engine_lease(w->engine, "b"));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"each user has the rights of the manual", each_user_has_the_rights_of_the_manual},
		{"a stranger is logged and leaves no trace",
			a_stranger_is_logged_and_leaves_no_trace},
		{"an owner governs only its own names", an_owner_governs_only_its_own_names},
		{"a declaration ends nothing", a_declaration_ends_nothing},
		{"a note about another group decides nothing",
			a_note_about_another_group_decides_nothing},
		{"a former owner changes no rights", a_former_owner_changes_no_rights},
		{"a waiter that lost the right starts no run",
			a_waiter_that_lost_the_right_starts_no_run},
		{"a host refuses a waiter that blocks a free lock",
			a_host_refuses_a_waiter_that_blocks_a_free_lock},
		{"a re-entered lease is not taken back", a_reentered_lease_is_not_taken_back},
	};

	return CHECK_RUN(cases);
}
