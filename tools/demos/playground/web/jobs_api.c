/* Handles the HTTP requests below /_playground/jobs, which show the `lokt jobs` table and acknowledge that a job has
 * failed or is overdue. */
#include <errno.h>
#include <stdlib.h>

#include "base/output.h"
#include "body_fields.h"
#include "http.h"
#include "job.h"
#include "lock_action.h"
#include "shell_line.h"

static void jobs_show(struct http_request *request)
{
	const char *what = "cannot list the jobs";
	char *text = job_capture(
		http_options(request), (const char *[]){job_lokt, "jobs", "--json", NULL});

	if (!text) {
		action_start_refuse(request, what, errno);
		return;
	}
	cJSON *json = cJSON_Parse(text);

	if (cJSON_HasObjectItem(json, "jobs"))
		http_json_text(request, 200, text);
	else
		http_mount_error(request, what, EIO);
	cJSON_Delete(json);
	free(text);
}

static void jobs_acknowledge(struct http_request *request)
{
	const char *what = "cannot acknowledge the alert", *name;
	char files[LINE_SIZE] = "";

	if (!field_name(request, "name", 0, &name))
		return;
	shell_word_append(files, "echo ack >jobs/", name);
	cJSON *job = action_run(request, what,
		(const char *[]){job_lokt, "jobs", "--ack", name, NULL}, files, true);

	if (!job)
		return;
	const double code = cJSON_GetNumberValue(cJSON_GetObjectItem(job, "exit"));

	if (code == CODE_OK) {
		action_notice(job, "Cleared any alert for %s.", name);
		action_reply(request, 200, job, "%s is not in trouble now", name);
		return;
	}
	cJSON_Delete(job);
	if (code == CODE_NOT_FOUND)
		http_error(request, 404, "name", "%s: there is no job named %s; run it first", what,
			name);
	else
		http_mount_error(request, what, EIO);
}

static const struct http_route routes[] = {
	{.method = "GET", .path = "/_playground/jobs", .role = ROLE_VIEWER, .handle = jobs_show},
	{.method = "POST",
		.path = "/_playground/jobs/ack",
		.role = ROLE_OPERATOR,
		.handle = jobs_acknowledge},
	{0},
};

const struct http_module jobs_module = {routes, job_init};
