/* Tests teams. The team of a lock is the Unix group of its file in declared/. The tests cover which locks a team's freeze
 * affects, and what the status shows to team members. */
#include <string.h>

#include "core/view/reader.h"
#include "harness/declared_deed.h"
#include "harness/deed.h"

static struct world *under_rules(uint32_t rules)
{
	struct world *w = world_create();

	w->settings.rules = rules;
	world_configure(w);
	return w;
}

static void declares_for(struct world *w, const char *file, uint32_t gid, uint32_t mode)
{
	const struct change change = {.mode = mode, .gid = gid, .at = in_declared(file)};

	CHECK_EQUAL(changes_as(w, "root", RECORD_CREATE, change), OK);
}

/* Returns true if a freeze of `prod-*` stops `prod-web`. Alice owns the prefix, and the name has a declaration of its own. */
static bool covers(
	uint32_t rules, uint32_t prefix_mode, const char *owner, uint32_t gid, uint32_t mode)
{
	struct world *w = under_rules(rules);

	declares(w, "prod-*", 0644);
	gives(w, "prod-*", "alice", prefix_mode);
	declares_for(w, "prod-web", gid, 0644);
	gives(w, "prod-web", owner, mode);
	CHECK(got(w, freezes(w, "alice", "prod-*", "1h"), OK));
	world_restart(w, true, true);
	const bool frozen = got(w, opens(w, "root", "prod-web"), ERR_FROZEN);

	world_destroy(w);
	return frozen;
}

static void a_prefix_covers_the_names_of_its_team(void)
{
	CHECK(covers(6, 0664, "alice", TEAM, 0664));
	CHECK(covers(6, 0664, "alice", TEAM, 0666));
	CHECK(covers(6, 0644, "alice", TEAM + 1, 0644)); /* neither has a team */
	CHECK(!covers(6, 0664, "bob", TEAM, 0664));
	CHECK(!covers(6, 0664, "alice", TEAM + 1, 0664));
	CHECK(!covers(6, 0664, "alice", TEAM, 0644));
	CHECK(!covers(6, 0644, "alice", TEAM, 0664));
	CHECK(!covers(5, 0664, "alice", TEAM, 0664));
}

static void a_declaration_for_the_team_starts_no_waiter(void)
{
	struct world *w = world_wary(world_create());

	declares(w, "prod-*", 0664);
	freezes(w, "maria", "prod-*", "1h");
	const uint64_t waiter = opens(w, "m1", "prod-api@frozen=wait");

	declares(w, "prod-api", 0664);
	CHECK(pending(w, waiter));
	undeclares(w, "prod-*"); /* the freeze is now that of no team */
	CHECK(got(w, waiter, OK) && got(w, opens(w, "root", "prod-db"), ERR_FROZEN));
	world_destroy(w);
}

static void new_rules_freeze_a_waiter_at_once(void)
{
	struct world *w = world_wary(under_rules(5));

	declares(w, "prod-*", 0664);
	declares(w, "prod-web", 0664);
	freezes(w, "maria", "prod-*", "1h");
	opens(w, "maria", "prod-web");
	const uint64_t waiter = opens(w, "m1", "prod-web");

	CHECK(pending(w, waiter) && !status_has(w, "\"team\""));
	w->settings.rules = 6;
	world_configure(w);
	CHECK(got(w, waiter, ERR_FROZEN) && status_has(w, "\"team\":2000"));
	world_destroy(w);
}

static void step_in_group_0(struct engine *engine, const struct event *event, struct effects *fx)
{
	struct event noted = *event;

	noted.who.group = (struct group_note){.gid = 0, .known = true, .member = true};
	engine_step(engine, &noted, fx);
}

/* Returns how many of three rights a member of group 0 has: to pass root's freeze, to freeze, and to acknowledge. */
static int rights_of_group_0(uint32_t rules, uint32_t mode)
{
	struct world *w = under_rules(rules);

	w->step = step_in_group_0;
	declares_for(w, "gpu@overdue=1h", 0, mode);
	CHECK(got(w, opens(w, "bob", "gpu@shared"), OK));
	freezes(w, "root", "gpu@label=drivers", "1h");
	int count = got(w, opens(w, "bob", "gpu@shared,ignore=drivers"), OK);

	count += got(w, freezes(w, "bob", "gpu", "1h"), OK);
	count += got(w, acks(w, "bob", "gpu"), OK);
	world_destroy(w);
	return count;
}

static void group_0_is_no_team_of_a_public_name(void)
{
	CHECK_EQUAL(rights_of_group_0(6, 0666), 0);
	CHECK_EQUAL(rights_of_group_0(6, 0664), 3);
	CHECK_EQUAL(rights_of_group_0(5, 0666), 2);
}

static bool is_in(void *group, uint32_t gid)
{
	return *(const uint32_t *)group == gid;
}

/* Returns true if a user with one group finds this text in the status of a name. */
static bool sees(
	const struct world *w, const char *who, uint32_t gid, const char *name, const char *part)
{
	char owner[OWNER_MAX + 1];
	const struct actor actor = actor_of(who, owner);
	const struct reader reader = {actor.uid, actor.privileged, is_in, &gid};
	struct view view = world_view(w, w->engine);
	struct text text = {0};

	view.reader = &reader;
	view_name(&view, name, false, &text);
	const bool has = memmem(text.data, text.len, part, strlen(part));

	text_finish(&text);
	return has;
}

static void the_status_has_the_role_of_its_reader(void)
{
	struct world *w = world_create();

	declares(w, "a*", 0664);
	gives(w, "a*", "alice", 0664);
	declares_for(w, "b", 0, 0666);
	CHECK(sees(w, "ops", 7, "a", "\"team\":2000,\"role\":\"admin\""));
	CHECK(sees(w, "alice", 7, "a", "\"role\":\"owner\""));
	CHECK(sees(w, "bob", TEAM, "a", "\"role\":\"member\""));
	CHECK(sees(w, "bob", 7, "a", "\"role\":\"stranger\""));
	CHECK(sees(w, "bob", 0, "b", "\"team\":null,\"role\":\"guest\""));
	world_destroy(w);
}

/* The name has another team than the prefix. */
static void the_status_says_who_may_lift_or_pass(void)
{
	struct world *w = world_wary(world_create());

	declares(w, "a*", 0664);
	declares_for(w, "ab", 7, 0664);
	freezes(w, "root", "a*@label=x", "1h");
	freezes(w, "maria", "ac", "1h");
	CHECK(sees(w, "ops", 7, "ab", "\"may\":\"lift\""));
	CHECK(sees(w, "bob", TEAM, "ab", "\"may\":\"pass\""));
	CHECK(sees(w, "bob", 7, "ab", "\"may\":\"none\""));
	CHECK(sees(w, "maria", TEAM, "ac", "\"may\":\"lift\"},{\"name\":\"a*\""));
	CHECK(sees(w, "bob", TEAM, "ac", "\"may\":\"none\"},{\"name\":\"a*\""));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a prefix covers the names of its team", a_prefix_covers_the_names_of_its_team},
		{"a declaration for the team starts no waiter",
			a_declaration_for_the_team_starts_no_waiter},
		{"new rules freeze a waiter at once", new_rules_freeze_a_waiter_at_once},
		{"group 0 is no team of a public name", group_0_is_no_team_of_a_public_name},
		{"the status has the role of its reader", the_status_has_the_role_of_its_reader},
		{"the status says who may lift or pass", the_status_says_who_may_lift_or_pass},
	};

	return CHECK_RUN(cases);
}
