/* Serves the static files of the playground's web page. */
#ifndef TOOLS_PLAYGROUND_WEB_PAGE_H
#define TOOLS_PLAYGROUND_WEB_PAGE_H

#include "http.h"

/* Opens the page's folder. Returns false, after printing why, if there is none. */
bool page_start(const struct web_options *options);

/* Replies with the file that the path names. Returns false, without a reply, if there is none. */
bool page_serve(struct http_request *request);

#endif
