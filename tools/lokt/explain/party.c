/* See party.h. */
#include "party.h"

#include <inttypes.h>
#include <string.h>

#include "base/duration.h"
#include "base/output.h"
#include "base/str.h"
#include "client/hold.h"
#include "client/mount/label.h"
#include "client/view/view.h"
#include "named.h"
#include "ranges.h"

const char *who_text(const struct origin *by)
{
	return str("%s", who_of(by).text);
}

const char *who_cell(const struct origin *by)
{
	return output_width() > 0 ? who_text(by) : by->owner;
}

const char *host_text(const struct origin *by)
{
	return str_opt(" on ", by->host);
}

const char *process_text(const struct party *party)
{
	if (party_has_lease(party))
		return str("lease%s", host_text(&party->by));
	if (party->pid > 0)
		return str("pid %" PRId64 "%s", party->pid, host_text(&party->by));
	return str("a process that the daemon cannot see%s", host_text(&party->by));
}

const char *group_text(const struct party *party)
{
	const struct pool_slots *pool = party->pools;

	return pool && view_count(party->group) == 1 + view_count(pool->slots) ? "" : party->names;
}

const char *numbers_text(const struct party *party, const char *name)
{
	uint32_t numbers[SLOTS_MOST];
	const size_t count = slots_read(numbers, party, name), take = (size_t)party->take;
	char text[SLOTS_TEXT] = "";

	for (size_t i = 0; i < count; i++) {
		const char *glue = i % take ? "," : " ";
		size_t last = i;

		while (last + 1 < count && (last + 1) % take &&
			numbers[last + 1] == numbers[last] + 1)
			last++;
		text_append(text, sizeof(text), "%s%" PRIu32, i ? glue : "", numbers[i]);
		if (last - i < 2)
			continue;
		text_append(text, sizeof(text), "-%" PRIu32, numbers[last]);
		i = last;
	}
	return str_if(count > 0, "%s", text);
}

const char *slots_text(const struct party *party)
{
	const char *numbers = numbers_text(party, NULL);
	const char *names = "";

	view_each(pool, party, pools)
		names = str_join(" ", names, named_slots_text(party, pool->pool));
	if (*names)
		return str("slot%s %s", strpbrk(names, ", ") ? "s" : "", names);
	if (*numbers)
		return str("slot%s %s", strpbrk(numbers, ", -") ? "s" : "", numbers);
	return str_if(party->take > 1, "%" PRId64 " slots", party->take);
}

const char *terms_text(const struct party *waiter)
{
	const bool waits = waiter->state == PARTY_WAITS;

	return str_join(", ", str_if(waiter->first, "put first"),
		str_if(waits && waiter->for_lease, "for a lease"),
		str_if(waits && waiter->take > 1, "takes %" PRId64 " slots", waiter->take),
		str_if(waiter->every_ms > 0, "every %s", duration_text(waiter->every_ms)),
		str_if(waiter->retry_ms > 0, "retry %s", duration_text(waiter->retry_ms)),
		str_opt("ignores ", waiter->ignore), str_if(waiter->latest, "latest"),
		ranges_text(waiter));
}

const char *holder_reason_text(const struct party *holder)
{
	return str_if(*holder->reason, "reason \"%s\"", holder->reason);
}

const char *keeper_text(const struct party *holder)
{
	const int more = view_count(holder->keepers) - 1;

	switch (holder->state) {
	case PARTY_HOLDS:
		return str_if(holder->dead && *holder->call,
			"its process has ended; another inherited the file");
	case PARTY_INHERITED:
		return str("inherited from pid %" PRId64 "%s%s", holder->by.pid,
			holder->dead ? ", which has ended" : "",
			str_if(more > 0, ", also by %d more", more));
	case PARTY_UNSEEN:
		return str("its process %s; one that you cannot see inherited it",
			holder->dead ? "has ended" : "closed it");
	case PARTY_ORPHAN:
		return str("taken on an earlier mount, %s has it open",
			holder->kept_by > 0 ? str("process %" PRId64 " still", holder->kept_by)
					    : "a process that cannot be seen");
	case PARTY_LOST_RUN: return "its host has rebooted, so the run is lost";
	default: return "";
	}
}

const char *holder_text(const struct party *holder)
{
	const char *details = str_join(", ", process_text(holder), slots_text(holder),
		ranges_text(holder), duration_text(holder->age_ms),
		str_if(holder->left_ms >= 0, "expires in %s", duration_text(holder->left_ms)),
		holder_reason_text(holder), str_opt("as ", group_text(holder)),
		keeper_text(holder));

	return str("held by %s (%s)", who_text(&holder->by), details);
}

const char *outcome_text(struct ending ending)
{
	if (ending.signal > 0)
		return str("killed by signal %" PRId64, ending.signal);
	return str_if(ending.exit >= 0, "exited with %" PRId64, ending.exit);
}
