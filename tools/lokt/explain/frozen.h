/* Describes a freeze in words, for all commands that show one. The returned strings last until str_release(). */
#ifndef TOOLS_FROZEN_H
#define TOOLS_FROZEN_H

#include <stdbool.h>

#include "client/view/view.h"

struct caller;

/* Returns who has set a freeze, and its freeze label if it has one: "frozen by ada under the label holidays". */
const char *freeze_by_text(const struct freeze_view *freeze);

/* Describes a freeze: "frozen by ada (new disks), thaws in 7 s". If `scope` is true and the freeze covers a prefix, the
 * whole mount or the pool of a slot, the text also names what is frozen. */
const char *freeze_text(const struct freeze_view *freeze, bool scope);

/* Returns what a freeze on `name` covers, for use in a sentence: "the whole mount" for @all, and otherwise `name` itself. */
const char *freeze_what(const char *name);

/* Describes a freeze in a whole sentence: "prod-* is frozen by ada, thaws in 7 s". */
const char *freeze_sentence(const struct freeze_view *freeze);

/* Returns the arguments that name this freeze in a command, quoted for a shell. */
const char *freeze_operands(const struct freeze_view *freeze);

/* Returns " --force" if the caller needs that flag to lift the freeze, and otherwise "". */
const char *freeze_force(const struct freeze_view *freeze, const struct caller *caller);

#endif
