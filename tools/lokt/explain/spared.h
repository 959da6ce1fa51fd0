/* Warns when a team freezes a prefix, and the freeze skips some names because they are declared for another team. */
#ifndef TOOLS_SPARED_H
#define TOOLS_SPARED_H

#include "client/view/view.h"

/* Prints a warning for each declared name that `freeze` skips because the name belongs to another team. `jobs` is the
 * current jobs.json. `before` is an earlier jobs.json, or NULL. Names that the freeze already skipped in `before` get no
 * warning. */
void spared_say(
	const struct freeze_view *freeze, const struct records *jobs, const struct records *before);

#endif
