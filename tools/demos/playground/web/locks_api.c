/* Handles the HTTP requests below /_playground/locks, which list, take, explain, freeze, thaw and break locks on this
 * node's mount. Each action's reply includes the shell lines that do the same. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/output.h"
#include "body_fields.h"
#include "core/base/path.h"
#include "http.h"
#include "job.h"
#include "lock_action.h"
#include "shell_line.h"

enum { SLOTS_MAX = 64, EXIT_MAX = 255, ARGUMENTS_MAX = 32 };

/* The JSON body of a request to take a lock, formatted as command arguments. Absent members are empty. */
struct take_order {
	const char *name, *then;
	char seconds[WORD_SIZE], slots[WORD_SIZE], exit[WORD_SIZE];
	char ttl[WORD_SIZE], every[WORD_SIZE], overdue[WORD_SIZE];
	bool shared, lease;
};

static bool duration_read(struct http_request *request, const char *key, char word[WORD_SIZE])
{
	double seconds;

	return !field_get(request, key) ||
		(field_seconds(request, key, &seconds) && duration_word(seconds, word));
}

/* Formats the JSON number `given` in `word`. Returns false if it is not an integer from `min` to `max`. If `given` is NULL,
 * does nothing and returns true. */
static bool whole_read(const cJSON *given, int min, int max, char word[WORD_SIZE])
{
	if (!given)
		return true;
	snprintf(word, WORD_SIZE, "%d", given->valueint);
	return cJSON_GetNumberValue(given) == given->valueint && given->valueint >= min &&
		given->valueint <= max;
}

/* Returns true if the order needs `lokt guard`, which alone renews a hold and reports how a job has ended. */
static bool needs_guard(const struct take_order *order)
{
	return *order->ttl || *order->every || *order->overdue || *order->exit;
}

static bool order_read(struct http_request *request, struct take_order *order)
{
	double seconds;

	if (!field_name(request, "name", OR_GROUP, &order->name) ||
		!field_seconds(request, "seconds", &seconds) ||
		!duration_read(request, "ttl", order->ttl) ||
		!duration_read(request, "every", order->every) ||
		!duration_read(request, "overdue", order->overdue) ||
		(field_get(request, "then") && !field_name(request, "then", 0, &order->then)) ||
		!field_flag(request, "shared", &order->shared) ||
		!field_flag(request, "lease", &order->lease))
		return false;
	if (!whole_read(field_get(request, "slots"), 1, SLOTS_MAX, order->slots) ||
		(*order->slots && order->shared))
		return field_refuse(
			request, "slots", "a whole number from 1 to 64, and leave out shared");
	if (!whole_read(field_get(request, "exit"), 0, EXIT_MAX, order->exit))
		return field_refuse(request, "exit", "a whole number from 0 to 255");
	if (order->lease &&
		(needs_guard(order) || *order->slots || order->shared || *order->then ||
			strchr(order->name, '+')))
		return field_refuse(
			request, "lease", "a lease with only a single name and seconds");
	if (order->lease)
		duration_word(seconds, order->ttl);
	snprintf(order->seconds, WORD_SIZE, "%.7g", seconds);
	return true;
}

/* Appends words to the arguments that end at `end`, and returns their new end. */
#define APPEND(end, ...)                                                                           \
	(const char **)mempcpy(                                                                    \
		end, (const char *[]){__VA_ARGS__}, sizeof((const char *[]){__VA_ARGS__}))

/* Fills `argv` with the `lokt lock` or `lokt guard` command for `order`. An argument may point into `script`. That shell
 * script has only constant text and numbers that were printed here, so no visitor's text reaches the shell's parser. */
static void command_write(
	const char *argv[ARGUMENTS_MAX], char script[LINE_SIZE], const struct take_order *order)
{
	const char **end = APPEND(argv, job_lokt, order->lease ? "lock" : "guard", order->name);

	if (*order->every)
		end = APPEND(end, "--try", "--every", order->every);
	else
		end = APPEND(end, "--wait");
	if (*order->overdue)
		end = APPEND(end, "--overdue-after", order->overdue);
	if (*order->ttl)
		end = APPEND(end, "--ttl", order->ttl);
	if (order->shared)
		end = APPEND(end, "--shared");
	if (*order->slots)
		end = APPEND(end, "--slots", order->slots);
	if (*order->then)
		end = APPEND(end, "--", "sh", "-c", "sleep 2; \"$@\"", "sh", job_lokt, "guard",
			order->then);
	if (*order->exit) {
		snprintf(script, LINE_SIZE, "sleep %s; exit %s", order->seconds, order->exit);
		end = APPEND(end, "--", "sh", "-c", script);
	} else if (!order->lease) {
		end = APPEND(end, "--", "sleep", order->seconds);
	}
	*end = NULL;
}

/* Writes a shell line that carries out the order with file operations alone, as the mount's README shows them. Writes nothing
 * if there is no short equivalent. */
static void files_write(char line[LINE_SIZE], const struct take_order *order)
{
	char spec[LINE_SIZE] = "";

	if (order->lease) {
		text_append(line, LINE_SIZE,
			"echo %s >leases/%s@owner=$(mktemp -u me-XXXXXX),timeout=none,frozen=wait",
			order->ttl, order->name);
		return;
	}
	text_append(spec, sizeof(spec), "%s@%s", order->name, order->shared ? "shared," : "");
	if (*order->slots)
		text_append(spec, sizeof(spec), "slots=%s,", order->slots);
	text_append(spec, sizeof(spec), "frozen=wait");
	if (needs_guard(order) || strlen(spec) > NAME_MAX)
		return;
	if (*order->then)
		text_append(line, LINE_SIZE,
			"( sleep 2; ( sleep %s; exit ) 8>locks/%s; exit ) 9>locks/%s",
			order->seconds, order->then, spec);
	else
		text_append(line, LINE_SIZE, "( sleep %s; exit ) 9>locks/%s", order->seconds, spec);
}

static void order_reply(struct http_request *request, const struct take_order *order, cJSON *job)
{
	const int node = http_options(request)->node_id;
	const char *name = order->name;

	if (*order->every) {
		action_notice(
			job, "Node %d runs %s, unless it is running or ran recently.", node, name);
		action_reply(request, 202, job,
			"node %d starts %s, unless it is held or in its cooldown", node, name);
		return;
	}
	if (*order->then)
		action_notice(job, "Node %d asked for the lock %s, and then asks for %s too.", node,
			name, order->then);
	else
		action_notice(job, "Node %d asked for the lock %s, to hold it for %s s.", node,
			name, order->seconds);
	action_reply(request, 202, job, "node %d queues for %s and will hold it for %s s", node,
		name, order->seconds);
}

/* Starts the command that holds the lock, and replies without waiting for it. */
static void take_order_handle(struct http_request *request)
{
	char script[LINE_SIZE], files[LINE_SIZE] = "";
	struct take_order order = {.then = ""};
	const char *argv[ARGUMENTS_MAX];

	if (!order_read(request, &order))
		return;
	command_write(argv, script, &order);
	files_write(files, &order);
	cJSON *job = action_run(request, "cannot take the lock", argv, files, false);

	if (job)
		order_reply(request, &order, job);
}

/* Writes MOUNT/FOLDER/NAME and `suffix` to `path`. `name` must be a valid lock name, and is escaped. Returns the part of
 * `path` that is relative to the mount. */
static const char *entry_path(struct http_request *request, const char *folder, const char *name,
	const char *suffix, char path[PATH_MAX])
{
	const char *mount = http_options(request)->mount;
	char escaped[NAME_MAX_LEN + 1];

	path_escape(name, escaped);
	snprintf(path, PATH_MAX, "%s/%s/%s%s", mount, folder, escaped, suffix);
	return path + strlen(mount) + 1;
}

/* Replies with the locks and freezes in the mount's status.json. If the mount has dropped out of its cluster, replies
 * with empty lists marked "stale", because the mount has lost its own locks and no longer learns of those of other
 * nodes. */
static void list(struct http_request *request)
{
	cJSON *status = action_status(request, "cannot list the locks"), *json;

	if (status && !status_is_member(status)) {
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

static void show_job(struct http_request *request)
{
	char *end;
	long id = strtol(http_id(request), &end, 10);
	cJSON *job = *end || id != (int)id ? NULL : job_report((int)id);

	if (job)
		http_json(request, 200, job);
	else
		http_error(request, 404, NULL,
			"cannot show the job: this node has no job with that id; ask the node that ran it");
}

static void why(struct http_request *request)
{
	const char *what = "cannot explain the lock", *name = http_query(request, "name");
	char path[PATH_MAX], files[LINE_SIZE] = "";
	cJSON *job;

	if (!is_lock_name(name, OR_FILE)) {
		http_error(request, 400, "name",
			"%s: name is not valid; use the name of a lock, such as deploy", what);
		return;
	}
	shell_word_append(files, "cat ", entry_path(request, "status", name, ".json", path));
	if ((job = action_run(
		     request, what, (const char *[]){job_lokt, "why", name, NULL}, files, true)))
		http_json(request, 200, job);
}

#define DESCRIBE(request, files, ...)                                                              \
	job_describe(http_options(request), (const char *[]){__VA_ARGS__, NULL}, files)

/* Writes the text for a file in freezes/. If the reason has a digit, the duration is in ISO 8601 form, such as PT30S. Otherwise
 * the daemon could parse a reason such as "5 minutes" as part of the duration. */
static void freeze_text(char text[LINE_SIZE], double seconds, const char *reason)
{
	char word[WORD_SIZE];

	if (strpbrk(reason, "0123456789"))
		snprintf(text, LINE_SIZE, "PT%.7gS %s", seconds, reason);
	else
		snprintf(text, LINE_SIZE, "%s%s%s", duration_word(seconds, word),
			*reason ? " " : "", reason);
}

static void freeze(struct http_request *request)
{
	const char *what = "cannot freeze the lock", *name, *reason;
	char path[PATH_MAX], word[WORD_SIZE], text[LINE_SIZE], files[LINE_SIZE] = "";
	double seconds;
	int fd;

	if (!field_name(request, "name", OR_FILE | OR_ALL, &name) ||
		!field_seconds(request, "seconds", &seconds) || !field_reason(request, &reason) ||
		!action_is_possible(request, what))
		return;
	freeze_text(text, seconds, reason);
	/* The echo of some shells would interpret a backslash. */
	shell_word_append(files, strchr(text, '\\') ? "printf '%s\\n' " : "echo ", text);
	shell_word_append(files, " >", entry_path(request, "freezes", name, "", path));
	fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
	if (fd >= 0 && dprintf(fd, "%s\n", text) > 0)
		action_reply(request, 200,
			action_notice(DESCRIBE(request, files, job_lokt, "freeze", name,
					      duration_word(seconds, word),
					      *reason ? "--reason" : NULL, reason),
				"Froze %s for %g s.", name, seconds),
			"%s is frozen for %g s", name, seconds);
	else if (errno == EEXIST)
		http_error(request, 409, "seconds",
			"%s: it is already frozen for longer; to shorten that freeze, repeat its reason; "
			"if it has none, first run lokt freeze for as long again with a --reason",
			what);
	else if (errno == EINVAL && fd < 0)
		field_refuse(request, "name", "printable text");
	else if (errno == EINVAL)
		field_refuse(request, "reason",
			"printable text that is not a duration and does not begin with 'and'");
	else
		http_mount_error(request, what, errno);
	if (fd >= 0)
		close(fd);
}

/* Removes the file of a freeze. If that is another user's, it adds the user to `path`, and sets `*forced`. Returns as unlink(2). */
static int freeze_remove(char path[PATH_MAX], bool *forced)
{
	struct stat st;

	*forced = stat(path, &st) == 0 && st.st_uid != geteuid();
	if (*forced)
		text_append(path, PATH_MAX, "@uid=%u", st.st_uid);
	return unlink(path);
}

static void thaw(struct http_request *request)
{
	const char *what = "cannot unfreeze the lock", *name;
	char path[PATH_MAX], files[LINE_SIZE] = "";
	bool forced;

	if (!field_name(request, "name", OR_FILE | OR_ALL, &name) ||
		!action_is_possible(request, what))
		return;
	entry_path(request, "freezes", name, "", path);
	if (freeze_remove(path, &forced) == 0) {
		shell_word_append(files, "rm ", path);
		action_reply(request, 200,
			action_notice(DESCRIBE(request, files, job_lokt, "unfreeze", name,
					      forced ? "--force" : NULL),
				"Unfroze %s.", name),
			"%s is thawed", name);
	} else if (errno == ENOENT) {
		http_error(request, 404, "name",
			"%s: %s is not frozen; its freeze may have expired, so list the locks again",
			what, name);
	} else {
		http_mount_error(request, what, errno);
	}
}

static void break_hold(struct http_request *request)
{
	const char *what = "cannot break the lock", *name;
	char path[PATH_MAX], option[32], files[LINE_SIZE] = "";
	long long token;

	if (!field_name(request, "name", OR_FILE, &name) || !field_token(request, &token) ||
		!action_is_possible(request, what))
		return;
	snprintf(option, sizeof(option), "@token=%lld", token);
	shell_word_append(files, "rm ", entry_path(request, "locks", name, option, path));
	if (unlink(path) == 0)
		action_reply(request, 200,
			action_notice(DESCRIBE(request, files, "rm", path),
				"Released %s by force (token %lld).", name, token),
			"the hold on %s with token %lld is broken", name, token);
	else if (errno == ESTALE || errno == ENOENT)
		http_error(request, 409, "token",
			"%s: no holder of %s has token %lld; it may have been released, so list the locks again",
			what, name, token);
	else
		http_mount_error(request, what, errno);
}

static const struct http_route routes[] = {
	{.method = "GET", .path = "/_playground/locks", .role = ROLE_VIEWER, .handle = list},
	{.method = "POST",
		.path = "/_playground/locks/take",
		.role = ROLE_OPERATOR,
		.handle = take_order_handle},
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
