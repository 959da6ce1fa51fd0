/* Tests freezes that have a freeze label or cover a name prefix, and who may set, change, lift and bypass them. */
#include <string.h>

#include "core/base/timer.h"
#include "core/state/freeze.h"
#include "core/state/state.h"
#include "core/view/obstacle.h"
#include "harness/declared_deed.h"

static bool is_frozen(struct world *w, const char *name)
{
	const uint64_t id = opens(w, "root", name);

	if (got(w, id, ERR_FROZEN))
		return true;
	CHECK(got(w, id, OK));
	closes_id(w, id);
	return false;
}

/* Returns a world in which alice owns `prod-*`, and everybody may take its names. */
static struct world *production(void)
{
	struct world *w = world_wary(world_create());

	declares(w, "prod-*", 0666);
	gives(w, "prod-*", "alice", 0666);
	return w;
}

static void freezes_do_not_end_each_other(void)
{
	struct world *w = world_create();

	freezes(w, "root", "deploy@label=holidays", "10s");
	freezes(w, "ops", "deploy@label=upgrade", "1s");
	freezes(w, "ops", "deploy", "1h");
	const uint64_t waiter = opens(w, "bob", "deploy@frozen=wait");

	CHECK_EQUAL(engine_totals(w->engine).freezes, 3);
	CHECK(got(w, unfreezes(w, "ops", "deploy"), OK));
	CHECK(got(w, unfreezes(w, "ops", "deploy"), ERR_ABSENT));
	CHECK(got(w, unfreezes(w, "ops", "deploy@label=other"), ERR_ABSENT));
	advance(w, 9999);
	CHECK(pending(w, waiter));
	advance(w, 1);
	CHECK(got(w, waiter, OK));
	CHECK(log_has(w, "\"event\":\"thaw\",\"name\":\"deploy\",\"label\":\"upgrade\""));
	world_destroy(w);
}

static void a_holder_ends_only_its_own_label(void)
{
	struct world *w = world_create();

	opens(w, "alice", "a");
	freezes(w, "root", "a@label=upgrade", "1h");
	freezes(w, "root", "a", "1h");
	CHECK(got(w, freezes(w, "alice", "a@label=upgrade", "1s"), ERR_PERMISSION));
	CHECK(got(w, unfreezes(w, "alice", "a@label=upgrade"), ERR_PERMISSION));
	CHECK(got(w, unfreezes(w, "alice", "a"), OK));
	CHECK(got(w, freezes(w, "alice", "a*", "1s"), ERR_PERMISSION));
	CHECK(got(w, freezes(w, "bob", "a@label=mine", "1s"), ERR_PERMISSION));
	CHECK(got(w, freezes(w, "alice", "a@label=mine", "1s"), OK));
	closes(w, "alice", "a");
	CHECK(got(w, unfreezes(w, "alice", "a@label=mine"), OK));
	CHECK(is_frozen(w, "a"));
	world_destroy(w);
}

static void a_prefix_freezes_the_names_that_begin_so(void)
{
	struct world *w = world_create();

	opens(w, "alice", "prod-web");
	const uint64_t waiter = opens(w, "bob", "prod-web");

	freezes(w, "root", "prod-*", "1s");
	CHECK(got(w, waiter, ERR_FROZEN));
	CHECK(is_frozen(w, "prod-") && is_frozen(w, "prod-db") && is_frozen(w, "a+prod-db"));
	CHECK(!is_frozen(w, "prod") && !is_frozen(w, "my-prod-db"));
	freezes(w, "root", "*", "2s");
	advance(w, 1999);
	CHECK(is_frozen(w, "prod"));
	advance(w, 1);
	CHECK(!is_frozen(w, "prod-db"));
	world_destroy(w);
}

static void a_member_spares_other_declarations(void)
{
	struct world *w = production();

	freezes(w, "maria", "prod-*", "1h");
	const uint64_t waiter = opens(w, "bob", "prod-db@frozen=wait");

	CHECK(pending(w, waiter) && status_has(w, "\"spares\":true"));
	declares(w, "prod-d*", 0666);
	CHECK(got(w, waiter, OK));
	const uint64_t next = opens(w, "carol", "prod-db");

	world_checkpoint(w);
	CHECK(pending(w, next));
	redeclares(w, "prod-d*", "prod-mail");
	CHECK(got(w, next, ERR_FROZEN));
	world_restart(w, false, true);
	CHECK(is_frozen(w, "prod-web") && !is_frozen(w, "prod-mail"));
	freezes(w, "ops", "prod-*", "1h");
	CHECK(is_frozen(w, "prod-mail"));
	world_destroy(w);
}

/* One thing that a user may try, after `setter` has set the freeze. Beside `prod-*`, `inner` may be declared. */
static const struct trial {
	char letter;
	enum { SET, LIFT, PASS } deed;
	const char *key, *setter, *inner;
} trials[] = {
	{'s', SET, "prod-web@label=x", NULL, NULL},
	{'p', SET, "prod-*", NULL, "prod-db"},
	{'n', SET, "prod-w*@label=x", NULL, NULL},
	{'w', SET, "prod*", NULL, NULL},
	{'c', SET, "prod-web@label=x", "m1", NULL},
	{'l', LIFT, "prod-*@label=x", "m1", "prod-db"},
	{'r', LIFT, "prod-*@label=x", "root", NULL},
	{'R', LIFT, "prod-*@label=x", "root", "prod-db"},
	{'C', SET, "prod-*@label=x", "root", "prod-db"},
	{'i', PASS, "prod-web@label=x", "m1", NULL},
	{'j', PASS, "prod-*@label=x", "root", NULL},
	{'W', PASS, "prod*@label=x", "root", NULL},
	{'A', PASS, "@all@label=x", "root", NULL},
};

static bool may(const char *who, uint32_t mode, const struct trial *trial)
{
	struct world *w = production();

	CHECK(!trial->inner || declares(w, trial->inner, 0666) == OK);
	CHECK(!trial->setter || got(w, freezes(w, trial->setter, trial->key, "1h"), OK));
	gives(w, "prod-*", "alice", mode);
	const uint64_t id = trial->deed == SET ? freezes(w, who, trial->key, "1s")
		: trial->deed == LIFT          ? unfreezes(w, who, trial->key)
					       : opens(w, who, "prod-web@ignore=x");
	const bool allowed = got(w, id, OK);

	CHECK(allowed || got(w, id, trial->deed == PASS ? ERR_FROZEN : ERR_PERMISSION));
	world_destroy(w);
	return allowed;
}

/* Returns the letters of what a user may do while `prod-*` has this mode. The next call overwrites them. */
static const char *rights_of(const char *who, uint32_t mode)
{
	static char letters[sizeof(trials) / sizeof(trials[0]) + 1];
	size_t count = 0;

	for (size_t i = 0; i < sizeof(letters) - 1; i++)
		if (may(who, mode, &trials[i]))
			letters[count++] = trials[i].letter;
	letters[count] = '\0';
	return letters;
}

static void each_user_has_the_rights_of_the_manual(void)
{
	CHECK_STRING(rights_of("ops", 0444), "spnwclrRCijWA");
	CHECK_STRING(rights_of("alice", 0444), "spnclrij");
	CHECK_STRING(rights_of("maria", 0664), "spnij");
	CHECK_STRING(rights_of("m1", 0664), "spnclij");
	CHECK_STRING(rights_of("bob", 0666), "");
}

static void they_survive_a_reboot(void)
{
	struct world *w = world_create();

	freezes(w, "root", "a@label=x", "1s");
	freezes(w, "root", "a@label=y", "2s");
	freezes(w, "root", "b*@label=x", "3s");
	world_checkpoint(w);
	freezes(w, "root", "b*", "4s");
	freezes(w, "root", "b*@label=y", "1h");
	unfreezes(w, "root", "b*@label=y");
	w->now.boot_ns = 5000000;
	w->now.wall_ms += 500;
	world_restart(w, false, true);
	advance(w, 499);
	for (uint64_t left = 4; left > 0; left--) {
		CHECK_EQUAL(engine_totals(w->engine).freezes, left);
		advance(w, 1);
		CHECK_EQUAL(engine_totals(w->engine).freezes, left - 1);
		advance(w, 999);
	}
	world_destroy(w);
}

/* The log fails for a batch in which one label begins and another one is lifted. */
static void an_undo_takes_back_its_own_label(void)
{
	struct world *w = world_create();

	freezes(w, "root", "a@label=old", "1h");
	log_fails(w);
	world_begin(w);
	freezes(w, "root", "a@label=new", "1h");
	unfreezes(w, "root", "a@label=old");
	world_commit(w);
	CHECK(!status_has(w, "label"));
	log_works(w);
	world_restart(w, true, true);
	CHECK(!is_frozen(w, "a"));
	world_destroy(w);
}

static void an_undo_spares_again(void)
{
	struct world *w = production();

	declares(w, "prod-db", 0666);
	freezes(w, "maria", "prod-*", "1h");
	log_fails(w);
	world_begin(w);
	freezes(w, "root", "prod-*", "1h");
	const uint64_t waiter = opens(w, "bob", "prod-db@frozen=wait");

	world_commit(w);
	CHECK(got(w, waiter, ERR_LOG)); /* its turn has come, but no grant can be logged */
	log_works(w);
	CHECK(is_frozen(w, "prod-web") && !is_frozen(w, "prod-db"));
	world_destroy(w);
}

static void invalid_keys_are_refused(void)
{
	static const char *const lines[] = {"\"name\":\"a\",\"label\":\"x y\"",
		"\"name\":\"a@label=x\"", "\"name\":\"run/a\",\"label\":\"x\"", "\"name\":\"*a\""};
	struct world *w = world_create();

	CHECK(got(w, freezes(w, "root", "a@label=", "1s"), ERR_INVALID));
	CHECK(got(w, unfreezes(w, "root", "a@label="), ERR_ABSENT));
	for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
		struct text line = {0};

		text_printf(
			&line, "{\"event\":\"freeze\",%s,\"ttl_ms\":9,\"until_ns\":9}", lines[i]);
		CHECK_EQUAL(journal_line(w->engine, line.data, line.len, false), ERR_CORRUPT);
		text_finish(&line);
	}
	CHECK_EQUAL(world_deadline_ms(w), NEVER);
	world_destroy(w);
}

/* Returns a world in which three freezes apply to `ab`. */
static struct world *layered(void)
{
	struct world *w = world_create();

	freezes(w, "root", "ab@label=x", "1s");
	freezes(w, "root", "a*@label=y", "3s holidays");
	freezes(w, "root", "@all@label=x", "2s");
	freezes(w, "root", "run/a*@label=x", "1s"); /* only a path */
	return w;
}

static bool name_has(const struct world *w, const char *name, const char *part)
{
	const struct view view = world_view(w, w->engine);
	struct text text = {0};

	view_name(&view, name, false, &text);
	const bool has = memmem(text.data, text.len, part, strlen(part));

	text_finish(&text);
	return has;
}

static void the_status_shows_all_that_apply(void)
{
	struct world *w = layered();

	CHECK(name_has(w, "ab", "\"freeze\":{\"name\":\"a*\",\"label\":\"y\""));
	CHECK(name_has(w, "ab", "\"all_freezes\":[{\"name\":\"a*\""));
	CHECK(name_has(w, "ab", "},{\"name\":\"ab\"") && name_has(w, "ab", "},{\"name\":\"@all\""));
	CHECK(name_has(w, "ac", "\"state\":\"frozen\"") && !name_has(w, "ac", "\"ab\""));
	CHECK(name_has(w, "b", "\"@all\"") && !name_has(w, "b", "\"a*\""));
	freezes(w, "root", "@all", "1s");
	CHECK(name_has(w, "ab", "\"freeze\":{\"name\":\"@all\",\"owner\""));
	world_destroy(w);
}

static void listings_have_each_key(void)
{
	static const char keys[] = "@all@label=x\0a*@label=y\0ab@label=x\0run%2Fa*@label=x";
	struct world *w = layered();
	const struct view view = world_view(w, w->engine);
	struct text listed = {0}, released = {0}, one = {0};

	view_names(w->engine, LISTING_FROZEN, &listed);
	CHECK(listed.len == sizeof(keys) && memcmp(listed.data, keys, sizeof(keys)) == 0);
	view_freezes(&view, false, &released);
	CHECK(memmem(released.data, released.len, "run/a", 5));
	CHECK(!memmem(released.data, released.len, "\"label\"", 7));
	CHECK(view_freeze(&view, "a*@label=y", &one) && !view_freeze(&view, "a*", &one));
	text_finish(&listed);
	text_finish(&released);
	text_finish(&one);
	world_destroy(w);
}

static void a_refusal_names_the_one_that_ends_last(void)
{
	struct world *w = layered();
	struct obstacle found;

	CHECK(obstacle_freeze(w->engine, "0+ab", "", &found));
	CHECK_STRING(found.name, "a*");
	CHECK_STRING(found.label, "y");
	CHECK_STRING(found.reason, "holidays");
	CHECK(obstacle_freeze(w->engine, "ab", "y", &found));
	CHECK_STRING(found.name, FREEZE_ALL);
	CHECK(!obstacle_freeze(w->engine, "b", "x", &found));
	world_destroy(w);
}

/* freeze_next() skips ahead, and must find what a look at each freeze finds, in the same order. */
static void search_check(const struct engine *engine)
{
	static const char *const names[] = {"0", "00", "1x", "9", "a", "a-", "ab", "abc", "abd",
		"ac", "b", "ba", "z", "a*", "ab*", "run/a", FREEZE_ALL};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		const struct freeze *found = freeze_next(engine, names[i], NULL);

		for (const struct freeze *each = engine->wide; each; each = each->next) {
			if (!freeze_covers(engine, each, names[i]))
				continue;
			CHECK(found == each);
			found = freeze_next(engine, names[i], each);
		}
		CHECK(!found);
	}
}

static void a_search_misses_no_prefix(void)
{
	static const char *const keys[] = {"0*", "abc*", "b*", "1*", "aa*", "ab*@label=x", "a-*",
		"@all@label=x", "ab*", "run*", "00*", "a*", "@all", "ba*"};
	const size_t count = sizeof(keys) / sizeof(keys[0]);
	struct world *w = world_create();

	for (size_t i = 0; i < count; i++) {
		CHECK(got(w, freezes(w, "root", keys[i], "1h"), OK));
		search_check(w->engine);
	}
	for (size_t i = 0; i < count; i++) {
		CHECK(got(w, unfreezes(w, "root", keys[i]), OK));
		search_check(w->engine);
	}
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"freezes do not end each other", freezes_do_not_end_each_other},
		{"a holder ends only its own label", a_holder_ends_only_its_own_label},
		{"a prefix freezes the names that begin so",
			a_prefix_freezes_the_names_that_begin_so},
		{"a member spares other declarations", a_member_spares_other_declarations},
		{"each user has the rights of the manual", each_user_has_the_rights_of_the_manual},
		{"they survive a reboot", they_survive_a_reboot},
		{"an undo takes back its own label", an_undo_takes_back_its_own_label},
		{"invalid keys are refused", invalid_keys_are_refused},
		{"the status shows all that apply", the_status_shows_all_that_apply},
		{"listings have each key", listings_have_each_key},
		{"a refusal names the one that ends last", a_refusal_names_the_one_that_ends_last},
		{"an undo spares again", an_undo_spares_again},
		{"a search misses no prefix", a_search_misses_no_prefix},
	};

	return CHECK_RUN(cases);
}
