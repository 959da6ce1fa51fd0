/* Serves the list of items in the playground's database, with search and paging. The list also shows whether each item
 * has reached all nodes. */
#ifndef ITEMS_LISTING_H
#define ITEMS_LISTING_H

#include "playground/web/http.h"

/* The route of listing_positions(). */
#define POSITIONS_PATH "/_playground/items/positions"

/* Replies with a page of the items that match the query. */
void listing_page(struct http_request *request);

/* Replies with an array of one number: how many changes this node has read. */
void listing_positions(struct http_request *request);

#endif
