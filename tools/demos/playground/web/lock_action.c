/* See lock_action.h. */
#include "lock_action.h"

#include <errno.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/json_exact.h"
#include "job.h"

cJSON *action_status(struct http_request *request, const char *what)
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
	if (getdelim(&text, &room, '\0', file) < 0 || !(status = json_parse_exact(text)))
		http_mount_error(request, what, ferror(file) ? errno : EBADMSG);
	free(text);
	fclose(file);
	return status;
}

bool status_is_member(const cJSON *status)
{
	const char *state = cJSON_GetStringValue(
		cJSON_GetObjectItem(cJSON_GetObjectItem(status, "cluster"), "state"));

	return state && (!strcmp(state, "serving") || !strcmp(state, "stalled"));
}

bool action_is_possible(struct http_request *request, const char *what)
{
	cJSON *status = action_status(request, what);
	bool serving = status_is_member(status);

	if (status && !serving)
		http_mount_error(request, what, EIO);
	cJSON_Delete(status);
	return serving;
}

static void text_member_add(cJSON *job, const char *name, const char *format, va_list arguments)
{
	char text[512];

	vsnprintf(text, sizeof(text), format, arguments);
	cJSON_AddStringToObject(job, name, text);
}

cJSON *action_notice(cJSON *job, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	text_member_add(job, "notice", format, arguments);
	va_end(arguments);
	return job;
}

void action_reply(
	struct http_request *request, unsigned status, cJSON *job, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	text_member_add(job, "message", format, arguments);
	va_end(arguments);
	http_json(request, status, job);
}

void action_start_refuse(struct http_request *request, const char *what, int error)
{
	if (error == EBUSY)
		http_error(request, 429, NULL,
			"%s: node %d is running too many commands; wait until one ends, or use another node",
			what, http_options(request)->node_id);
	else
		http_error(request, 500, NULL, "%s: %s; check that lokt is installed", what,
			strerror(error));
}

cJSON *action_run(struct http_request *request, const char *what, const char **argv,
	const char *files, bool wait)
{
	if (!action_is_possible(request, what))
		return NULL;
	cJSON *job = job_run(http_options(request), argv, files, wait);

	if (!job)
		action_start_refuse(request, what, errno);
	return job;
}
