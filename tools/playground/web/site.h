/* Refuses cross-site requests: in a browser, only pages from the playground's three nodes may use this server. */
#ifndef TOOLS_PLAYGROUND_WEB_SITE_H
#define TOOLS_PLAYGROUND_WEB_SITE_H

#include "http.h"

/* Derives the allowed origins from the ports. */
void site_start(const struct web_options *options);

/* Returns false, after replying 403, if the request is for another host or from another site.
 * Otherwise adds the CORS headers to the coming reply. */
bool site_admit(struct http_request *request);

/* Answers a CORS preflight for a path that has these methods. */
void site_preflight(struct http_request *request, const char *methods);

/* Returns the page's Content-Security-Policy. */
const char *site_policy(void);

#endif
