/* See findings.h. */
#include "findings.h"

#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "fs/system/message.h"
#include "journal.h"

void findings_aside(struct journal *journal, struct effects *fx)
{
	struct damage *damage = &journal->disk.damage;
	struct record *record;

	if (damage->count == 0)
		return;
	record = journal_record(journal, fx, RECORD_CORRUPT_BREAK);
	record->count = damage->bytes;
	snprintf(record->detail, sizeof(record->detail), damage->count > 1 ? "%.80s+%u" : "%.80s",
		damage->name, damage->count - 1);
	damage->count = 0;
	damage->bytes = 0;
}

/* Warns the operator of lost or replaced lines. */
static void damage_tell(const struct journal *journal, const struct recovery *found)
{
	const struct damage *damage = &journal->disk.damage;
	char what[64] = "it is not the log that was last written here", more[32] = "";

	if (found->missing > 0)
		snprintf(what, sizeof(what), "the last %llu lines are missing",
			(unsigned long long)found->missing);
	if (damage->count > 1)
		snprintf(more, sizeof(more), " and %u more", damage->count - 1);
	message(LOG_WARNING,
		"the log in %s is damaged: %s. Locks recorded only in the lost lines are gone, and "
		"token numbers skip ahead%s%s%s",
		journal->disk.path, what, damage->count > 0 ? ". Saved as " : "",
		damage->count > 0 ? damage->name : "", more);
}

/* What of the log is not what it was, and where it went. */
static void damage_record(struct journal *journal, struct effects *fx, const struct recovery *found)
{
	struct record *record;

	if (found->missing > 0 && found->unsynced)
		message(LOG_NOTICE,
			"the machine was not shut down cleanly, as in a power failure: "
			"the log in %s lacks its last, unsynced lines, and token numbers skip ahead",
			journal->disk.path);
	else if ((found->missing > 0 || found->another) && !journal->shortfall)
		damage_tell(journal, found);
	findings_aside(journal, fx);
	if (found->missing > 0 || found->another) {
		record = journal_record(journal, fx, RECORD_CORRUPT_BREAK);
		record->count = found->missing;
		strcpy(record->detail, found->missing ? "end-missing" : "another-log");
	}
}

void findings_record(struct journal *journal, struct effects *fx, int signal)
{
	const struct recovery *found = &journal->found;
	struct record *record;

	if (signal < 0) {
		record = journal_record(journal, fx, RECORD_START);
		recovery_text(found, record->detail);
		if (found->boot[0])
			message(LOG_INFO, "read the log in %s: %s", journal->disk.path,
				record->detail);
	}
	damage_record(journal, fx, found);
	if (signal >= 0 || (found->boot[0] && found->running)) {
		record = journal_record(journal, fx, RECORD_RECOVER);
		record->count = found->holds;
		record->signal = signal > 0 ? signal : 0;
	}
}
