/* Collects the first few items of a long list, and formats them for a message as "a, b and 3 more". */
#ifndef FS_SAMPLE_H
#define FS_SAMPLE_H

#define SAMPLE_SHOWN 2
#define SAMPLE_ITEM 64 /* room for one of them; longer ones are cut */
#define SAMPLE_TEXT (SAMPLE_SHOWN * SAMPLE_ITEM + 32)

/* Starts as {0}. */
struct sample {
	char items[SAMPLE_SHOWN][SAMPLE_ITEM];
	unsigned count; /* of all that were added */
};

/* Adds one. A byte that could steer a terminal becomes '?'. */
void sample_add(struct sample *sample, const char *item);

/* Writes them; "" if there are none. */
void sample_spell(const struct sample *sample, char text[SAMPLE_TEXT]);

#endif
