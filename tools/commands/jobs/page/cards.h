/* The jobs in trouble as cards: the words of the table, and the holders, waiters and freezes in full. */
#ifndef TOOLS_PAGE_CARDS_H
#define TOOLS_PAGE_CARDS_H

#include "commands/jobs/rows.h"
#include "markup.h"

struct cards {
	struct markup *markup;
	const struct job_rows *rows; /* their declarations may have a member "description" */
	bool brief; /* cut the descriptions and the lists, to keep the page small */
};

/* Prints a card for each of the first `count` rows. The anchor of a card is the index of its row. */
void cards_put(const struct cards *cards, size_t count);

#endif
