/* Prints a card on the web page for each job in trouble. A card has the texts of the job's row, and lists its holders,
 * waiters and freezes. */
#ifndef TOOLS_PAGE_CARDS_H
#define TOOLS_PAGE_CARDS_H

#include "commands/jobs/rows.h"
#include "markup.h"

struct cards {
	struct markup *markup;
	/* The board's rows. The declaration of a row may have an added member "description". */
	const struct job_rows *rows;
	bool brief; /* cut the descriptions and the lists, to keep the page small */
};

/* Prints a card for each of the first `count` rows. The anchor of a card is the index of its row. */
void cards_put(const struct cards *cards, size_t count);

#endif
