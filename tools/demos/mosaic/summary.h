/* The figures of a run: one line a second while it lasts, and a summary at the end. */
#ifndef MOSAIC_SUMMARY_H
#define MOSAIC_SUMMARY_H

struct run;

/* Appends a line to mosaic.stats.jsonl. Errors are ignored. */
void summary_write(const struct run *run);

/* Scripts read what this prints into a pipe, so those words must not change. A terminal gets more explanation. */
void summary_print(const struct run *run);

#endif
