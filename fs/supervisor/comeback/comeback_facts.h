/* Reads what comeback_judge() needs to know of a mount point's past. */
#ifndef FS_COMEBACK_FACTS_H
#define FS_COMEBACK_FACTS_H

#include "comeback.h"
#include "fs/options/options.h"
#include "served.h"

/* Returns the facts, which stay valid until the next call. `latest` is the result of served_last(), or NULL. Call it only
 * while nothing is mounted at the mount point. */
const struct comeback *comeback_facts(
	const struct options *options, enum state_choice choice, const struct served *latest);

#endif
