/* Provides a fast allocator for cJSON, whose memory lasts while one line of the database log is handled. Every node parses
 * every line, and malloc(3) would take most of that time. */
#ifndef ITEMS_SCRATCH_H
#define ITEMS_SCRATCH_H

/* Installs this module's allocator in cJSON. Call it before any thread starts. */
void scratch_init(void);

/* Between scratch_begin() and scratch_end(), this thread's cJSON allocations come from a temporary buffer. Free them as
 * usual, with cJSON_Delete() or cJSON_free(), before scratch_end(). Only one thread at a time may use the buffer. */
void scratch_begin(void);
void scratch_end(void);

#endif
