/* Sends HTTP requests to the other nodes, to check whether a change to an item has reached them. */
#ifndef ITEMS_PEERS_H
#define ITEMS_PEERS_H

#include <cjson/cJSON.h>

#include "playground/web/web.h"

/* Gets `path` from all other nodes at once. Stores the JSON of each by its id, for the caller to
 * delete. It stores NULL for this node, and for a node that does not answer in time. */
void peers_get(const struct web_options *options, const char *path, long timeout_ms,
	cJSON *answers[WEB_NODES]);

/* Returns how many changes all other nodes have applied, or -1 if one does not answer. Waits a moment for `wanted`. */
long long peers_position(const struct web_options *options, long long wanted);

#endif
