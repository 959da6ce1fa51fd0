/* The rows of the board as cards: the words of the table, and the holders, waiters and freezes in full. */
#ifndef TOOLS_PAGE_CARDS_H
#define TOOLS_PAGE_CARDS_H

#include "commands/jobs/rows.h"
#include "markup.h"

struct cards {
	struct markup *markup;
	const struct job_rows *rows; /* their declarations may have a member "description" */
	bool brief; /* cut the descriptions and the lists, to keep the page small */
};

/* Prints the part `heading` and the rows from `first` up to `end`, unless there are none. The anchor of a card is the index
 * of its row. */
void cards_put(const struct cards *cards, const char *heading, size_t first, size_t end);

#endif
