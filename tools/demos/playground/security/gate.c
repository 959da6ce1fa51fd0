/* See gate.h. */
#include "gate.h"

#include <netinet/in.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "breaker.h"
#include "clients.h"
#include "playground/nodes/board.h"
#include "playground/web/request.h"
#include "secrets.h"
#include "settings.h"

/* An address may exceed its connection limit by this many connections, whose requests get an error reply. Further
 * connections are closed unread, except those from 127.0.0.1. */
enum { EXPLAINED_MAX = 16 };

struct connection {
	uint32_t address;
	bool counted, surplus;
};

static struct security_report *report;
static char cookie[32];

bool gate_start(const struct web_options *options)
{
	report = &board->nodes[options->node_id].security;
	report->connections = 0;
	/* A browser sends a cookie to all ports of a host, so each playground needs its own cookie name. */
	snprintf(cookie, sizeof(cookie), "lokt_session_%d", options->ports[0]);
	return sessions_start(options) && breaker_start(options);
}

const char *gate_cookie(void)
{
	return cookie;
}

const char *guard_name(enum guard guard)
{
	static const char *const names[GUARDS] = {
		"firewall", "connections", "rate", "login", "role", "circuit"};

	return names[guard];
}

static void count_refusal(enum guard guard, uint32_t address)
{
	report->refused[guard]++;
	if (guard > GUARD_RATE)
		return;
	for (int i = 0; i < BLOCKED_KEPT; i++)
		if (report->blocked[i] == address)
			return;
	report->blocked[report->blocked_count++ % BLOCKED_KEPT] = address;
}

bool gate_refuse(
	struct http_request *request, enum guard guard, unsigned status, const char *format, ...)
{
	va_list arguments;
	char why[256];

	va_start(arguments, format);
	vsnprintf(why, sizeof(why), format, arguments);
	va_end(arguments);
	request->caller.refused = true;
	count_refusal(guard, request->caller.address);
	http_set_header(request, "X-Refused-By", guard_name(guard));
	if (guard <= GUARD_CONNECTIONS)
		http_set_header(request, "Connection", "close");
	if (status == 401)
		http_set_header(request, "WWW-Authenticate", "Bearer");
	else if (status != 403)
		http_set_header(request, "Retry-After", "1");
	http_error(request, status, NULL, "request refused: %s", why);
	return false;
}

/* A connection from 127.0.0.1 is accepted even far over the limit, because its request may carry the playground's key,
 * which bypasses the limits. */
struct connection *gate_connect(uint32_t address)
{
	bool local = address == INADDR_LOOPBACK;
	int limit = settings_get().limits[local ? LIMIT_LOCAL_CONNECTIONS : LIMIT_CONNECTIONS];
	struct connection *own = malloc(sizeof(*own));
	int count;

	if (!own)
		return NULL;
	report->connections++;
	count = clients_connect(address);
	*own = (struct connection){address, count > 0, count > limit};
	if (local || (count && count <= limit + EXPLAINED_MAX))
		return own;
	count_refusal(GUARD_CONNECTIONS, address);
	gate_disconnect(own);
	return NULL;
}

static void connection_uncount(struct connection *own)
{
	if (own->counted)
		clients_disconnect(own->address);
	own->counted = false;
}

void gate_disconnect(struct connection *own)
{
	if (!own)
		return;
	connection_uncount(own);
	report->connections--;
	free(own);
}

static bool within_limits(struct http_request *request, const struct connection *own)
{
	const struct settings settings = settings_get();
	int rate = settings.limits[own->address == INADDR_LOOPBACK ? LIMIT_LOCAL_RATE : LIMIT_RATE];
	char text[16];

	if (!settings_allow(&settings, own->address))
		return gate_refuse(request, GUARD_FIREWALL, 403,
			"an IP rule denies %s; ask an admin to change the rules",
			address_text(text, own->address));
	if (own->surplus)
		return gate_refuse(request, GUARD_CONNECTIONS, 429,
			"%s has too many connections; close some",
			address_text(text, own->address));
	if (!clients_take(own->address, BUCKET_REQUESTS, rate, rate * BURST_SECONDS))
		return gate_refuse(request, GUARD_RATE, 429,
			"%s sends more than %d requests per second; slow down",
			address_text(text, own->address), rate);
	return true;
}

/* Sets the caller's role and session from the Authorization header or the login cookie. Without --auth, a client at
 * 127.0.0.1 that sends no Authorization header is an operator by default. An invalid cookie is treated as absent,
 * because a browser keeps its cookie after `lokt demo playground clean`. */
static void identify(struct http_request *request)
{
	const char *header = http_header(request, "Authorization");
	const char *token = http_cookie(request, cookie);
	struct caller *caller = &request->caller;

	if (header)
		token = strncasecmp(header, "Bearer ", 7) ? NULL : header + 7;
	if (token && (caller->role = session_find(token, caller->session)) != ROLE_NONE)
		return;
	*caller->session = '\0';
	if (!header && !request->options->auth && caller->address == INADDR_LOOPBACK)
		caller->role = ROLE_OPERATOR;
}

bool gate_is_prompt(const struct http_request *request)
{
	return !http_header(request, "Authorization") && !http_cookie(request, cookie);
}

bool gate_admit(struct http_request *request, struct connection *own)
{
	const char *key = http_header(request, KEY_HEADER);

	request->caller.address = own->address;
	if (key && key_matches(key)) {
		request->caller.has_key = true;
		request->caller.role = ROLE_ADMIN;
		connection_uncount(own);
		return true;
	}
	if (!within_limits(request, own))
		return false;
	if (key)
		return gate_refuse(request, GUARD_LOGIN, 401,
			"the key is wrong; send the contents of this playground's file 'key'");
	identify(request);
	return true;
}

bool gate_authorize(struct http_request *request, enum http_role needed)
{
	enum http_role role = request->caller.role;

	if (role >= needed)
		return true;
	if (role != ROLE_NONE)
		return gate_refuse(request, GUARD_ROLE, 403,
			"you are not allowed to do this as %s; log in as %s", role_name(role),
			role_name(needed));
	if (!sessions_known())
		return gate_refuse(request, GUARD_LOGIN, 503,
			"this node cannot check logins yet; try again, or use another node");
	return gate_refuse(request, GUARD_LOGIN, 401,
		"you are not logged in, or your session has ended; log in on the page or at /_playground/security/login");
}

void gate_finish(const struct http_request *request)
{
	breaker_finish(request);
	if (request->caller.admitted && !request->caller.refused && !request->caller.has_key)
		report->allowed++;
}

bool gate_still_admits(const struct caller *caller)
{
	const struct settings settings = settings_get();

	return caller->has_key ||
		(settings_allow(&settings, caller->address) &&
			(!*caller->session || session_role(caller->session) != ROLE_NONE));
}
