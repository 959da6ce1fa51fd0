/* One file of declared/, as lokt declare and an import read and change it. `dir` is a descriptor of that folder. */
#ifndef TOOLS_DECLARE_FILE_H
#define TOOLS_DECLARE_FILE_H

#include <limits.h>

#include <cjson/cJSON.h>

#include "core/base/spec.h"

struct mount;

#define DESCRIPTION_MAX 1024 /* the longest description of a declaration, in bytes */

struct declared_file {
	char name[NAME_MAX + 1]; /* the file's name in declared/; "" if the mount lacks the file */
	struct terms terms;
	uint32_t uid, gid, mode;
	size_t len; /* the length of `description` in bytes; the description may have any bytes */
	char description[DESCRIPTION_MAX];
};

/* Fills in a file from an element of "declared" in jobs.json, and reads its description. Returns 0, or the errno of that read. */
int declared_load(struct declared_file *file, int dir, const cJSON *json);

/* Returns the element of "declared" in jobs.json with exactly this name or prefix, or NULL. */
const cJSON *declared_named(const cJSON *jobs, const char *pattern);

/* Returns true if two files declare the same, however their names spell the terms. */
bool declared_equal(const struct declared_file *a, const struct declared_file *b);

/* Changes the declaration `old` into `new`, or creates `new` if `old` is NULL. The change takes several steps. No step
 * admits a user whom both versions exclude, or excludes a user whom both admit. Returns CODE_OK, or another exit code after
 * a message. */
int declared_put(const struct mount *mount, int dir, const struct declared_file *old,
	const struct declared_file *new);

/* Says why the mount has just refused a change of a declaration to these terms. Returns the exit code. */
int declared_refuse(const struct mount *mount, const struct terms *terms, int err);

/* Writes a time in the largest unit that keeps it exact, such as "26h". */
void overdue_spell(char out[32], uint64_t ms);

#endif
