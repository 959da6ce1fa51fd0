/* Serves the list of items in the playground's database, with search and paging. The list also shows whether each item
 * has reached all nodes. */
#ifndef ITEMS_LISTING_H
#define ITEMS_LISTING_H

#include "playground/web/http.h"

/* The URL path that listing_positions() serves. */
#define POSITIONS_PATH "/_playground/items/positions"

/* Replies with one page of the items that match the search parameters in the request's URL. */
void listing_page(struct http_request *request);

/* Replies with the number of item changes that this node has applied, as a JSON array of one element. */
void listing_positions(struct http_request *request);

#endif
