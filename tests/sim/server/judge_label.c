/* Checks which freezes block a request, and which ones it bypasses with the option `ignore`. Also checks the reasons that
 * holders give for their holds. See judge.h. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "entry.h"
#include "judge.h"
#include "named.h"
#include "story.h"

static bool covers(const struct freeze_seen *freeze, const struct wish *wish)
{
	const size_t len = strcspn(freeze->name, "*");

	for (unsigned i = 0; freeze->name[len] && i < wish->n_names; i++)
		if (strncmp(wish->names[i], freeze->name, len) == 0)
			return true;
	return strcmp(freeze->name, "@all") == 0 || wish_index(wish, freeze->name) >= 0;
}

/* Root owns the mount, and no name is declared. */
static bool opens(const struct freeze_seen *freeze, const struct wish *wish)
{
	return wish->ignore[0] && strcmp(wish->ignore, freeze->label) == 0 &&
		(wish->uid == 0 || wish->uid == freeze->uid);
}

/* Returns true if at this line (NONE: now) a wish met a freeze that it opens, or with `opened` false one that it does not. */
static bool meets(const struct wish *wish, uint64_t seq, bool opened)
{
	for (unsigned i = 0; i < world->judge.n_freezes; i++) {
		const struct freeze_seen *freeze = &world->judge.freezes[i];

		if (freeze->seq < seq && (!freeze->ended || freeze->ended_seq > seq) &&
			covers(freeze, wish) && opens(freeze, wish) == opened)
			return true;
	}
	return false;
}

bool freezes_bar(const struct wish *wish)
{
	return meets(wish, NONE, false) || wish_is_short(wish);
}

bool freezes_passed(const struct wish *wish)
{
	return meets(wish, NONE, true);
}

bool may_overtake(const struct wish *wish, const struct wish *earlier, uint64_t seq)
{
	return meets(wish, seq, true) && meets(earlier, seq, false);
}

const char *reason_written(const struct thread *thread)
{
	return thread->op == OP_WRITE && strncmp(thread->text, "reason ", 7) == 0 ? thread->text + 7
										  : NULL;
}

/* A line whose sync has failed is taken back. */
void reason_logged(const struct log_entry *entry)
{
	struct hold *hold = hold_of_token(entry->token);

	if (!hold || hold->ended) {
		fail("the log gives token %llu a reason, which is not held",
			(unsigned long long)entry->token);
		return;
	}
	if (hold->reason_seq && !world->judge.failed_ns)
		fail("the %s gets a second reason", hold_shown(hold));
	hold->reason_seq = entry->seq;
	strcpy(hold->reason, entry->detail);
}

void reason_answered(const struct process *process, const struct thread *thread, int err)
{
	const struct hold *hold = thread->file->hold ? thread->file->hold : thread->file->lease;
	const bool same = strcmp(hold->reason, reason_written(thread)) == 0;
	bool ok = false;

	switch (err) {
	case 0: ok = hold->reason_seq && same && !thread->was_lost; break;
	case EEXIST: ok = hold->reason_seq && !same; break;
	case ESTALE: ok = hold->ended; break;
	case EINTR:
	case ECONNABORTED: ok = true; break;
	default: break;
	}
	if (!ok && !log_failed(thread->asked_ns))
		fail("%d writes '%s' to the %s and is told '%s'", process->pid, thread->text,
			hold_shown(hold), err ? strerror(err) : "ok");
}

void reason_read(
	const struct process *process, const struct hold *hold, const char *data, size_t len)
{
	char member[32];
	const int size = snprintf(member, sizeof(member), "\"reason\":\"%s\"", hold->reason);

	if (hold->reason_seq && !hold->ended && !log_failed(0) &&
		!memmem(data, len, member, (size_t)size))
		fail("%d has the %s and does not read its reason", process->pid, hold_shown(hold));
}
