#include "router.h"

#include <stdio.h>
#include <string.h>

#include "page.h"
#include "playground/bench/bench.h"
#include "request.h"
#include "site.h"

static const struct http_module *const modules[] = {&events_module, &items_module, &cluster_module,
	&mosaic_module, &locks_module, &bench_module, NULL};

bool router_start(const struct web_options *options)
{
	for (int i = 0; modules[i]; i++)
		if (modules[i]->start && !modules[i]->start(options))
			return false;
	return true;
}

/* Returns true if the request's path fits `pattern`, and then sets the request's id. */
static bool match(const char *pattern, struct http_request *request)
{
	const char *hole = strchr(pattern, ':'), *id;
	size_t length;

	if (!hole)
		return !strcmp(pattern, request->path);
	if (strncmp(pattern, request->path, (size_t)(hole - pattern)))
		return false;
	id = request->path + (hole - pattern);
	length = strcspn(id, "/");
	if (!length || length >= sizeof(request->id) || strcmp(id + length, strchrnul(hole, '/')))
		return false;
	memcpy(request->id, id, length);
	request->id[length] = '\0';
	return true;
}

/* Returns the route. Without one, returns NULL and lists the path's methods in `others`. */
static const struct http_route *find(
	struct http_request *request, const char *method, char *others, size_t room)
{
	for (int i = 0; modules[i]; i++) {
		for (const struct http_route *route = modules[i]->routes; route->path; route++) {
			size_t used = strlen(others);

			if (!match(route->path, request))
				continue;
			if (!strcmp(route->method, method))
				return route;
			snprintf(others + used, room - used, "%s%s", used ? ", " : "",
				route->method);
		}
	}
	return NULL;
}

void router_answer(struct http_request *request)
{
	const char *method = strcmp(request->method, "HEAD") ? request->method : "GET";
	char others[64] = "";
	const struct http_route *route = find(request, method, others, sizeof(others));

	if (route) {
		route->handle(request);
	} else if (*others && !strcmp(method, "OPTIONS")) {
		site_preflight(request, others);
	} else if (*others) {
		http_set_header(request, "Allow", others);
		http_error(request, 405, NULL, "cannot serve %s: wrong method; use %s",
			request->path, others);
	} else if (strcmp(method, "GET") || !page_serve(request)) {
		http_error(request, 404, NULL,
			"cannot serve %s: no such endpoint or file; check the path", request->path);
	}
}
