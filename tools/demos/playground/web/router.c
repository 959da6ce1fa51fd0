#include "router.h"

#include <stdio.h>
#include <string.h>

#include "page.h"
#include "playground/bench/bench.h"
#include "playground/security/breaker.h"
#include "request.h"
#include "site.h"

static const struct http_module *const modules[] = {&events_module, &items_module, &cluster_module,
	&mosaic_module, &locks_module, &jobs_module, &bench_module, &login_module, &security_module,
	NULL};

bool router_start(const struct web_options *options)
{
	for (int i = 0; modules[i]; i++)
		if (modules[i]->start && !modules[i]->start(options))
			return false;
	return true;
}

void router_each(void (*visit)(void *data, const struct http_route *route), void *data)
{
	for (int i = 0; modules[i]; i++)
		for (const struct http_route *route = modules[i]->routes; route->path; route++)
			visit(data, route);
}

/* Calls the route's handler if the caller's role allows it. The modules for items, locks, jobs and logins need the
 * mount, so their requests must also pass the circuit breaker. The others skip it, so that a node whose mount hangs can
 * still be restarted. */
static void run(struct http_request *request, const struct http_module *module,
	const struct http_route *route)
{
	const bool uses_mount = module == &items_module || module == &locks_module ||
		module == &jobs_module || module == &login_module;

	if (gate_authorize(request, route->role) && (!uses_mount || breaker_admit(request)))
		route->handle(request);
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

/* Runs the route that matches the request's path and `method`, and returns true. If there is none, returns false and
 * lists in `others` the methods that the path does accept. */
static bool dispatch(struct http_request *request, const char *method, char *others, size_t room)
{
	for (int i = 0; modules[i]; i++) {
		for (const struct http_route *route = modules[i]->routes; route->path; route++) {
			size_t used = strlen(others);

			if (!match(route->path, request))
				continue;
			if (!strcmp(route->method, method)) {
				run(request, modules[i], route);
				return true;
			}
			snprintf(others + used, room - used, "%s%s", used ? ", " : "",
				route->method);
		}
	}
	return false;
}

bool router_is_prompt(struct http_request *request)
{
	for (int i = 0; modules[i]; i++)
		for (const struct http_route *route = modules[i]->routes; route->path; route++)
			if (route->prompt && !strcmp(route->method, request->method) &&
				match(route->path, request))
				return true;
	return false;
}

void router_answer(struct http_request *request)
{
	const char *method = strcmp(request->method, "HEAD") ? request->method : "GET";
	char others[64] = "";

	if (dispatch(request, method, others, sizeof(others)))
		return;
	if (*others && !strcmp(method, "OPTIONS")) {
		site_preflight(request, others);
	} else if (*others) {
		http_set_header(request, "Allow", others);
		http_error(request, 405, NULL,
			"cannot answer %s: it does not accept this method; use %s", request->path,
			others);
	} else if (strcmp(method, "GET") || !page_serve(request)) {
		http_error(request, 404, NULL,
			"cannot answer %s: there is no such endpoint or file; check the path",
			request->path);
	}
}
