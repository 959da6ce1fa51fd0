/* Collects the first few items of a long list, and formats them for a message as "a, b and 3 more". */
#ifndef FS_SAMPLE_H
#define FS_SAMPLE_H

#define SAMPLE_SHOWN 2
#define SAMPLE_ITEM 64 /* the size of one stored item; longer items are truncated */
#define SAMPLE_TEXT (SAMPLE_SHOWN * SAMPLE_ITEM + 32)

/* The first few items of a list, and the list's length. It starts as all zeros. */
struct sample {
	char items[SAMPLE_SHOWN][SAMPLE_ITEM];
	unsigned count; /* the number of items added, including those not stored */
};

/* Counts an item, and stores it if it is among the first SAMPLE_SHOWN. A byte that could control a terminal becomes
 * '?'. */
void sample_add(struct sample *sample, const char *item);

/* Writes the items as "a, b and 3 more", or "" if there are none. */
void sample_spell(const struct sample *sample, char text[SAMPLE_TEXT]);

#endif
