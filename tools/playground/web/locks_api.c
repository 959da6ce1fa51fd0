/* Handles the HTTP requests below /_playground/locks, which list, take, explain, freeze, thaw and break locks on this
 * node's mount. Each action's reply includes the equivalent shell command. */
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/err.h"
#include "core/base/path.h"
#include "http.h"
#include "job.h"

enum { SECONDS_MAX = 3600, SLOTS_MAX = 64, REASON_BYTES = 127, WORD_SIZE = 32 };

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

/* A stalled mount counts as a member, because its holds and requests outlast an election. */
static bool is_member(const cJSON *status)
{
	const char *state = cJSON_GetStringValue(member(member(status, "cluster"), "state"));

	return state && (!strcmp(state, "serving") || !strcmp(state, "stalled"));
}

/* Returns false, after replying, unless the mount is in its cluster. */
static bool is_serving(struct http_request *request, const char *what)
{
	cJSON *status = read_status(request, what);
	bool serving = is_member(status);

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

static bool is_group(const char *text)
{
	for (size_t size; name_check(text, size = strcspn(text, "+")) == OK; text += size + 1)
		if (!text[size])
			return true;
	return false;
}

/* The names that a request may have besides that of an ordinary lock. */
enum { OR_FILE = 1, OR_ALL = 2, OR_GROUP = 4 };

static bool is_name(const char *text, int also)
{
	return text &&
		(name_check(text, strlen(text)) == OK || (also & OR_FILE && is_file(text)) ||
			(also & OR_ALL && !strcmp(text, "@all")) ||
			(also & OR_GROUP && strlen(text) <= NAME_MAX && is_group(text)));
}

static bool read_name(struct http_request *request, const char *key, int also, const char **name)
{
	*name = cJSON_GetStringValue(member(http_body(request), key));
	return is_name(*name, also) ||
		refuse(request, key,
			"1 to 128 characters of A-Z a-z 0-9 . _ - that do not begin with . or -");
}

/* Reads seconds, and rounds them to milliseconds. */
static bool read_seconds(struct http_request *request, const char *key, double *seconds)
{
	double given = cJSON_GetNumberValue(member(http_body(request), key));

	if (!(given >= 0.001 && given <= SECONDS_MAX))
		return refuse(request, key, "a number from 0.001 to 3600");
	*seconds = (int)(given * 1000 + 0.5) / 1000.0;
	return true;
}

/* Writes a duration for `lokt`, and returns `out`. */
static const char *duration_word(double seconds, char out[WORD_SIZE])
{
	const int ms = (int)(seconds * 1000 + 0.5);

	snprintf(out, WORD_SIZE, "%d%s", ms % 1000 ? ms : ms / 1000, ms % 1000 ? "ms" : "s");
	return out;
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

/* Adds a message to a job's description or report, and replies with that. */
__attribute__((format(printf, 4, 5))) static void reply(
	struct http_request *request, unsigned status, cJSON *job, const char *format, ...)
{
	char message[512];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(message, sizeof(message), format, arguments);
	va_end(arguments);
	cJSON_AddStringToObject(job, "message", message);
	http_json(request, status, job);
}

/* Like job_run(), but replies if that fails. */
static cJSON *run(struct http_request *request, const char *what, const char **argv, bool wait)
{
	const struct web_options *options = http_options(request);
	cJSON *job;

	if (!is_serving(request, what))
		return NULL;
	job = job_run(options, argv, wait);
	if (!job && errno == EBUSY)
		http_error(request, 429, NULL,
			"%s: node %d runs too many commands; wait until one ends", what,
			options->node_id);
	else if (!job)
		http_error(request, 500, NULL, "%s: %s; check the installation of lokt", what,
			strerror(errno));
	return job;
}

/* A mount outside its cluster has lost its own holds, and no longer learns of the others. */
static void list(struct http_request *request)
{
	cJSON *status = read_status(request, "cannot list the locks"), *json;

	if (status && !is_member(status)) {
		http_json_text(request, 200, "{\"locks\":[],\"freezes\":[],\"stale\":true}");
	} else if (status) {
		json = cJSON_CreateObject();
		cJSON_AddItemReferenceToObject(json, "locks", cJSON_GetObjectItem(status, "locks"));
		cJSON_AddItemReferenceToObject(
			json, "freezes", cJSON_GetObjectItem(status, "freezes"));
		http_json(request, 200, json);
	}
	cJSON_Delete(status);
}

/* The body of a take. Absent members are 0. */
struct order {
	const char *name, *then;
	double seconds, ttl;
	int slots;
	bool shared, lease;
};

static bool read_flag(struct http_request *request, const char *key, bool *flag)
{
	const cJSON *given = member(http_body(request), key);

	*flag = cJSON_IsTrue(given);
	return !given || cJSON_IsBool(given) || refuse(request, key, "true or false");
}

static bool read_order(struct http_request *request, struct order *order)
{
	const cJSON *body = http_body(request), *slots = member(body, "slots");

	if (!read_name(request, "name", OR_GROUP, &order->name) ||
		!read_seconds(request, "seconds", &order->seconds) ||
		(member(body, "ttl") && !read_seconds(request, "ttl", &order->ttl)) ||
		(member(body, "then") && !read_name(request, "then", 0, &order->then)) ||
		!read_flag(request, "shared", &order->shared) ||
		!read_flag(request, "lease", &order->lease))
		return false;
	order->slots = slots ? slots->valueint : 0;
	if (slots &&
		(cJSON_GetNumberValue(slots) != order->slots || order->slots < 1 ||
			order->slots > SLOTS_MAX || order->shared))
		return refuse(request, "slots", "a whole number from 1 to 64, without shared");
	if (order->lease &&
		(slots || order->shared || order->ttl || order->then || strchr(order->name, '+')))
		return refuse(request, "lease", "it with only one name and seconds");
	return true;
}

/* Appends words to the arguments that end at `end`, and returns their new end. */
#define APPEND(end, ...)                                                                           \
	(const char **)mempcpy(                                                                    \
		end, (const char *[]){__VA_ARGS__}, sizeof((const char *[]){__VA_ARGS__}))

static void take(struct http_request *request)
{
	char seconds[WORD_SIZE], ttl[WORD_SIZE], slots[WORD_SIZE];
	const char *argv[24] = {0}, **end;
	struct order order = {0};
	cJSON *job;

	if (!read_order(request, &order))
		return;
	snprintf(seconds, sizeof(seconds), "%.7g", order.seconds);
	snprintf(slots, sizeof(slots), "%d", order.slots);
	end = APPEND(argv, job_lokt, order.lease ? "lock" : "guard", order.name, "--wait");
	if (order.lease || order.ttl)
		end = APPEND(
			end, "--ttl", duration_word(order.lease ? order.seconds : order.ttl, ttl));
	if (order.shared)
		end = APPEND(end, "--shared");
	if (order.slots)
		end = APPEND(end, "--slots", slots);
	if (order.then) /* the script is constant, so no input reaches the shell's parser */
		end = APPEND(end, "--", "sh", "-c", "sleep 2; \"$@\"", "sh", job_lokt, "guard",
			order.then);
	if (!order.lease)
		(void)APPEND(end, "--", "sleep", seconds);
	if ((job = run(request, "cannot take the lock", argv, false)))
		reply(request, 202, job, "node %d queues for %s and will hold it for %s s",
			http_options(request)->node_id, order.name, seconds);
}

static void show_job(struct http_request *request)
{
	char *end;
	long id = strtol(http_id(request), &end, 10);
	cJSON *job = *end || id != (int)id ? NULL : job_report((int)id);

	if (job)
		http_json(request, 200, job);
	else
		http_error(request, 404, NULL,
			"cannot show the job: this node does not know it; ask the node that ran "
			"it");
}

static void why(struct http_request *request)
{
	const char *what = "cannot explain the lock", *name = http_query(request, "name");
	cJSON *job;

	if (!is_name(name, OR_FILE))
		http_error(request, 400, "name", "%s: name is invalid; send a lock's name", what);
	else if ((job = run(request, what, (const char *[]){job_lokt, "why", name, NULL}, true)))
		http_json(request, 200, job);
}

#define DESCRIBE(request, ...)                                                                     \
	job_describe(http_options(request), (const char *[]){__VA_ARGS__, NULL})

static void freeze(struct http_request *request)
{
	const char *what = "cannot freeze the lock", *name, *reason;
	char path[PATH_MAX], word[WORD_SIZE];
	double seconds;
	int fd;

	if (!read_name(request, "name", OR_FILE | OR_ALL, &name) ||
		!read_seconds(request, "seconds", &seconds) || !read_reason(request, &reason) ||
		!is_serving(request, what))
		return;
	entry_path(request, "freezes", name, "", path);
	fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
	/* In this notation a reason such as "5 minutes" cannot become a part of the duration. */
	if (fd >= 0 && dprintf(fd, "PT%.3fS %s\n", seconds, reason) > 0)
		reply(request, 200,
			DESCRIBE(request, job_lokt, "freeze", name, duration_word(seconds, word),
				*reason ? "--reason" : NULL, reason),
			"%s is frozen for %g s", name, seconds);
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

	if (!read_name(request, "name", OR_FILE | OR_ALL, &name) || !is_serving(request, what))
		return;
	entry_path(request, "freezes", name, "", path);
	if (unlink(path) == 0)
		reply(request, 200, DESCRIBE(request, job_lokt, "unfreeze", name), "%s is thawed",
			name);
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

	if (!read_name(request, "name", OR_FILE, &name) || !read_token(request, &token) ||
		!is_serving(request, what))
		return;
	snprintf(option, sizeof(option), "@token=%lld", token);
	entry_path(request, "locks", name, option, path);
	if (unlink(path) == 0)
		reply(request, 200, DESCRIBE(request, "rm", path),
			"the hold on %s with token %lld is broken", name, token);
	else if (errno == ESTALE || errno == ENOENT)
		http_error(request, 409, "token",
			"%s: no holder of %s has token %lld; check the list of locks", what, name,
			token);
	else
		http_mount_error(request, what, errno);
}

static const struct http_route routes[] = {
	{.method = "GET", .path = "/_playground/locks", .role = ROLE_VIEWER, .handle = list},
	{.method = "POST",
		.path = "/_playground/locks/take",
		.role = ROLE_OPERATOR,
		.handle = take},
	{.method = "GET",
		.path = "/_playground/locks/jobs/:id",
		.role = ROLE_VIEWER,
		.handle = show_job},
	{.method = "GET", .path = "/_playground/locks/why", .role = ROLE_VIEWER, .handle = why},
	{.method = "POST",
		.path = "/_playground/locks/freeze",
		.role = ROLE_OPERATOR,
		.handle = freeze},
	{.method = "POST",
		.path = "/_playground/locks/thaw",
		.role = ROLE_OPERATOR,
		.handle = thaw},
	{.method = "POST",
		.path = "/_playground/locks/break",
		.role = ROLE_OPERATOR,
		.handle = break_hold},
	{0},
};

const struct http_module locks_module = {routes, job_init};
