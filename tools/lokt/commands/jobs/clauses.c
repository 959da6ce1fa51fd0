/* See clauses.h. */
#include "clauses.h"

#include <inttypes.h>
#include <string.h>

#include "base/duration.h"
#include "client/mount/label.h"
#include "client/view/view.h"
#include "explain/event.h"
#include "explain/named.h"

const char *since_text(const struct job_row *row, int64_t ms)
{
	return duration_coarse(row->now_ms - ms);
}

const char *left_text(int64_t ms)
{
	char text[DURATION_TEXT];

	duration_abridge(text, sizeof(text), ms);
	return str("%s", text);
}

const struct party *own_party(const struct job_row *row, const struct party *first)
{
	view_each_in(party, first)
		if (job_row_owns(row, party))
			return party;
	return nullptr;
}

/* Returns the text that names the owner of a hold or a freeze, without the suffix that `guard --grace` adds to a
 * label. */
static const char *owner_text(const char *label, int64_t uid)
{
	return str("%s", label_who(str("%.*s", (int)label_base_len(label), label), uid).text);
}

const char *holders_clause(const struct job_row *row, bool obstacle)
{
	const struct lock_view *lock = row->lock;
	const struct party *holder = lock->holder;

	if (lock->holders && named_is_pool(lock))
		return str("%d of %d slots%s", named_count(lock).held, named_count(lock).all,
			obstacle ? " in use" : "");
	if (holder->slots > 1)
		return str("%" PRId64 " of %" PRId64 " slots%s", lock->used, holder->slots,
			obstacle ? " in use" : "");
	if (lock->nholders > 1)
		return str("%d share it", lock->nholders);
	return str_if(lock->holders, "%s%s for %s%s", owner_text(holder->by.owner, holder->by.uid),
		obstacle ? " holds it" : "", duration_coarse(holder->age_ms),
		str_opt(": ", holder->reason));
}

const char *reboot_clause(const struct job_row *row)
{
	return str_if(row->lost, "lock stays %s more; %s has rebooted",
		duration_coarse(row->lost->left_ms), row->lost->by.host_name);
}

const char *running_clause(const struct job_row *row)
{
	const struct party *run = own_party(row, row->lock->holders);

	if (!row->record->watched || !run || row->lock->nholders > 1)
		return "";
	if (run->state == PARTY_LEASE)
		return "";
	/* The run has ended, and only processes that it left behind still hold the lock. */
	if (row->last->token == run->token)
		return "";
	return str("running %s%s", duration_coarse(run->age_ms), str_opt(": ", run->reason));
}

const char *waiters_clause(const struct job_row *row)
{
	const int count = row->lock->nwaiters;

	return str_if(count > 0, "%d %s", count, count == 1 ? "waits" : "wait");
}

const char *freeze_clause(const struct job_row *row, bool blame)
{
	const struct freeze_view *freeze = row->freeze;

	return str_if(freeze, "frozen%s for %s more%s",
		str_if(blame, " by %s", owner_text(freeze->by.owner, freeze->by.uid)),
		left_text(freeze->left_ms),
		str_opt(": ", *freeze->reason ? freeze->reason : freeze->label));
}

const char *ending_clause(const struct job_row *row)
{
	const struct last_run *last = row->last;
	char text[ENDING_TEXT];

	if (last->result == LAST_NONE || last->result == LAST_OK)
		return "";
	ending_spell(text, ending_outcome(last->ending), last->result == LAST_FAILED, last->event,
		last->reason);
	return str("%s", text);
}

const char *failures_clause(const struct job_row *row)
{
	const int64_t failures = row->record->failures;
	const char *since = since_text(row, row->ended_ms);

	if (row->last->result != LAST_FAILED)
		return "an earlier run failed";
	if (failures > 1)
		return str("failed %" PRId64 " times, last %s ago", failures, since);
	return str("failed %s ago", since);
}

const char *untold_clause(const struct job_row *row)
{
	if (row->last->result == LAST_UNTOLD)
		return str("ended without an exit code %s ago", since_text(row, row->ended_ms));
	return "an earlier run ended without an exit code";
}

static const char *refusal_phrase(const char *reason)
{
	static const char *const phrases[][2] = {{"held", "it was held"},
		{"frozen", "it was frozen"}, {"timeout", "its wait timed out"},
		{"cancelled", "its wait was cancelled"}, {"limit", "a limit was reached"}};

	for (size_t i = 0; i < sizeof(phrases) / sizeof(phrases[0]); i++)
		if (strcmp(reason, phrases[i][0]) == 0)
			return phrases[i][1];
	return refusal_of_terms(reason) ? refusal_of_terms(reason) : reason;
}

bool refusal_lasts(const struct job_row *row)
{
	return refusal_of_terms(row->record->watch.refusal);
}

const char *overlap_clause(const struct job_row *row)
{
	const int64_t refused_ms = row->record->watch.refused_ms;
	const struct party *holder = row->lock->holders;

	if (!holder || refused_ms <= row->ended_ms || refused_ms < stamp_ms(holder->acquired_ts))
		return "";
	return str("a start was skipped %s ago", since_text(row, refused_ms));
}

const char *skip_clause(const struct job_row *row)
{
	const int64_t refused_ms = row->record->watch.refused_ms;
	const struct party *holder = row->lock->holders;

	if (refused_ms <= row->ended_ms)
		return "";
	if (holder && !refusal_lasts(row) && stamp_ms(holder->acquired_ts) <= refused_ms)
		return clauses("skipped", holders_clause(row, true));
	return str("skipped %s ago: %s", since_text(row, refused_ms),
		refusal_phrase(row->record->watch.refusal));
}
