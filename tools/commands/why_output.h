/* The output of a failed job, for the text of `lokt why`: its last lines, or where to find them. */
#ifndef TOOLS_WHY_OUTPUT_H
#define TOOLS_WHY_OUTPUT_H

#include <cjson/cJSON.h>

struct mount;
struct reasons;

/* Prints that for the last run of each watched job of a name. `records` is jobs.json, or NULL. It removes the caller's kept
 * lines if they are of an earlier run. */
void why_output_print(
	const struct mount *mount, const struct reasons *reasons, const cJSON *records);

#endif
