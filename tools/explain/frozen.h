/* The words for a freeze of the status, in every view. The texts are strings of base/str.h. */
#ifndef TOOLS_FROZEN_H
#define TOOLS_FROZEN_H

#include <stdbool.h>

#include <cjson/cJSON.h>

/* Returns who has set a freeze, and its freeze label if it has one: "frozen by ada under the label holidays". */
const char *freeze_by_text(const cJSON *item);

/* Returns "frozen by ada (new disks), thaws in 7 s". With `scope` it says so if a prefix or the whole mount is frozen. */
const char *freeze_text(const cJSON *item, bool scope);

/* Returns a freeze's name as the subject of a sentence: "the whole mount" for @all. */
const char *freeze_what(const char *name);

/* Returns a sentence: "prod-* is frozen by ada, thaws in 7 s". */
const char *freeze_sentence(const cJSON *item);

/* Returns the words after `lokt unfreeze` that lift a freeze, quoted for a shell. */
const char *freeze_operands(const cJSON *item);

#endif
