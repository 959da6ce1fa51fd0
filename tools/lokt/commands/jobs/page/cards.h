/* Prints a card, which is a box on the web page, for each job in trouble. A card repeats the job's row of the board, and
 * lists its lock's holders, waiters and freezes. */
#ifndef TOOLS_PAGE_CARDS_H
#define TOOLS_PAGE_CARDS_H

#include "commands/jobs/rows.h"
#include "markup.h"

struct cards {
	struct markup *markup;
	/* The board's rows. page.c may have added a JSON member "description" to their declarations, which the cards
	 * show. */
	const struct job_rows *rows;
	/* True to shorten each card's description and lists, so that the page stays small. */
	bool brief;
};

/* Prints a card on the web page for each of the first `count` rows. A card's HTML anchor contains the index of its
 * row. */
void cards_put(const struct cards *cards, size_t count);

#endif
