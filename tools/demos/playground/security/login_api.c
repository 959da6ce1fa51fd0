/* Handles the HTTP requests for login and logout. */
#include <errno.h>
#include <stdio.h>

#include "clients.h"
#include "playground/web/request.h"
#include "secrets.h"

enum { LOGINS_AT_ONCE = 10, LOGINS_A_SECOND = 1 };

static void set_cookie(struct http_request *request, const char *token, int seconds)
{
	char text[256];

	snprintf(text, sizeof(text), "%s=%s; Path=/; Max-Age=%d; HttpOnly; SameSite=Strict",
		gate_cookie(), token, seconds);
	http_set_header(request, "Set-Cookie", text);
}

/* Completes a login: creates a session with `role`, ends the session that the request came with, and replies with the
 * new token. */
static void welcome(struct http_request *request, enum http_role role)
{
	char token[TOKEN_SIZE];
	int err = session_begin(role, token);
	cJSON *json;

	if (err || (err = session_end(request->caller.session))) {
		http_mount_error(request, "cannot save the login", err);
		return;
	}
	json = cJSON_CreateObject();
	cJSON_AddStringToObject(json, "role", role_name(role));
	cJSON_AddStringToObject(json, "token", token);
	set_cookie(request, token, SESSION_SECONDS);
	http_json(request, 200, json);
}

static void login(struct http_request *request)
{
	const char *name = cJSON_GetStringValue(cJSON_GetObjectItem(request->body, "role"));
	const char *password = cJSON_GetStringValue(cJSON_GetObjectItem(request->body, "password"));
	enum http_role role = name ? role_named(name) : ROLE_NONE;

	if (role == ROLE_NONE)
		http_error(request, 400, "role",
			"cannot log in: there is no such role; use viewer, operator or admin");
	else if (!password)
		http_error(request, 400, "password",
			"cannot log in: the password is missing; send it as a string");
	else if (!clients_take(
			 request->caller.address, BUCKET_LOGINS, LOGINS_A_SECOND, LOGINS_AT_ONCE))
		gate_refuse(request, GUARD_RATE, 429,
			"there were too many login attempts; wait a second");
	else if (!password_matches(role, password))
		gate_refuse(request, GUARD_LOGIN, 401,
			"the password is wrong; use the one that was printed for %s", name);
	else
		welcome(request, role);
}

static void logout(struct http_request *request)
{
	int err = sessions_known() ? session_end(request->caller.session) : ENOTCONN;

	if (err) {
		http_mount_error(request, "cannot end the session", err);
		return;
	}
	set_cookie(request, "", 0);
	http_message(request, 200, "logged out");
}

static const struct http_route routes[] = {
	{.method = "POST",
		.path = "/_playground/security/login",
		.role = ROLE_NONE,
		.handle = login},
	{.method = "POST",
		.path = "/_playground/security/logout",
		.role = ROLE_NONE,
		.handle = logout},
	{0},
};

const struct http_module login_module = {routes, NULL};
