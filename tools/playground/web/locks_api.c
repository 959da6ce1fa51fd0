/* /_playground/locks: lists, takes, freezes, thaws and breaks locks through this node's mount. */
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/err.h"
#include "core/base/path.h"
#include "http.h"
#include "taker.h"

enum { SECONDS_MAX = 3600, REASON_BYTES = 127 };

static const cJSON *member(const cJSON *object, const char *key)
{
	return cJSON_GetObjectItemCaseSensitive(object, key);
}

/* Returns status.json, or NULL after replying that `what` failed. */
static cJSON *read_status(struct http_request *request, const char *what)
{
	char path[PATH_MAX], *text = NULL;
	cJSON *status = NULL;
	size_t room = 0;
	FILE *file;

	snprintf(path, sizeof(path), "%s/status.json", http_options(request)->mount);
	if (!(file = fopen(path, "re"))) {
		http_mount_error(request, what, errno);
		return NULL;
	}
	if (getdelim(&text, &room, '\0', file) < 0 || !(status = cJSON_Parse(text)))
		http_mount_error(request, what, ferror(file) ? errno : EBADMSG);
	free(text);
	fclose(file);
	return status;
}

/* Returns false, after replying, unless the mount is in its cluster. A stalled mount counts,
 * because requests outlast an election. */
static bool is_serving(struct http_request *request, const char *what)
{
	cJSON *status = read_status(request, what);
	const char *state = cJSON_GetStringValue(member(member(status, "cluster"), "state"));
	bool serving = state && (!strcmp(state, "serving") || !strcmp(state, "stalled"));

	if (status && !serving)
		http_mount_error(request, what, EIO);
	cJSON_Delete(status);
	return serving;
}

/* Replies that a member of the body is wrong, and returns false. */
static bool refuse(struct http_request *request, const char *field, const char *wanted)
{
	http_error(request, 400, field, "cannot use the request: %s is %s; send %s", field,
		member(http_body(request), field) ? "invalid" : "missing", wanted);
	return false;
}

static bool is_file(const char *text)
{
	char name[NAME_MAX_LEN + 1];

	return path_name(text, name) && !strcmp(text, name);
}

/* What a request may name besides an ordinary lock. */
enum { OR_FILE = 1, OR_ALL = 2 };

static bool read_name(struct http_request *request, int also, const char **name)
{
	const char *text = *name = cJSON_GetStringValue(member(http_body(request), "name"));

	if (text &&
		(name_check(text, strlen(text)) == OK || (also & OR_FILE && is_file(text)) ||
			(also & OR_ALL && !strcmp(text, "@all"))))
		return true;
	return refuse(request, "name",
		"1 to 128 characters of A-Z a-z 0-9 . _ - that do not begin with . or -");
}

static bool read_duration(struct http_request *request, int *ms)
{
	double seconds = cJSON_GetNumberValue(member(http_body(request), "seconds"));

	if (!(seconds >= 0.001 && seconds <= SECONDS_MAX))
		return refuse(request, "seconds", "a number from 0.001 to 3600");
	*ms = (int)(seconds * 1000 + 0.5);
	return true;
}

static bool read_reason(struct http_request *request, const char **reason)
{
	const cJSON *given = member(http_body(request), "reason");
	const char *text = *reason = given ? cJSON_GetStringValue(given) : "";
	bool valid = text && strlen(text) <= REASON_BYTES;

	for (; valid && *text; text++)
		valid = !iscntrl((unsigned char)*text);
	return valid || refuse(request, "reason", "one line of at most 127 bytes");
}

static bool read_token(struct http_request *request, long long *token)
{
	double number = cJSON_GetNumberValue(member(http_body(request), "token"));

	if (!(number >= 1 && number < 0x1p53) || number != (double)(long long)number)
		return refuse(request, "token", "the holder's token as a number");
	*token = (long long)number;
	return true;
}

/* Writes the path of the entry for the valid `name` in a folder of the mount. */
static void entry_path(struct http_request *request, const char *folder, const char *name,
	const char *suffix, char path[PATH_MAX])
{
	char escaped[NAME_MAX_LEN + 1];

	path_escape(name, escaped);
	snprintf(path, PATH_MAX, "%s/%s/%s%s", http_options(request)->mount, folder, escaped,
		suffix);
}

static void list(struct http_request *request)
{
	cJSON *status = read_status(request, "cannot list the locks"), *reply;

	if (!status)
		return;
	reply = cJSON_CreateObject();
	cJSON_AddItemReferenceToObject(reply, "locks", cJSON_GetObjectItem(status, "locks"));
	cJSON_AddItemReferenceToObject(reply, "freezes", cJSON_GetObjectItem(status, "freezes"));
	http_json(request, 200, reply);
	cJSON_Delete(status);
}

static void take(struct http_request *request)
{
	const struct web_options *options = http_options(request);
	const char *what = "cannot take the lock", *name;
	int ms;

	if (!read_name(request, 0, &name) || !read_duration(request, &ms) ||
		!is_serving(request, what))
		return;
	if (taker_start(options, name, ms))
		http_message(request, 202, "node %d queues for %s and will hold it for %g s",
			options->node_id, name, ms / 1000.0);
	else
		http_error(request, 429, NULL,
			"%s: node %d has too many holders and waiters; wait until one ends", what,
			options->node_id);
}

static void freeze(struct http_request *request)
{
	const char *what = "cannot freeze the lock", *name, *reason;
	char path[PATH_MAX];
	int ms, fd;

	if (!read_name(request, OR_FILE | OR_ALL, &name) || !read_duration(request, &ms) ||
		!read_reason(request, &reason) || !is_serving(request, what))
		return;
	entry_path(request, "freezes", name, "", path);
	fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
	/* In this notation a reason such as "5 minutes" cannot become a part of the duration. */
	if (fd >= 0 && dprintf(fd, "PT%.3fS %s\n", ms / 1000.0, reason) > 0)
		http_message(request, 200, "%s is frozen for %g s", name, ms / 1000.0);
	else if (errno == EINVAL)
		refuse(request, fd < 0 ? "name" : "reason", "printable text");
	else
		http_mount_error(request, what, errno);
	if (fd >= 0)
		close(fd);
}

static void thaw(struct http_request *request)
{
	const char *what = "cannot thaw the lock", *name;
	char path[PATH_MAX];

	if (!read_name(request, OR_FILE | OR_ALL, &name) || !is_serving(request, what))
		return;
	entry_path(request, "freezes", name, "", path);
	if (unlink(path) == 0)
		http_message(request, 200, "%s is thawed", name);
	else if (errno == ENOENT)
		http_error(request, 404, "name", "%s: %s is not frozen; check the list of freezes",
			what, name);
	else
		http_mount_error(request, what, errno);
}

static void break_hold(struct http_request *request)
{
	const char *what = "cannot break the lock", *name;
	char path[PATH_MAX], option[32];
	long long token;

	if (!read_name(request, OR_FILE, &name) || !read_token(request, &token) ||
		!is_serving(request, what))
		return;
	snprintf(option, sizeof(option), "@token=%lld", token);
	entry_path(request, "locks", name, option, path);
	if (unlink(path) == 0)
		http_message(request, 200, "the hold on %s with token %lld is broken", name, token);
	else if (errno == ESTALE || errno == ENOENT)
		http_error(request, 409, "token",
			"%s: no holder of %s has token %lld; check the list of locks", what, name,
			token);
	else
		http_mount_error(request, what, errno);
}

static const struct http_route routes[] = {
	{"GET", "/_playground/locks", ROLE_VIEWER, list},
	{"POST", "/_playground/locks/take", ROLE_OPERATOR, take},
	{"POST", "/_playground/locks/freeze", ROLE_OPERATOR, freeze},
	{"POST", "/_playground/locks/thaw", ROLE_OPERATOR, thaw},
	{"POST", "/_playground/locks/break", ROLE_OPERATOR, break_hold},
	{0},
};

const struct http_module locks_module = {routes, NULL};
