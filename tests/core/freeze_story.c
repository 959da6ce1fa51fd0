/* Stories about freezes: whom they stop, and how they end. */
#include <stdio.h>
#include <string.h>

#include "core/rules/freeze.h"
#include "core/base/timer.h"
#include "harness/story.h"

static void a_freeze_sends_the_queue_away(void)
{
	struct world *w = world_create();

	opens(w, "alice", "deploy@ttl=2s");
	opens(w, "bob", "deploy");
	opens(w, "carol", "deploy");
	advance(w, 1000);
	freezes(w, "root", "deploy", "10s");
	renews(w, "alice", "deploy", "1m");
	opens(w, "dave", "deploy@try");
	opens(w, "dave", "build");
	closes(w, "alice", "deploy");
	advance(w, 10000);
	opens(w, "dave", "deploy");
	expect(w,
		"[     0] alice > acquire deploy@ttl=2s\n"
		"[     0] deploy: granted to alice, token 1\n"
		"[     0] bob > acquire deploy\n"
		"[     0] carol > acquire deploy\n"
		"[  1000] root > freeze deploy 10s\n"
		"[  1000] deploy: frozen by root for 10000\n"
		"[  1000] deploy: denied to bob, frozen\n"
		"[  1000] deploy: denied to carol, frozen\n"
		"[  1000] bob < ERR_FROZEN\n"
		"[  1000] carol < ERR_FROZEN\n"
		"[  1000] alice > renew deploy 1m\n"
		"[  1000] deploy: renewed by alice for 60000\n"
		"[  1000] dave > acquire deploy@try\n"
		"[  1000] deploy: denied to dave, frozen\n"
		"[  1000] dave < ERR_FROZEN\n"
		"[  1000] dave > acquire build\n"
		"[  1000] build: granted to dave, token 2\n"
		"[  1000] alice > close deploy\n"
		"[  1000] deploy: released by alice after 1000\n"
		"[ 11000] deploy: thawed\n"
		"[ 11000] dave > acquire deploy\n"
		"[ 11000] deploy: granted to dave, token 3\n");
	world_destroy(w);
}

static void a_patient_queue_waits_for_the_thaw(void)
{
	struct world *w = world_create();

	opens(w, "alice", "deploy@frozen=wait");
	freezes(w, "root", "deploy", "10s");
	opens(w, "bob", "deploy@frozen=wait");
	opens(w, "carol", "deploy@frozen=wait,timeout=3s");
	opens(w, "dave", "deploy@frozen=wait,try");
	opens(w, "erin", "deploy");
	opens(w, "frank", "deploy@frozen=wait");
	closes(w, "alice", "deploy");
	advance(w, 5000);
	expect(w,
		"[     0] alice > acquire deploy@frozen=wait\n"
		"[     0] deploy: granted to alice, token 1\n"
		"[     0] root > freeze deploy 10s\n"
		"[     0] deploy: frozen by root for 10000\n"
		"[     0] bob > acquire deploy@frozen=wait\n"
		"[     0] carol > acquire deploy@frozen=wait,timeout=3s\n"
		"[     0] dave > acquire deploy@frozen=wait,try\n"
		"[     0] deploy: denied to dave, held\n"
		"[     0] dave < ERR_WOULD_WAIT\n"
		"[     0] erin > acquire deploy\n"
		"[     0] deploy: denied to erin, frozen\n"
		"[     0] erin < ERR_FROZEN\n"
		"[     0] frank > acquire deploy@frozen=wait\n"
		"[     0] alice > close deploy\n"
		"[     0] deploy: released by alice after 0\n"
		"[  3000] deploy: denied to carol, timeout\n"
		"[  3000] carol < ERR_TIMEOUT\n");
	advance(w, 6000);
	closes(w, "bob", "deploy");
	expect(w,
		"[ 10000] deploy: thawed\n"
		"[ 10000] deploy: granted to bob, token 2\n"
		"[ 11000] bob > close deploy\n"
		"[ 11000] deploy: released by bob after 1000\n"
		"[ 11000] deploy: granted to frank, token 3\n");
	world_destroy(w);
}

static void everything_freezes(void)
{
	struct world *w = world_create();

	opens(w, "alice", "a");
	opens(w, "bob", "a@frozen=wait");
	freezes(w, "root", "@all", "1s");
	freezes(w, "root", "b", "2s");
	closes(w, "alice", "a");
	opens(w, "carol", "c");
	opens(w, "dave", "b@frozen=wait");
	advance(w, 3000);
	expect(w,
		"[     0] alice > acquire a\n"
		"[     0] a: granted to alice, token 1\n"
		"[     0] bob > acquire a@frozen=wait\n"
		"[     0] root > freeze @all 1s\n"
		"[     0] @all: frozen by root for 1000\n"
		"[     0] root > freeze b 2s\n"
		"[     0] b: frozen by root for 2000\n"
		"[     0] alice > close a\n"
		"[     0] a: released by alice after 0\n"
		"[     0] carol > acquire c\n"
		"[     0] c: denied to carol, frozen\n"
		"[     0] carol < ERR_FROZEN\n"
		"[     0] dave > acquire b@frozen=wait\n"
		"[  1000] @all: thawed\n"
		"[  1000] a: granted to bob, token 2\n"
		"[  2000] b: thawed\n"
		"[  2000] b: granted to dave, token 3\n");
	world_destroy(w);
}

static void freezing_again_moves_the_end(void)
{
	struct world *w = world_create();

	freezes(w, "root", "deploy", "10s");
	opens(w, "alice", "deploy@frozen=wait");
	advance(w, 1000);
	freezes(w, "root", "deploy", "20s");
	CHECK_EQUAL(world_deadline_ms(w), 21000);
	freezes(w, "root", "deploy", "500ms");
	CHECK_EQUAL(world_deadline_ms(w), 1500);
	CHECK_EQUAL(engine_totals(w->engine).freezes, 1);
	unfreezes(w, "root", "deploy");
	unfreezes(w, "root", "deploy");
	expect(w,
		"[     0] root > freeze deploy 10s\n"
		"[     0] deploy: frozen by root for 10000\n"
		"[     0] alice > acquire deploy@frozen=wait\n"
		"[  1000] root > freeze deploy 20s\n"
		"[  1000] deploy: frozen by root for 20000\n"
		"[  1000] root > freeze deploy 500ms\n"
		"[  1000] deploy: frozen by root for 500\n"
		"[  1000] root > unfreeze deploy\n"
		"[  1000] deploy: unfrozen by root\n"
		"[  1000] deploy: granted to alice, token 1\n"
		"[  1000] root > unfreeze deploy\n"
		"[  1000] root < ERR_ABSENT\n");
	world_destroy(w);
}

/* The wait was to end after the thaw: the daemon slept through both. */
static void a_thaw_comes_before_a_later_timeout(void)
{
	struct world *w = world_create();

	freezes(w, "root", "deploy", "1s");
	opens(w, "alice", "deploy@frozen=wait,timeout=2s");
	opens(w, "bob", "deploy@frozen=wait,timeout=500ms");
	stall(w, 5000);
	world_tick(w);
	expect(w,
		"[     0] root > freeze deploy 1s\n"
		"[     0] deploy: frozen by root for 1000\n"
		"[     0] alice > acquire deploy@frozen=wait,timeout=2s\n"
		"[     0] bob > acquire deploy@frozen=wait,timeout=500ms\n"
		"[  5000] deploy: denied to bob, timeout\n"
		"[  5000] deploy: thawed\n"
		"[  5000] deploy: granted to alice, token 1\n"
		"[  5000] bob < ERR_TIMEOUT\n");
	world_destroy(w);
}

static void a_freeze_can_be_read(void)
{
	struct world *w = world_create();
	struct view view;
	struct text text = {0};

	freezes(w, "root", "deploy", "10s");
	advance(w, 500);
	view = world_view(w, w->engine);
	CHECK(view_freeze(&view, "deploy", &text));
	CHECK(!view_freeze(&view, "build", &text));
	CHECK(!view_freeze(&view, "@all", &text));
	text_add(&text, "", 1);
	CHECK_STRING(text.data,
		"{\"name\":\"deploy\",\"owner\":\"root\",\"uid\":0,\"pid\":1018,"
		"\"since\":\"2026-01-28T20:15:12.123Z\",\"ttl_ms\":10000,"
		"\"expires_at\":\"2026-01-28T20:15:22.123Z\",\"remaining_ms\":9500}\n");
	text_finish(&text);
	world_destroy(w);
}

/* Whether the freeze of `name` has this reason, by its view; "": none. */
static void check_reason(struct world *w, const char *name, const char *reason)
{
	const struct view view = world_view(w, w->engine);
	struct text text = {0};
	char member[64];

	CHECK(view_freeze(&view, name, &text));
	text_add(&text, "", 1);
	snprintf(member, sizeof(member), ",\"reason\":\"%s\"}", reason);
	CHECK(*reason ? strstr(text.data, member) != NULL : !strstr(text.data, "reason"));
	text_finish(&text);
}

static void a_reason_stays_with_its_freeze(void)
{
	struct world *w = world_create();

	freezes(w, "root", "deploy", "1h new \"disk\"");
	freezes(w, "root", "@all", "1h");
	freezes(w, "root", "deploy", "2h");
	check_reason(w, "deploy", "new \\\"disk\\\"");
	check_reason(w, "@all", "");
	world_survive(w);
	check_reason(w, "deploy", "new \\\"disk\\\"");
	world_checkpoint(w);
	world_restart(w, false, true);
	check_reason(w, "deploy", "new \\\"disk\\\"");
	log_fails(w);
	freezes(w, "root", "deploy", "3h other");
	check_reason(w, "deploy", "new \\\"disk\\\"");
	log_works(w);
	freezes(w, "root", "deploy", "3h other");
	check_reason(w, "deploy", "other");
	unfreezes(w, "root", "deploy");
	freezes(w, "root", "deploy", "1h");
	check_reason(w, "deploy", "");
	world_destroy(w);
}

#define TEN "1234567890"
#define THIRTY TEN TEN TEN
#define LONGEST THIRTY THIRTY THIRTY THIRTY "1234567" /* DETAIL_MAX bytes */

static void a_line_is_a_ttl_and_a_reason(void)
{
	static const struct {
		const char *line;
		uint64_t ttl_ms; /* 0: the line is refused */
		const char *reason;
	} cases[] = {
		{"", 7, ""},
		{"10s", 10000, ""},
		{"10m upgrade of the database", 600000, "upgrade of the database"},
		{"10m \t two  blanks \r", 600000, "two  blanks"},
		{"1h30m 20 disks", 5400000, "20 disks"},
		{"1h 30m, demo", 0, ""},
		{"1h 30 minutes(demo)", 0, ""},
		{"1h, 30m demo", 0, ""},
		{"2h 3d-printer", 7200000, "3d-printer"},
		{"3600000ms 30m, demo", 3600000, "30m, demo"},
		{"default new disks", 7, "new disks"},
		{"default", 7, ""},
		{"5s \xc3\xa9t\xc3\xa9 \xff\x01", 5000, "\xc3\xa9t\xc3\xa9 \xff\x01"},
		{"1s " LONGEST, 1000, LONGEST},
		{"1s " LONGEST "8", 0, ""},
		{"1s" LONGEST LONGEST, 0, ""},
		{"upgrade of the database", 0, ""},
		{"defaults", 0, ""},
		{"1 month", 0, ""},
		{"30m 1h", 0, ""},
		{"2 hours and 5 minutes", 0, ""},
		{"10sx", 0, ""},
		{"0s nothing", 0, ""},
		{"721h too long", 0, ""},
		{" ", 0, ""},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char reason[DETAIL_MAX + 1];
		uint64_t ttl_ms = 7;
		int err = freeze_parse(cases[i].line, strlen(cases[i].line), &ttl_ms, reason);

		CHECK((err == OK) == (cases[i].ttl_ms != 0));
		CHECK(err != OK || ttl_ms == cases[i].ttl_ms);
		CHECK(err != OK || strcmp(reason, cases[i].reason) == 0);
	}
}

static void who_only_tries(void)
{
	struct world *w = world_create();

	freezes(w, "root", "a", "1s");
	opens(w, "alice", "a@try,frozen=wait");
	expect(w,
		"[     0] root > freeze a 1s\n"
		"[     0] a: frozen by root for 1000\n"
		"[     0] alice > acquire a@try,frozen=wait\n"
		"[     0] a: denied to alice, frozen\n"
		"[     0] alice < ERR_WOULD_WAIT\n");
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a freeze sends the queue away and leaves the holder",
			a_freeze_sends_the_queue_away},
		{"frozen=wait waits for the thaw, in order, within its timeout",
			a_patient_queue_waits_for_the_thaw},
		{"@all freezes everything, beside the freezes of names", everything_freezes},
		{"freezing again moves the end; unfreezing ends it", freezing_again_moves_the_end},
		{"a thaw comes before a later timeout after a stall",
			a_thaw_comes_before_a_later_timeout},
		{"who waits for a thaw does not wait by trying", who_only_tries},
		{"a freeze can be read", a_freeze_can_be_read},
		{"a reason stays with its freeze", a_reason_stays_with_its_freeze},
		{"a line is a TTL and a reason", a_line_is_a_ttl_and_a_reason},
	};

	return CHECK_RUN(cases);
}
