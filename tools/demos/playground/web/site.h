/* Refuses cross-site requests: in a browser, only pages from the playground's three nodes may use this server. */
#ifndef TOOLS_PLAYGROUND_WEB_SITE_H
#define TOOLS_PLAYGROUND_WEB_SITE_H

#include "http.h"

/* Computes the origins that may use this web server from a browser, which are the URLs of the playground's nodes. */
void site_start(const struct web_options *options);

/* Checks a request's Host and Origin. If it is for another host or from another site, replies with status 403 and returns
 * false. Otherwise adds the CORS headers to its reply and returns true. */
bool site_admit(struct http_request *request);

/* Answers a CORS preflight request. `methods` lists the HTTP methods that the requested path allows. */
void site_preflight(struct http_request *request, const char *methods);

/* Returns the page's Content-Security-Policy. */
const char *site_policy(void);

#endif
