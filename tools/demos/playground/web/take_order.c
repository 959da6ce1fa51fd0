/* See take_order.h. */
#include "take_order.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/output.h"
#include "body_fields.h"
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

void take_order_handle(struct http_request *request)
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
