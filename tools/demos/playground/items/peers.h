/* Sends HTTP requests to the other nodes, to check whether a change to an item has reached them. */
#ifndef ITEMS_PEERS_H
#define ITEMS_PEERS_H

#include <cjson/cJSON.h>

#include "playground/web/web.h"

/* Sends a GET request for `path` to all other nodes in parallel. Stores each node's JSON reply in `answers`, for the
 * caller to delete. The entry is NULL for this node, and for a node that does not answer in time. */
void peers_get(const struct web_options *options, const char *path, long timeout_ms,
	cJSON *answers[WEB_NODES]);

/* Returns how many item changes the slowest of the other nodes has applied, or -1 if a node does not answer. Retries
 * briefly while that number is below `wanted`. */
long long peers_position(const struct web_options *options, long long wanted);

#endif
