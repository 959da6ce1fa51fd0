/* Handles POST /_playground/locks/take. */
#ifndef TOOLS_PLAYGROUND_WEB_TAKE_ORDER_H
#define TOOLS_PLAYGROUND_WEB_TAKE_ORDER_H

#include "http.h"

/* Starts the command that holds the lock, and replies without waiting for it. */
void take_order_handle(struct http_request *request);

#endif
