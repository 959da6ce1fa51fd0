#include "site.h"

#include <stdio.h>
#include <string.h>

#include "playground/security/settings.h"
#include "request.h"

#define SCHEME "http://"

static char origins[3 * WEB_NODES][32];
static int origin_count;
static char policy[512] = "default-src 'none'; script-src 'self'; style-src 'self'; "
			  "img-src 'self' data:; base-uri 'none'; form-action 'none'; "
			  "worker-src 'self'; frame-ancestors 'none'; connect-src";

void site_start(const struct web_options *options)
{
	char *end = strchr(policy, '\0'), outer[16];
	const char *hosts[] = {"localhost", "127.0.0.1", address_text(outer, options->address)};

	origin_count = (options->address ? 3 : 2) * WEB_NODES;
	for (int i = 0; i < origin_count; i++) {
		int port = options->ports[i % WEB_NODES];

		snprintf(
			origins[i], sizeof(origins[i]), SCHEME "%s:%d", hosts[i / WEB_NODES], port);
		if (port == 80) /* clients omit the default port */
			*strrchr(origins[i], ':') = '\0';
		end = stpcpy(stpcpy(end, " "), origins[i]);
	}
}

/* Returns true if `text` equals one of the allowed origins. The first `skip` characters of each origin are ignored, so
 * that a Host header can be compared without the scheme. */
static bool is_ours(const char *text, size_t skip)
{
	for (int i = 0; i < origin_count; i++)
		if (!strcasecmp(text, origins[i] + skip))
			return true;
	return false;
}

/* Returns true if another site caused the request, other than by a link to the page at "/". It checks the Sec-Fetch
 * headers, because browsers send no Origin header for images, scripts and links. */
static bool is_embedded(const struct http_request *request)
{
	const char *site = http_header(request, "Sec-Fetch-Site");
	const char *use = http_header(request, "Sec-Fetch-Dest");

	if (!site || !strcmp(site, "same-origin") || !strcmp(site, "none"))
		return false;
	return !use || strcmp(use, "document") || strcmp(request->path, "/");
}

bool site_admit(struct http_request *request)
{
	const char *host = http_header(request, "Host"), *origin = http_header(request, "Origin");
	const char *why = NULL;

	if (!host || !is_ours(host, strlen(SCHEME)))
		why = "its Host header does not name this playground";
	else if (origin ? !is_ours(origin, 0) : is_embedded(request))
		why = "it comes from another site";
	if (why) {
		http_error(request, 403, NULL, "request refused: %s; open http://localhost:%d", why,
			request->options->port);
		return false;
	}
	if (origin) {
		http_set_header(request, "Access-Control-Allow-Origin", origin);
		http_set_header(request, "Access-Control-Allow-Credentials", "true");
		http_set_header(
			request, "Access-Control-Expose-Headers", "ETag, Location, Retry-After");
	}
	return true;
}

void site_preflight(struct http_request *request, const char *methods)
{
	http_set_header(request, "Access-Control-Allow-Methods", methods);
	http_set_header(request, "Access-Control-Allow-Headers",
		"Content-Type, If-Match, If-None-Match, Last-Event-ID");
	http_set_header(request, "Access-Control-Max-Age", "600");
	http_json(request, 204, NULL);
}

const char *site_policy(void)
{
	return policy;
}
