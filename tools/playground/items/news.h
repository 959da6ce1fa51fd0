/* Sends an event to this node's browsers and other clients whenever an item of the playground's database changes, no
 * matter which node changed it. */
#ifndef ITEMS_NEWS_H
#define ITEMS_NEWS_H

#include "playground/web/web.h"

/* Starts the thread. Returns false after printing why. */
bool news_start(const struct web_options *options);

/* Returns the number of changes since the last call. The audit log has one line for many of them. */
uint64_t news_take_count(void);

#endif
