/* Reports changes to the playground's items to the clients of this node's event stream /_playground/events/replication,
 * no matter which node made the change. */
#ifndef ITEMS_NEWS_H
#define ITEMS_NEWS_H

#include "playground/web/web.h"

/* Starts the thread that reports item changes as Server-Sent Events. Returns false after a message on failure. */
bool news_start(const struct web_options *options);

/* Returns the number of item changes since the last call. They cannot be counted in the audit log, where one line may
 * cover many changes. */
uint64_t news_take_count(void);

#endif
