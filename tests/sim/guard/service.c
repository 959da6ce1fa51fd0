/* Simulates the lock service as lokt(5) and lokt-cluster(7) describe it. This file replaces the functions of
 * tools/lokt/client/ that guard calls. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/json.h"
#include "client/cluster.h"
#include "client/log/history.h"
#include "client/lease.h"
#include "commands/guard/reenter.h"
#include "core/base/outcome.h"
#include "system.h"
#include "world.h"

#define COMMIT_MS 5000 /* after which a write fails on a host that is cut off */
#define STATUS_MS 3000 /* for which the status of a lock waits during a load */
#define STATUS_READS 4 /* requests that follow the open of a status */
#define LATE_OUTCOME_MS 1000

struct service service;

static bool is_lease(void)
{
	return world.plan.holding >= BY_GRACE;
}

static bool is_down(void)
{
	return fault_lasts(FAULT_RESTART);
}

static bool is_silent(void)
{
	return is_down() || fault_lasts(FAULT_HANG) || fault_lasts(FAULT_CUT);
}

/* Returns when the host gives up its session, a tenth before the others may end it. */
static int64_t session_deadline_ms(void)
{
	return service.beat_ms + world.plan.session_ms * 9 / 10;
}

static int64_t session_left_ms(void)
{
	return session_deadline_ms() - least(session_deadline_ms(), world.now_ms);
}

void service_grant(void)
{
	const struct plan *plan = &world.plan;

	service = (struct service){.ttl_ms = plan->ttl_ms,
		.expiry_ms = plan->ttl_ms ? world.now_ms + plan->ttl_ms : NO_TIME,
		.beat_ms = world.now_ms - draw(plan->session_ms / 3 + 1),
		.session_end_ms = NO_TIME,
		.renewed_ms = world.now_ms};
}

bool service_has_lost(void)
{
	return service.broken || world.now_ms >= service.expiry_ms ||
		service.session_end_ms != NO_TIME;
}

bool lock_is_free(void)
{
	return service.broken || service.released || world.now_ms >= service.expiry_ms ||
		world.now_ms >= service.session_end_ms;
}

static int64_t session_run(void)
{
	const int64_t ttl_ms = world.plan.session_ms;

	if (service.session_end_ms == NO_TIME &&
		(is_down() || world.now_ms >= session_deadline_ms())) {
		tell("the session is lost");
		service.session_end_ms = service.beat_ms + ttl_ms;
		world.changes++;
	}
	if (!is_silent() && world.now_ms >= service.beat_ms + ttl_ms / 3)
		service.beat_ms = world.now_ms;
	if (service.session_end_ms == NO_TIME)
		return is_silent() ? session_deadline_ms() : service.beat_ms + ttl_ms / 3;
	return least(service.session_end_ms > world.now_ms ? service.session_end_ms : NO_TIME,
		is_silent() ? NO_TIME : service.beat_ms + ttl_ms / 3);
}

int64_t service_run(void)
{
	const bool closed = world.processes[WARDEN].born && !fd_is_open(FD_HOLD);

	if (is_down())
		service.down_ms = world.now_ms;
	service.orphan |= is_down();
	if (is_down() && !is_lease() && !service.released) /* it is logged with the release */
		service.outcome = OUTCOME_NONE;
	/* A new daemon first waits for the outcomes of the jobs that have ended. */
	service.released |= closed && !is_lease() && !lock_is_free() &&
		world.now_ms > service.down_ms + LATE_OUTCOME_MS;
	if (world.now_ms == service.expiry_ms && !service.expired) {
		tell("the TTL has passed");
		service.expired = true;
		world.changes++;
	}
	return least(service.expiry_ms > world.now_ms ? service.expiry_ms : NO_TIME,
		world.plan.holding == BY_CLUSTER_HOLD ? session_run() : NO_TIME);
}

uint32_t service_events(void)
{
	if (service.orphan)
		return EPOLLERR;
	return service_has_lost() && !fault_lasts(FAULT_HANG) ? EPOLLERR | EPOLLHUP : 0;
}

/* Lets the time pass that a request or a reply takes. */
static void lag(void)
{
	task_sleep(draw(8) == 0 ? draw(world.plan.lag_ms + 1) : 0);
}

/* Lets the time pass that so many requests wait for a busy server. A path takes a lookup and an open, and a close at the end. */
static void queue(int requests)
{
	if (world.plan.queue_ms)
		task_sleep(requests * world.plan.queue_ms);
}

enum way { BY_DESCRIPTOR = 1, BY_PATH = 0, COMMITTED = 2 };

/* Brings a request to the daemon. Returns 0 when the daemon can handle it, or an errno. */
static int call_begin(enum way way)
{
	lag();
	queue(way & BY_DESCRIPTOR ? 1 : 2);
	while (fault_lasts(FAULT_HANG))
		task_wait(NO_TIME);
	const int64_t until_ms = world.now_ms + COMMIT_MS;

	while ((way & COMMITTED) && fault_lasts(FAULT_CUT) && world.now_ms < until_ms)
		task_wait(until_ms);
	if (service.orphan && ((way & BY_DESCRIPTOR) || world.plan.holding == BY_CLUSTER_HOLD))
		return ENOTCONN;
	if (is_down())
		return ENOENT;
	return (way & COMMITTED) && fault_lasts(FAULT_CUT) ? EIO : 0;
}

/* Brings the reply back, and returns it. */
static int call_end(const char *call, int err)
{
	lag();
	if (err)
		tell("%s: %s fails: %s", name_of(world.self), call, strerror(err));
	return err;
}

static int hold_check(enum way way)
{
	const int err = call_begin(way);

	return err == 0 && (service_has_lost() || service.released) ? ESTALE : err;
}

static int renewal(enum way way)
{
	const int64_t sent_ms = world.now_ms;

	service.renewals++;
	int err = hold_check(way | COMMITTED);

	if (err == 0 && service.ttl_ms)
		service.expiry_ms = world.now_ms + service.ttl_ms;
	if ((err = call_end("a renewal", err)) == 0) {
		tell("%s: the renewal of %" PRId64 " is confirmed", name_of(world.self), sent_ms);
		service.renewed_ms = sent_ms;
		service.heard_ms = world.now_ms;
	}
	return err;
}

/* ---- client/hold.h ---- */

static int hold_renewal(struct hold *hold, enum way way)
{
	const int64_t sent_ms = monotonic_ms();
	const int err = renewal(way);

	if (err == 0)
		hold->since_ms = sent_ms;
	return err;
}

int hold_renew(struct hold *hold)
{
	return hold_renewal(hold, BY_DESCRIPTOR);
}

int hold_renew_token(struct hold *hold, const struct mount *mount, const char *name)
{
	const int err = hold_renewal(hold, BY_PATH);

	queue(1);
	return err;
}

static int look(enum way way)
{
	const int err = call_end("a look", hold_check(way));

	if (err == 0 && service.told_ms > service.session_ms)
		service.session_ms = service.told_ms;
	return err;
}

int hold_look(struct hold *hold)
{
	return look(BY_DESCRIPTOR);
}

int hold_look_token(const struct hold *hold, const struct mount *mount, const char *name)
{
	const int64_t until_ms = world.now_ms + STATUS_MS;

	while (fault_lasts(FAULT_LOAD) && world.now_ms < until_ms)
		task_wait(until_ms);
	const int err = fault_lasts(FAULT_LOAD) ? call_end("a look", EIO) : look(BY_PATH);

	queue(STATUS_READS);
	return err;
}

int hold_term(
	const struct hold *hold, const struct mount *mount, const char *name, int64_t *until_ms)
{
	const int64_t asked_ms = world.now_ms;

	if (!world.plan.session_ms) {
		const int err = call_end("the term", hold_check(BY_PATH));

		return err ? err : ENOTTY;
	}
	if (world.plan.no_ioctls)
		return ENOTTY;
	int err = hold_check(BY_PATH);
	const int64_t term_ms = asked_ms + session_left_ms();

	queue(1);
	if ((err = call_end("the term", err)))
		return err;
	if (term_ms > service.session_ms)
		service.session_ms = term_ms;
	*until_ms = term_ms;
	return 0;
}

static int outcome_write(enum way way, uint32_t outcome)
{
	const int err = hold_check(way);

	if (err == 0)
		service.outcome = outcome;
	return call_end("the outcome", err);
}

int hold_report(const struct hold *hold, uint32_t outcome)
{
	service.reports += world.self == WARDEN;
	return outcome_write(BY_DESCRIPTOR, outcome);
}

int hold_report_token(
	const struct hold *hold, const struct mount *mount, const char *name, uint32_t outcome)
{
	return outcome_write(BY_PATH, outcome);
}

int hold_report_closed(
	const struct hold *hold, const struct mount *mount, const char *name, uint32_t outcome)
{
	demand(!fd_is_open(FD_HOLD), "the hold is reported as closed, but a process has it");
	const int err = hold_check(BY_PATH);

	if (err == 0) {
		tell("the last close is logged");
		service.outcome = outcome;
		service.released = true;
	}
	return call_end("the last close", err);
}

int hold_report_early(
	const struct hold *hold, const struct mount *mount, const char *name, uint32_t outcome)
{
	judge_early(outcome);
	while (fault_lasts(FAULT_LOAD))
		task_wait(NO_TIME);
	const int err = hold_check(COMMITTED);

	if (err == 0 && service.early == OUTCOME_NONE) {
		tell("the early outcome is logged");
		service.early = outcome;
	}
	return call_end("the early outcome", err);
}

void hold_drop(struct hold *hold)
{
	close(hold->fd);
	hold->fd = -1;
}

/* ---- client/lease.h ---- */

int lease_call_show(
	struct lease *lease, const struct mount *mount, const char *names, const char *label)
{
	return world.plan.no_ioctls ? ENOTTY : lease_open(lease, mount, names, label);
}

int lease_call_renew(
	const struct mount *mount, const char *names, const char *label, int64_t ttl_ms)
{
	return world.plan.no_ioctls ? ENOTTY : renewal(BY_PATH);
}

int lease_call_confirm(const struct mount *mount, const char *names, const char *label)
{
	return world.plan.no_ioctls ? ENOTTY : call_end("a confirmation", hold_check(COMMITTED));
}

int lease_look(const struct mount *mount, const char *name, const char *label)
{
	return call_end("a look", hold_check(service_has_lost() ? COMMITTED : BY_PATH));
}

int lease_extend(const struct mount *mount, const char *name, const char *label, int64_t ttl_ms)
{
	return renewal(BY_PATH);
}

int lease_cancel(const struct mount *mount, const char *name, const char *label, uint32_t outcome)
{
	const int err = hold_check(COMMITTED);

	if (err == 0) {
		tell("the lease is released");
		service.released = true;
		service.outcome = outcome;
	}
	return call_end("the release", err);
}

int lease_open(struct lease *lease, const struct mount *mount, const char *names, const char *label)
{
	const int checked = hold_check(BY_PATH);
	const int64_t ttl_ms = service.ttl_ms; /* the reply may be delayed */
	const int err = call_end("an open", checked);

	snprintf(lease->line, sizeof(lease->line), "{\"token\":%d,\"ttl_ms\":%" PRId64 "}",
		err ? 0 : TOKEN, ttl_ms);
	return err;
}

int lease_renew(const struct lease *lease, int64_t ttl_ms)
{
	return renewal(BY_PATH);
}

void lease_close(struct lease *lease)
{
}

enum reentry reenter_find(struct duty *duty, struct job_slots *slots, bool lease)
{
	return REENTRY_FOUND;
}

/* ---- the status and the log ---- */

/* All mounts of a run have the same log. */
int64_t mount_started_ms(const struct mount *mount)
{
	return !world.plan.no_ioctls;
}

int sim_ioctl(void)
{
	return world.plan.session_ms ? -1 : 0;
}

int cluster_detect(const struct mount *mount, bool *cluster)
{
	*cluster = world.plan.session_ms != 0;
	return 0;
}

/* The deadline is that of the host's present session, which may be a later one than the hold's. */
struct cluster_view *cluster_read(const struct mount *mount)
{
	const int64_t asked_ms = world.now_ms;
	const int err = call_begin(BY_PATH);
	const int64_t left_ms = session_left_ms();
	const bool own = service.session_end_ms == NO_TIME;
	char text[96];

	snprintf(text, sizeof(text), "{\"cluster\":{\"state\":\"%s\",\"deadline_ms\":%" PRId64 "}}",
		fault_lasts(FAULT_LOAD) ? "loading" : "serving", left_ms);
	queue(STATUS_READS);
	if ((errno = call_end("the status", err)))
		return NULL;
	if (own)
		service.told_ms = asked_ms + left_ms;
	return cluster_parse(text);
}

struct lock_view *lock_status(const struct mount *mount, const char *name)
{
	const int err = hold_check(BY_PATH);
	char text[128] = "{\"holders\":[]}";

	if (err == 0)
		snprintf(text, sizeof(text),
			"{\"holders\":[{\"token\":%d,\"ttl_ms\":%" PRId64
			",\"remaining_ms\":%" PRId64 "}]}",
			TOKEN, service.ttl_ms, service.expiry_ms - world.now_ms);
	return call_end("the status", err == ESTALE ? 0 : err) ? NULL
							       : lock_decode(json_parse(text));
}

void mount_settle(const struct mount *mount)
{
	call_end("a look", call_begin(BY_PATH));
}

int cluster_catch_up(const struct mount *mount, const char *names)
{
	return call_end("catching up", call_begin(COMMITTED));
}

int cluster_await_release(const struct mount *mount, const char *names, uint64_t token)
{
	return cluster_catch_up(mount, names);
}

struct event *history_last(const struct mount *mount, const char *kind, uint64_t token)
{
	const bool expired = !service.broken && world.now_ms >= service.expiry_ms;
	const bool found = strcmp(kind, "force-break") == 0 ? service.broken
		: strcmp(kind, "stale-break") == 0          ? expired
							    : false;

	return call_end("the log", call_begin(BY_PATH)) == 0 && found ? event_parse("{}") : NULL;
}
