/* The verdict of a scenario: what was to be seen of it, and whether it was. */
#ifndef MOSAIC_FINDINGS_H
#define MOSAIC_FINDINGS_H

#include <stdbool.h>

struct run;
struct verdict;

/* Prints a line for each event that the plan and the scenario expect. Call it when no worker is left. Returns true if all
 * of them were seen, or if none is expected. */
bool findings_print(const struct run *run, const struct verdict *verdict);

#endif
