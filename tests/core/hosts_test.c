/* Tests holds in a cluster, where each hold belongs to a host. A hold may end only through its own host, or when that
 * host's session ends. */
#include "harness/check.h"
#include "core/engine.h"
#include "core/rules/hosts.h"
#include "core/state/denial.h"
#include "core/state/node.h"

static struct engine *engine;
static struct effects fx; /* of the last step, with its ticks */
static struct now now;
static uint64_t number;   /* of the last claim */
static int32_t pid;       /* of the process that asks */
static const char *owner; /* its label */

static void begin(void)
{
	struct record record = record_new(RECORD_CHECKPOINT, 0);
	struct settings settings;

	engine_destroy(engine);
	engine = engine_create();
	settings_init(&settings);
	fx.n_records = 0;
	engine_step(engine, &(struct event){.kind = EVENT_SETTINGS, .settings = &settings}, &fx);
	engine_checkpoint(engine, &record);
	engine_checkpointed(engine, &record);
	now = (struct now){1, 1, 1};
	pid = 7;
	owner = "root";
}

static void step(uint32_t host, struct event event)
{
	event.now = now;
	event.who = (struct actor){
		.process = {pid, host, 1}, .tid = 7, .privileged = true, .owner = owner};
	fx.n_records = fx.n_answers = fx.n_paths = 0;
	engine_step(engine, &event, &fx);
	while (engine_deadline(engine) <= now.mono_ns)
		engine_step(engine, &(struct event){.kind = EVENT_TICK, .now = now}, &fx);
}

/* Returns the id of the claim. */
static uint64_t claim(uint32_t host, enum hold_kind hold, const char *text)
{
	struct spec spec;
	struct event event = {.kind = hold == HOLD_LEASE ? EVENT_LEASE_TAKE : EVENT_ACQUIRE,
		.id = claim_id(host, ++number),
		.spec = &spec,
		.hold = hold};

	if (hold == HOLD_LEASE)
		CHECK(lease_parse(text, strlen(text), &spec) == OK);
	else
		CHECK(spec_parse(text, strlen(text), &(struct spec_defaults){TIME_NONE, TIME_NONE},
			      &spec) == OK);
	if (hold_is_on_file(hold)) {
		strcpy(spec.names, "files/f");
		event.locker = (struct locker){.file = 99, .handle = 5};
	}
	step(host, event);
	return event.id;
}

static void a_ttl_waits_for_the_yield(void)
{
	begin();
	const uint64_t hold = claim(1, HOLD_OPEN, "a@ttl=1ms"), wait = claim(2, HOLD_OPEN, "a");

	now.mono_ns += 1000000000;
	step(0, (struct event){.kind = EVENT_YIELD, .id = wait});
	CHECK(engine_holds(engine, hold) && engine_waits(engine, wait));
	step(0, (struct event){.kind = EVENT_YIELD, .id = hold});
	CHECK(fx.records[0].kind == RECORD_STALE_BREAK && engine_holds(engine, wait));
}

static void a_break_waits_for_the_yield(void)
{
	begin();
	const uint64_t hold = claim(1, HOLD_OPEN, "a");

	engine_watch(engine, hold);
	step(2, (struct event){.kind = EVENT_BREAK, .name = "a", .token = 1});
	CHECK(fx.answers[0].err == OK && fx.answers[0].id == hold && engine_holds(engine, hold));
	CHECK_EQUAL(host_notice(engine), 0);
	step(2, (struct event){.kind = EVENT_YIELD, .id = hold});
	CHECK(fx.records[0].kind == RECORD_FORCE_BREAK && fx.records[0].by_host == 2);
	CHECK_EQUAL(host_notice(engine), hold);
	CHECK_EQUAL(host_notice(engine), 0);
}

/* The grant is logged at once, as on an older host. Only its answer waits. */
static void a_grant_after_a_broken_guard_is_due_later(void)
{
	struct spec spec;

	begin();
	const uint64_t hold = claim_id(1, ++number);

	CHECK(spec_parse("a", 1, &(struct spec_defaults){TIME_NONE, TIME_NONE}, &spec) == OK);
	spec.guard = true;
	step(1, (struct event){.kind = EVENT_ACQUIRE, .id = hold, .spec = &spec});
	const uint64_t next = claim(2, HOLD_OPEN, "a"), other = claim(2, HOLD_OPEN, "b");

	step(2, (struct event){.kind = EVENT_YIELD, .id = hold});
	CHECK(engine_holds(engine, next) && engine_shared_deadline(engine) == NEVER);
	CHECK_EQUAL(host_grant_due_ns(engine, next), now.mono_ns + 1000000000);
	CHECK_EQUAL(host_grant_due_ns(engine, other), 0);
	step(1, (struct event){.kind = EVENT_CLOSE, .id = hold});
	CHECK_EQUAL(host_grant_due_ns(engine, next), 0);
}

static void a_withdrawal_ends_a_wait_or_its_grant(void)
{
	begin();
	const uint64_t hold = claim(1, HOLD_OPEN, "a"), early = claim(2, HOLD_OPEN, "a"),
		       late = claim(3, HOLD_OPEN, "a");

	step(2, (struct event){.kind = EVENT_WITHDRAW, .id = early});
	CHECK_EQUAL(fx.answers[0].err, ERR_INTERRUPTED);
	const uint64_t again = claim(2, HOLD_OPEN, "a");

	step(1, (struct event){.kind = EVENT_WITHDRAW, .id = hold});
	CHECK(engine_holds(engine, again));
	step(3, (struct event){.kind = EVENT_WITHDRAW, .id = late, .reason = REASON_TIMEOUT});
	CHECK(fx.records[0].reason == REASON_TIMEOUT && engine_totals(engine).waiters == 0);
	step(3, (struct event){.kind = EVENT_WITHDRAW, .id = late});
	CHECK_EQUAL(fx.n_records + fx.n_answers, 0);
}

static void a_withdrawal_leaves_another_threads_lock(void)
{
	uint64_t hold, handle;

	begin();
	step(1, (struct event){.kind = EVENT_WITHDRAW, .id = claim(1, HOLD_FLOCK, "f")});
	CHECK_EQUAL(engine_totals(engine).holders, 0);
	hold = claim(1, HOLD_FLOCK, "f");
	claim(1, HOLD_FLOCK, "f");
	step(1, (struct event){.kind = EVENT_WITHDRAW, .id = hold});
	CHECK(host_claim_after(engine, claim_id(1, 0), &handle) == hold && handle == 5);
}

/* A lease stays if another request has been answered with it. */
static void a_withdrawal_ends_the_cooldown_of_its_grant(void)
{
	begin();
	step(1, (struct event){.kind = EVENT_WITHDRAW, .id = claim(1, HOLD_OPEN, "a+b@every=1h")});
	CHECK(fx.records[0].kind == RECORD_COOLDOWN_END && engine_totals(engine).names == 0);
	uint64_t lease = claim(1, HOLD_LEASE, "a@ttl=1m,every=1h");

	step(1, (struct event){.kind = EVENT_WITHDRAW, .id = lease, .reason = REASON_GONE});
	CHECK(fx.records[1].kind == RECORD_AUTO_PRUNE && engine_totals(engine).names == 0);
	lease = claim(1, HOLD_LEASE, "a@ttl=1m,every=1h");
	claim(2, HOLD_LEASE, "a@ttl=1m,reenter");
	step(1, (struct event){.kind = EVENT_WITHDRAW, .id = lease});
	CHECK(engine_holds(engine, lease));
	step(1, (struct event){.kind = EVENT_BREAK, .name = "a", .token = 3});
	step(1, (struct event){.kind = EVENT_WITHDRAW, .id = claim(1, HOLD_OPEN, "a")});
	CHECK(fx.n_records == 1 && engine_totals(engine).names == 1);
}

static void a_session_ends_its_waiting_leases(void)
{
	uint64_t handle;

	begin();
	claim(1, HOLD_OPEN, "a");
	const uint64_t lease = claim(2, HOLD_LEASE, "a@ttl=1m,timeout=1m");

	claim(3, HOLD_OPEN, "a");
	const uint64_t waiter = claim(1, HOLD_LEASE, "a@ttl=1h,timeout=1m,reenter");

	CHECK_EQUAL(host_claim_after(engine, claim_id(2, 0), &handle), lease);
	step(1, (struct event){.kind = EVENT_GONE, .reason = REASON_GONE});
	CHECK(engine_holds(engine, lease) && !engine_waits(engine, waiter));
	CHECK_EQUAL(engine_counters(engine)->renewals, 0);
}

static void host_mark(void *bits, uint32_t host)
{
	*(unsigned *)bits |= 1U << host;
}

static void a_session_ends_all_but_leases_and_freezes(void)
{
	unsigned used = 0;
	uint64_t handle;

	begin();
	claim(1, HOLD_OPEN, "a");
	claim(1, HOLD_OPEN, "a");
	const uint64_t lease = claim(1, HOLD_LEASE, "l@ttl=1m"), other = claim(2, HOLD_OPEN, "a");

	step(6, (struct event){.kind = EVENT_CLOSE, .id = claim(6, HOLD_OPEN, "c@every=1h")});
	step(6, (struct event){.kind = EVENT_CATCH_UP});
	step(4, (struct event){.kind = EVENT_FREEZE, .name = "b", .ttl_ms = 1000});
	step(5,
		(struct event){.kind = EVENT_CHANGE,
			.record = RECORD_CREATE,
			.change = &(struct change){.at = {.folder = NODE_RUN, .name = "f"}}});
	CHECK(engine_replay(engine, &fx.records[0]) == OK);
	step(4, (struct event){.kind = EVENT_GONE, .reason = REASON_GONE});
	step(1, (struct event){.kind = EVENT_GONE, .reason = REASON_GONE});
	CHECK(engine_holds(engine, lease) && engine_token(engine, other) == 4);
	CHECK_EQUAL(host_claim_after(engine, claim_id(1, 0), &handle), 0);
	CHECK_EQUAL(host_claim_after(engine, other, &handle), 0);
	hosts_in_use(engine, host_mark, &used);
	CHECK_EQUAL(used & ~1U, 1 << 1 | 1 << 2 | 1 << 4 | 1 << 5 | 1 << 6);
	used = 0;
	for (uint32_t host = 7; host <= 8; host++)
		deny(engine, "b", &(struct actor){.process.host = host, .owner = ""},
			REASON_PERMISSION, NULL, &fx);
	denials_hosts(engine, host_mark, &used);
	CHECK_EQUAL(used & ~1U, 1 << 8);
	CHECK_EQUAL(hosts_settings(engine)->rules, RULES);
}

/* If the group's wait ended alone, the lease behind it would be granted. */
static void the_waits_of_all_hosts_end_at_once(void)
{
	begin();
	claim(1, HOLD_OPEN, "a");
	claim(2, HOLD_OPEN, "a+b");
	claim(3, HOLD_LEASE, "b@ttl=1m,timeout=1m");
	step(2, (struct event){.kind = EVENT_STOP, .everywhere = true});
	CHECK(engine_totals(engine).waiters == 0 && !engine_lease(engine, "b"));
}

static void a_holder_is_a_hold_or_a_lease_of_guard(void)
{
	begin();
	claim(2, HOLD_OPEN, "a");
	claim(1, HOLD_OPEN, "a");
	claim(1, HOLD_LEASE, "b@ttl=1m");
	CHECK(host_has_holder(engine, 2) && !host_has_holder(engine, 1) &&
		!host_has_holder(engine, 3));
	owner = "ada:grace-0123456789";
	claim(1, HOLD_LEASE, "c@ttl=1m");
	CHECK(host_has_holder(engine, 1));
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a TTL waits for the yield", a_ttl_waits_for_the_yield},
		{"a break waits for the yield", a_break_waits_for_the_yield},
		{"a grant after a broken guard is due later",
			a_grant_after_a_broken_guard_is_due_later},
		{"a withdrawal ends a wait or its grant", a_withdrawal_ends_a_wait_or_its_grant},
		{"a withdrawal leaves another thread's lock",
			a_withdrawal_leaves_another_threads_lock},
		{"a withdrawal ends the cooldown", a_withdrawal_ends_the_cooldown_of_its_grant},
		{"the waits of all hosts end at once", the_waits_of_all_hosts_end_at_once},
		{"a session ends its waiting leases", a_session_ends_its_waiting_leases},
		{"a session ends all but leases and freezes",
			a_session_ends_all_but_leases_and_freezes},
		{"a holder is a hold or a lease of guard", a_holder_is_a_hold_or_a_lease_of_guard},
	};

	return CHECK_RUN(cases);
}
