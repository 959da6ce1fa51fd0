/* Prints the board of `lokt jobs` as a table or as JSON. All functions return false if memory runs out. */
#ifndef TOOLS_JOBS_PRINT_H
#define TOOLS_JOBS_PRINT_H

#include "rows.h"
#include "sample.h"

/* Prints the rows as a table, or nothing if there are no rows. Returns false if memory runs out. */
bool job_rows_print(const struct job_rows *rows);

/* Adds the rows to the JSON object `object`, as an array named `key`. Returns false if memory runs out. */
bool job_rows_add_json(struct cJSON *object, const char *key, const struct job_rows *rows);

/* Prints the board as one JSON object. `more` is the number of rows that were left out, which --all would show. Returns
 * false if memory runs out. */
bool job_rows_print_json(const struct job_rows *rows, const struct sample *sample, size_t more);

#endif
