/* Tells an admin which options the system unit loses when `lokt mount` rewrites its drop-in file. */
#ifndef TOOLS_DROPPED_OPTIONS_H
#define TOOLS_DROPPED_OPTIONS_H

#include "launch.h"

/* The start of the drop-in's line with the options. */
#define DROP_IN_OPTIONS "Environment=\"OPTIONS=-o "

/* `drop_in` is the earlier text of that file. If it has an option that launch::options lacks, prints the commands that
 * bring back all of the earlier options. */
void dropped_options_say(const struct launch *launch, const char *drop_in);

#endif
