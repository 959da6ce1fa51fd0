/* While the log cannot be written, saves the lines that report ended holds in the carry, so that the next server still
 * has them. See journal.h and struct debt. */
#include <string.h>

#include "core/base/scan.h"
#include "journal.h"

static bool debt_is_current(const struct journal *journal)
{
	const struct chain_head *after = &journal->debt->after, *head = &journal->chain.head;

	return after->seq == head->seq && strncmp(after->h, head->h, CHAIN_HEX) == 0;
}

/* Saves a record about a hold in the carry. The end of a lease is left out, since the request to end it fails while the
 * log cannot be written. If there is no room or memory for the record, an ended hold comes back after a crash, and
 * lasts until its file is closed. */
void journal_debt_add(struct journal *journal, const struct record *record)
{
	struct debt *debt = journal->debt;
	struct text *line = &journal->batch;

	if (!debt || !record->token || !record_is_state(record->kind) ||
		(record->hold == HOLD_LEASE && record->kind != RECORD_OUTCOME))
		return;
	if (!debt_is_current(journal)) {
		debt->len = 0;
		in_this_order();
		debt->after = journal->chain.head;
	}
	line->len = 0;
	line->failed = false;
	text_put(line, "{\"seq\":0");
	record_write(record, journal->host, line);
	text_put(line, "}");
	if (line->failed || line->len > sizeof(debt->lines) - debt->len)
		return;
	memcpy(debt->lines + debt->len, line->data, line->len);
	in_this_order();
	debt->len += line->len;
}

void journal_debt_take(struct journal *journal, struct debt *debt)
{
	struct record record;

	journal->debt = debt;
	if (!debt || !debt_is_current(journal) || debt->len > sizeof(debt->lines))
		return;
	struct scan scan = {.at = debt->lines, .end = debt->lines + debt->len};

	journal->debt = NULL; /* so that journal_owe() does not save these lines again */
	while (scan.at < scan.end) {
		record_init(&record, RECORD_KINDS, 0);
		if (record_read(&scan, &record, NULL, NULL) != OK || record.kind == RECORD_KINDS)
			break;
		if (engine_replay(journal->engine, &record) == OK)
			journal_owe(journal, &record);
	}
	journal->debt = debt;
}
