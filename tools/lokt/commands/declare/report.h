/* Prints the output of `lokt declare`. */
#ifndef TOOLS_DECLARE_REPORT_H
#define TOOLS_DECLARE_REPORT_H

#include <stdbool.h>

#include <stdint.h>

#include "client/view/view.h"

struct mount;
struct terms;

/* Prints the declaration of `pattern`, a name or a prefix. If `pattern` is NULL, prints all declarations. */
void declared_print(
	const struct mount *mount, const struct records *jobs, const char *pattern, bool json);

/* Says whether the changed declaration `name` has made or unmade a pool with named slots, or added or retired a slot. */
void slots_say(const struct mount *mount, const char *name, const struct records *before,
	const struct records *after);

/* Returns true, after a message, if a declaration with these terms is a named slot. Only its pool can be fair. */
bool slot_refuses_fair(const struct records *jobs, const struct terms *terms);

/* Prints how to empty each lock whose holders or waiters keep a declaration from changing. `terms` has the declared name or
 * prefix, and what the command's --slots asked for. */
void resize_say(const struct mount *mount, const struct terms *terms);

#endif
