/* Generates a random scenario for each simulated run from its seed: guard's flags, the job, and the faults. This file
 * also injects those faults. */
#include <inttypes.h>

#include "world.h"

#define PICK(...) ((const int64_t[]){__VA_ARGS__}[draw(sizeof((int64_t[]){__VA_ARGS__}) / 8)])
#define RECONNECT_MS 150 /* that a host needs to reach etcd after an outage */
#define INCIDENTS (sizeof(world.plan.incidents) / sizeof(struct incident))

static const char *const faults[] = {"", "the daemon hangs", "the host is cut off",
	"the daemon is down", "the server loads", "the lock is broken", "the lease's TTL is halved",
	"SIGTERM", "Ctrl-C", "Ctrl-Z", "SIGSTOP", "SIGKILL"};

/* Returns the shortest time after which another process can get the lock of a silent host. */
static int64_t span_ms(const struct plan *plan)
{
	const int64_t ms = least(plan->ttl_ms ? plan->ttl_ms : NO_TIME,
		plan->holding == BY_CLUSTER_HOLD ? plan->session_ms : NO_TIME);

	return ms == NO_TIME ? 10000 : ms;
}

static void hold_draw(struct plan *plan)
{
	plan->holding = (enum holding)draw(HOLDINGS);
	plan->session_ms = plan->holding == BY_HOLD ? 0 : PICK(10000, 20000);
	plan->duty.grace_ms = DURATION_UNSET;
	plan->ttl_ms = plan->holding == BY_SUBLEASE ? PICK(4000, 12000) : PICK(0, 4000, 12000);
	if (plan->holding == BY_HOLD && !plan->ttl_ms && draw(2))
		plan->duty.grace_ms = 30000;
	if (plan->holding == BY_GRACE) {
		plan->duty.grace_ms = PICK(5000, 16000, 30000);
		plan->ttl_ms = ttl_of_grace(plan->duty.grace_ms);
	}
}

static void flags_draw(struct plan *plan, int64_t span)
{
	struct duty *duty = &plan->duty;

	duty->on_lost = (enum on_lost)PICK(LOST_KILL, LOST_KILL, LOST_TERM, LOST_TERM, LOST_WARN);
	duty->max_time_ms = draw(4) ? DURATION_NONE : 1 + draw(3 * span);
	duty->kill_after_ms = DURATION_UNSET;
	if (duty->on_lost == LOST_TERM || duty->max_time_ms != DURATION_NONE)
		duty->kill_after_ms = PICK(DURATION_UNSET, 100, 2000, 3600000, 3600000);
	duty->close = draw(5) == 0;
}

static void job_draw(struct plan *plan, int64_t span)
{
	plan->work[COMMAND] = (struct work){1 + draw(draw(4) ? 5 * span : 100), draw(2)};
	if (draw(2))
		plan->work[CHILD] = (struct work){1 + draw(5 * span), draw(2)};
	plan->code = (int)PICK(0, 0, 0, 7, 141, 143);
	plan->child_fd = draw(3);
	plan->sudo = plan->work[CHILD].lasts_ms && draw(8) == 0;
	plan->container = !plan->sudo && draw(6) == 0;
	plan->child_forks = !plan->sudo && plan->work[CHILD].lasts_ms % 4 == 1;
	/* These use no draw, so that saved seeds keep their schedules. */
	const int64_t ms = plan->work[COMMAND].lasts_ms;

	plan->traps = !plan->sudo && ms % 3 != 0;
	plan->watched = plan->holding != BY_SUBLEASE && ms % 5 == 0;
	plan->term = (enum term)(ms % TERMS);
}

static enum fault outage_draw(const struct plan *plan)
{
	if (plan->holding == BY_HOLD)
		return (enum fault)PICK(FAULT_HANG, FAULT_RESTART);
	if (plan->holding == BY_CLUSTER_HOLD && plan->gentle)
		return (enum fault)PICK(FAULT_HANG, FAULT_CUT);
	return (enum fault)PICK(FAULT_HANG, FAULT_CUT, FAULT_RESTART);
}

static struct incident incident_make(enum fault fault, int64_t after_ms, int64_t lasts_ms)
{
	const int64_t at_ms = world.now_ms + after_ms;

	return (struct incident){.fault = fault, .at_ms = at_ms, .until_ms = at_ms + lasts_ms};
}

/* Has the daemon end between the job's outcome and its release. A stop of guard makes that moment longer. */
static void release_aim(struct plan *plan, int64_t lasts_ms)
{
	const int64_t end_ms = plan->work[PICK(COMMAND, CHILD)].lasts_ms;

	plan->incidents[0] = incident_make(FAULT_RESTART, 1 + end_ms + draw(20), lasts_ms);
	if (draw(2)) {
		plan->incidents[1] = incident_make(FAULT_STOP, end_ms, 30);
		plan->incidents[1].victim = GUARD;
	}
}

/* A stopped warden renews nothing, so it is harmless only if the hold has no TTL or a renewer. */
static void gentle_draw(struct plan *plan, int64_t span)
{
	const int64_t most_ms = plan->duty.grace_ms > 0 ? plan->duty.grace_ms : span * 3 / 10;
	const int64_t lasts_ms = draw(2) ? most_ms - 1 : 1 + draw(most_ms - 1);

	plan->lag_ms = draw(10);
	plan->incidents[0] = incident_make(outage_draw(plan), 100 + draw(2 * span), lasts_ms);
	if (plan->holding == BY_HOLD && draw(3) == 0)
		release_aim(plan, lasts_ms);
	if (plan->holding == BY_GRACE)
		plan->incidents[0].until_ms += RECONNECT_MS;
	if (draw(4) == 0 && (!plan->ttl_ms || plan->holding >= BY_GRACE)) {
		plan->incidents[0] = incident_make(FAULT_STOP, 100 + draw(span), 2 * span);
		plan->incidents[0].victim = WARDEN;
	}
}

/* A cluster's server is busy. It is then restarted, and either loads for long or is silent for a moment. */
static void busy_draw(struct plan *plan, int64_t span)
{
	plan->no_ioctls = false;
	plan->queue_ms = 1 + draw(span * 3 / 100);
	plan->incidents[0] = draw(2) ? incident_make(FAULT_LOAD, draw(2 * span), 1 + draw(2 * span))
				     : incident_make(FAULT_HANG, draw(2 * span), span / 20);
}

/* Moves the other fault to where chance seldom puts it: before a timer of the warden fires, or beside a job that guard cannot kill. */
static void other_aim(struct plan *plan)
{
	struct incident *outage = &plan->incidents[0], *other = &plan->incidents[1];

	if (other->fault == FAULT_BREAK && plan->duty.max_time_ms != DURATION_NONE && draw(2)) {
		plan->duty.on_lost = LOST_TERM;
		plan->duty.kill_after_ms = 2000;
		*other = incident_make(FAULT_BREAK, plan->duty.max_time_ms + draw(2000), 1);
	}
	if (plan->sudo && !plan->child_fd && draw(2))
		*other = (struct incident){FAULT_KILL, WARDEN, other->at_ms, other->until_ms};
	if (other->fault == FAULT_CTRL_Z && draw(2))
		other->until_ms = other->at_ms + 1 + draw(1000);
	if (other->fault == FAULT_STOP && other->victim == WARDEN && outage->fault == FAULT_HANG) {
		outage->until_ms = other->until_ms + outage->until_ms - outage->at_ms;
		outage->at_ms = other->at_ms;
	}
}

/* Most outages end near a deadline, where the margins matter. */
static void rough_draw(struct plan *plan, int64_t span)
{
	const int64_t lasts_ms = draw(3) ? span / 2 + draw(span * 6 / 10) : 1 + draw(3 * span);
	struct incident *other = &plan->incidents[1];

	plan->lag_ms = PICK(0, 10, span / 20, span * 4 / 10, span * 6 / 5);
	if (draw(4))
		plan->incidents[0] =
			incident_make(outage_draw(plan), draw(8) ? draw(2 * span) : 0, lasts_ms);
	if (draw(2))
		return;
	*other = incident_make((enum fault)(FAULT_BREAK + draw(FAULTS - FAULT_BREAK)),
		1 + draw(2 * span), 1 + draw(2 * span));
	if (other->fault == FAULT_STOP || other->fault == FAULT_KILL)
		other->victim = (enum actor)PICK(GUARD, WARDEN, RENEWER);
	if (other->fault == FAULT_NEW_TTL) { /* a host must be able to hear of that */
		other->fault = plan->holding == BY_SUBLEASE ? FAULT_NEW_TTL : FAULT_NONE;
		plan->lag_ms = draw(10);
		plan->incidents[0].at_ms += other->at_ms - world.now_ms + 500;
		plan->incidents[0].until_ms += other->at_ms - world.now_ms + 500;
	}
	other_aim(plan);
}

void plan_draw(void)
{
	struct plan *plan = &world.plan;

	hold_draw(plan);
	flags_draw(plan, span_ms(plan));
	job_draw(plan, span_ms(plan));
	plan->gentle = draw(4) == 0;
	plan->no_ioctls = draw(2);
	if (plan->gentle && plan->holding == BY_CLUSTER_HOLD && draw(2))
		busy_draw(plan, span_ms(plan));
	else
		(plan->gentle ? gentle_draw : rough_draw)(plan, span_ms(plan));
	tell("queue %" PRId64 ", no ioctls %d", plan->queue_ms, plan->no_ioctls);
	tell("holding %d, TTL %" PRId64 ", session %" PRId64 ", lag %" PRId64 ", gentle %d",
		(int)plan->holding, plan->ttl_ms, plan->session_ms, plan->lag_ms, plan->gentle);
	tell("--on-lost %d, --kill-after %" PRId64 ", --max-time %" PRId64 ", --close %d",
		(int)plan->duty.on_lost, plan->duty.kill_after_ms, plan->duty.max_time_ms,
		plan->duty.close);
	tell("deaf command %d, deaf child %d, its descriptor %d, sudo %d, container %d",
		plan->work[COMMAND].deaf, plan->work[CHILD].deaf, plan->child_fd, plan->sudo,
		plan->container);
	tell("traps SIGTERM %d, watched %d, kind of SIGTERM %d", plan->traps, plan->watched,
		(int)plan->term);
}

const struct incident *incident_find(enum fault fault, enum actor victim)
{
	for (const struct incident *it = world.plan.incidents;
		it < world.plan.incidents + INCIDENTS; it++)
		if (it->fault == fault && (!victim || it->victim == victim) &&
			world.now_ms >= it->at_ms)
			return it;
	return NULL;
}

bool fault_lasts(enum fault fault)
{
	const struct incident *incident = incident_find(fault, NOBODY);

	return incident && world.now_ms < incident->until_ms;
}

static void term_send(void)
{
	judge_term();
	if (world.plan.term < TERM_GROUP)
		process_send(GUARD, SIGTERM);
	else if (world.plan.term == TERM_GROUP || world.processes[COMMAND].alive)
		group_signal(SIGTERM);
}

static void incident_begin(const struct incident *incident)
{
	switch (incident->fault) {
	case FAULT_BREAK: service.broken = !lock_is_free() || service.broken; break;
	case FAULT_NEW_TTL:
		service.ttl_ms /= 2;
		service.expiry_ms =
			lock_is_free() ? service.expiry_ms : world.now_ms + service.ttl_ms;
		break;
	case FAULT_TERM: term_send(); break;
	case FAULT_CTRL_C:
		judge_ctrl_c();
		group_signal(SIGINT);
		break;
	case FAULT_CTRL_Z: group_signal(SIGTSTP); break;
	case FAULT_STOP: process_stop(incident->victim, true); break;
	case FAULT_KILL: process_end(incident->victim, SIGKILL); break;
	default: break;
	}
}

static void incident_end(const struct incident *incident)
{
	if (incident->fault == FAULT_CTRL_Z)
		group_signal(SIGCONT);
	if (incident->fault == FAULT_STOP)
		process_send(incident->victim, SIGCONT);
	if (incident->fault == FAULT_RESTART)
		service.down_ms = world.now_ms;
}

int64_t faults_run(void)
{
	int64_t next_ms = NO_TIME;

	for (const struct incident *it = world.plan.incidents;
		it < world.plan.incidents + INCIDENTS; it++) {
		if (it->fault == FAULT_NONE || world.now_ms > it->until_ms)
			continue;
		if (world.now_ms == it->at_ms || world.now_ms == it->until_ms) {
			tell("%s: %s %s", world.now_ms == it->at_ms ? "begins" : "over",
				faults[it->fault], name_of(it->victim));
			(world.now_ms == it->at_ms ? incident_begin : incident_end)(it);
			world.changes++;
		}
		if (world.now_ms < it->until_ms)
			next_ms =
				least(next_ms, world.now_ms < it->at_ms ? it->at_ms : it->until_ms);
	}
	return next_ms;
}
