/* The output of a failed job, for the text of `lokt why`: its last lines, or where to find them. */
#ifndef TOOLS_WHY_OUTPUT_H
#define TOOLS_WHY_OUTPUT_H

#include <cjson/cJSON.h>

struct mount;
struct reasons;

/* For each watched job of the name in `reasons` whose last run did not succeed, prints that run's last lines of output, or
 * where to find them. `records` is jobs.json, or NULL. Also removes the caller's saved output (client/kept.h) if it is from
 * an earlier run. */
void why_output_print(
	const struct mount *mount, const struct reasons *reasons, const cJSON *records);

#endif
