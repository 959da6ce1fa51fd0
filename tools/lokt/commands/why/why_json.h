/* Prints the answer of `lokt why --json`: the mount's own JSON, with the notes that the command has made on its structs. */
#ifndef TOOLS_WHY_JSON_H
#define TOOLS_WHY_JSON_H

struct advice;
struct job_rows;
struct lock_view;
struct reasons;

/* Prints the answer for a name or a file. `trouble` has the name's jobs that are in trouble. */
void why_json_print(
	const struct reasons *reasons, const struct job_rows *trouble, const struct advice *advice);

/* Prints the answer for the prefix in `status`. `locks` are its names that are in use. */
void why_json_print_prefix(
	const struct lock_view *status, const struct lock_view *locks, const struct advice *advice);

#endif
