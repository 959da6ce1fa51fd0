/* Provides a fast allocator for cJSON, whose memory lasts while one line of the database log is handled. Every node parses
 * every line, and malloc(3) would take most of that time. */
#ifndef ITEMS_SCRATCH_H
#define ITEMS_SCRATCH_H

/* Makes cJSON allocate through this module. Call it before any thread starts. */
void scratch_init(void);

/* Between these two, all that cJSON allocates for this thread lasts only until scratch_end(). It is freed as usual, with
 * cJSON_Delete() or cJSON_free(). Only one thread at a time may call them. */
void scratch_begin(void);
void scratch_end(void);

#endif
