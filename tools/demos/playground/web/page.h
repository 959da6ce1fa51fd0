/* Serves the static files of the playground's web page. */
#ifndef TOOLS_PLAYGROUND_WEB_PAGE_H
#define TOOLS_PLAYGROUND_WEB_PAGE_H

#include "http.h"

/* Opens the folder with the web page's static files. Returns false after a message on failure. */
bool page_start(const struct web_options *options);

/* Replies with the static file that the request's URL path names. Returns false without replying if there is no such
 * file. */
bool page_serve(struct http_request *request);

#endif
