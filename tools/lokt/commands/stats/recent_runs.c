/* See recent_runs.h. */
#include "recent_runs.h"

#include <stdlib.h>
#include <string.h>

/* Returns a new timeline entry for `run`. `fresh` is true if run::at_ms is the time of the event just read. If that
 * time is before the previous one, the clock was set back, and the step is added to recent_runs::stepped_ms. */
static struct recent_run entry_make(struct recent_runs *recent, const struct run *run, bool fresh)
{
	if (fresh && run->at_ms < recent->latest_ms)
		recent->stepped_ms += recent->latest_ms - run->at_ms;
	if (fresh)
		recent->latest_ms = run->at_ms;
	return (struct recent_run){
		run->at_ms + recent->stepped_ms - (run->waited_ms > 0 ? run->waited_ms : 0),
		++recent->orders, *run};
}

/* Returns the pending entry for the same hold or freeze as `run`, or NULL. */
static struct recent_run *pending_find(struct recent_runs *recent, const struct run *run)
{
	for (size_t i = 0; i < recent->npending; i++) {
		const struct run *own = &recent->pending[i].run;

		if (run_is_freeze(run) ? own->state == RUN_FREEZING &&
					strcmp(own->names, run->names) == 0 &&
					strcmp(own->label, run->label) == 0
				       : own->state == RUN_GRANTED && own->token == run->token)
			return &recent->pending[i];
	}
	return NULL;
}

/* Adds a pending entry for `run`. If the list is full, the entry replaces the oldest grant that status.json has not
 * confirmed as still held. */
static void pending_add(struct recent_runs *recent, const struct run *run, bool fresh)
{
	struct recent_run *entry = NULL;

	if (recent->npending < RECENT_RUNS_PENDING)
		entry = &recent->pending[recent->npending++];
	else
		for (struct recent_run *old = recent->pending;
			old < recent->pending + RECENT_RUNS_PENDING; old++)
			if (old->run.state == RUN_GRANTED && (!entry || old->order < entry->order))
				entry = old;
	if (entry)
		*entry = entry_make(recent, run, fresh);
}

static void pending_remove(struct recent_runs *recent, struct recent_run *entry)
{
	*entry = recent->pending[--recent->npending];
}

static void ended_add(struct recent_runs *recent, struct recent_run entry)
{
	recent->ended[recent->nended++ % RECENT_RUNS_ENDED] = entry;
}

/* Adds a refusal. Refusals with the same reason share one entry until something else happens at the lock, because a job
 * that polls would otherwise fill the timeline. */
static void refusal_add(struct recent_runs *recent, const struct run *run)
{
	for (size_t back = 1; back <= recent->refusals && back <= RECENT_RUNS_ENDED; back++) {
		struct run *own = &recent->ended[(recent->nended - back) % RECENT_RUNS_ENDED].run;

		if (strcmp(own->reason, run->reason) != 0)
			continue;
		own->count += run->count;
		own->held_ms = run->at_ms > own->at_ms ? run->at_ms - own->at_ms : 0;
		if (run->waited_ms > own->waited_ms)
			own->waited_ms = run->waited_ms;
		if (strcmp(own->owner, run->owner) != 0)
			strcpy(own->owner, "(several)");
		if (strcmp(own->host, run->host) != 0)
			*own->host = '\0';
		if (own->pid != run->pid)
			own->pid = 0;
		return;
	}
	ended_add(recent, entry_make(recent, run, true));
	recent->refusals++;
}

/* Returns how long a freeze lasted, given that its end was logged at `end_ms`. If the freeze expired earlier, the
 * expiry counts, because a daemon that was down logs the end late. */
static int64_t freeze_length(const struct run *freeze, int64_t end_ms)
{
	if (freeze->expires_ms && freeze->expires_ms < end_ms)
		end_ms = freeze->expires_ms;
	return end_ms > freeze->at_ms ? end_ms - freeze->at_ms : 0;
}

/* Handles the end of a hold or freeze: moves its entry from `pending` to `ended`, or makes a new entry if its beginning
 * was not read. Drops the run if it ended before --since (`early`), or if its grant was undone. */
static void end_add(struct recent_runs *recent, const struct run *run, bool early)
{
	struct recent_run *entry = pending_find(recent, run);

	if (entry)
		run_update(&entry->run, run);
	if (entry && run_is_freeze(run))
		entry->run.held_ms = freeze_length(&entry->run, run->at_ms);
	if (!early && !run->returned)
		ended_add(recent, entry ? *entry : entry_make(recent, run, false));
	if (entry)
		pending_remove(recent, entry);
}

/* Begins a freeze, or extends the one in force. */
static void freeze_add(struct recent_runs *recent, const struct run *run)
{
	struct recent_run *entry = pending_find(recent, run);

	if (!entry) {
		pending_add(recent, run, true);
	} else if (entry->run.expires_ms < run->at_ms) { /* the log lacks the old freeze's end */
		*entry = entry_make(recent, run, true);
	} else {
		entry->run.expires_ms = run->expires_ms;
		strcpy(entry->run.detail, run->detail);
	}
}

/* Adds a current hold or freeze from status.json: updates its pending entry, or makes one if the log no longer has its
 * beginning. Holders beyond RECENT_RUNS_OPEN are left out. */
static void present_add(struct recent_runs *recent, const struct run *run)
{
	struct recent_run *entry = pending_find(recent, run);

	if (run->state == RUN_HELD && recent->holders++ >= RECENT_RUNS_OPEN) {
		if (entry)
			pending_remove(recent, entry);
	} else if (entry) {
		run_update(&entry->run, run);
		if (run->state == RUN_FROZEN && run->at_ms > entry->run.at_ms) /* extended */
			entry->run.held_ms += run->at_ms - entry->run.at_ms;
	} else {
		pending_add(recent, run, false);
	}
}

void recent_runs_add(struct recent_runs *recent, const struct run *run, bool early)
{
	if (run->state != RUN_REFUSED)
		recent->refusals = 0;
	switch (run->state) {
	case RUN_REFUSED:
		if (!early)
			refusal_add(recent, run);
		break;
	case RUN_WAITING:
		if (recent->waiters++ < RECENT_RUNS_OPEN)
			pending_add(recent, run, true);
		break;
	case RUN_GRANTED: pending_add(recent, run, true); break;
	case RUN_OUTCOME: break; /* the hold's end or status repeats the outcome */
	case RUN_FREEZING: freeze_add(recent, run); break;
	case RUN_HELD:
	case RUN_FROZEN: present_add(recent, run); break;
	default: end_add(recent, run, early);
	}
}

static int order_compare(const void *left, const void *right)
{
	const struct recent_run *a = *(const struct recent_run *const *)left;
	const struct recent_run *b = *(const struct recent_run *const *)right;

	if (a->asked_ms != b->asked_ms)
		return a->asked_ms < b->asked_ms ? -1 : 1;
	return (a->order > b->order) - (a->order < b->order);
}

/* Adds a finished run to recent_runs::shown, which keeps only the newest RECENT_RUNS_ENDED of them. */
static void over_show(struct recent_runs *recent, const struct recent_run *entry)
{
	if (recent->count < RECENT_RUNS_ENDED)
		recent->shown[recent->count++] = entry;
	else if (order_compare(&entry, &recent->shown[0]) > 0)
		recent->shown[0] = entry;
	qsort(recent->shown, recent->count, sizeof(*recent->shown), order_compare);
}

void recent_runs_close(struct recent_runs *recent, int64_t since_ms)
{
	const struct recent_run *const end = recent->pending + recent->npending;

	for (size_t i = 0; i < recent->nended && i < RECENT_RUNS_ENDED; i++)
		over_show(recent, &recent->ended[i]);
	for (const struct recent_run *entry = recent->pending; entry < end; entry++)
		if (!run_is_open(&entry->run) && entry->run.at_ms >= since_ms)
			over_show(recent, entry);
	for (const struct recent_run *entry = recent->pending; entry < end; entry++)
		if (run_is_open(&entry->run) && recent->count < RECENT_RUNS_SHOWN)
			recent->shown[recent->count++] = entry;
	qsort(recent->shown, recent->count, sizeof(*recent->shown), order_compare);
	recent->omitted =
		(recent->holders > RECENT_RUNS_OPEN ? recent->holders - RECENT_RUNS_OPEN : 0) +
		(recent->waiters > RECENT_RUNS_OPEN ? recent->waiters - RECENT_RUNS_OPEN : 0);
}
