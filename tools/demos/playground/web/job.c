/* See job.h. */
#include "job.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/output.h"
#include "base/system.h"
#include "shell_line.h"

/* The first BACKGROUND_MAX entries of `jobs` are for background commands. The rest are for commands that a request
 * waits for, so background commands that hold locks cannot crowd those out. */
enum { BACKGROUND_MAX = 64, JOBS_MAX = BACKGROUND_MAX + 8, OUTPUT_SIZE = 8192 };

static struct job {
	pid_t pid; /* also the job's id; 0 if the entry is unused */
	int output, code;
	bool running, awaited;
	bool quiet; /* its standard error is dropped */
	cJSON *description;
} jobs[JOBS_MAX];
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
char job_lokt[PATH_MAX];

bool job_init(const struct web_options *options)
{
	char path[PATH_MAX], real[PATH_MAX];
	const char *folders = getenv("PATH");

	(void)options;
	if (!program_find(path, "lokt") || !realpath(path, job_lokt)) {
		say("cannot find lokt: it is not beside this program or in PATH; install it");
		return false;
	}
	for (size_t size; folders && *folders == '/'; folders += size + (folders[size] == ':')) {
		size = strcspn(folders, ":");
		snprintf(path, sizeof(path), "%.*s/lokt", (int)size, folders);
		if (!realpath(path, real))
			continue;
		if (strcmp(real, job_lokt) == 0)
			strcpy(job_lokt, "lokt");
		break;
	}
	return true;
}

cJSON *job_describe(const struct web_options *options, const char *const argv[], const char *files)
{
	cJSON *json = cJSON_CreateObject();
	char *text = NULL;
	size_t size;
	FILE *line = open_memstream(&text, &size);

	if (!line)
		return json;
	if (argv[0] == job_lokt) {
		shell_word_write(line, "LOKT_MOUNT=", options->mount);
		fprintf(line, " LOKT_OWNER=node-%d ", options->node_id);
	}
	for (int i = 0; argv[i]; i++)
		shell_word_write(line, i ? " " : "", argv[i]);
	if (fclose(line) == 0)
		cJSON_AddStringToObject(json, "command", text);
	if (*files)
		cJSON_AddStringToObject(json, "files", files);
	free(text);
	return json;
}

/* Spawns the command `argv` with a minimal environment, and with its output going to `job->output`. Returns 0 or an
 * errno. */
static int spawn(struct job *job, const struct web_options *options, const char *const argv[])
{
	char home[] = "HOME=/nonexistent"; /* hides jobs' saved output from `lokt why` */
	char mount[PATH_MAX + 16], owner[32], *environment[] = {mount, owner, home, NULL, NULL};
	posix_spawn_file_actions_t files;
	posix_spawnattr_t attributes;
	sigset_t none;
	int error;

	snprintf(mount, sizeof(mount), "LOKT_MOUNT=%s", options->mount);
	snprintf(owner, sizeof(owner), "LOKT_OWNER=node-%d", options->node_id);
	for (char **each = environ; *each; each++)
		if (strncmp(*each, "PATH=", 5) == 0)
			environment[3] = *each;
	sigemptyset(&none);
	posix_spawnattr_init(&attributes);
	posix_spawnattr_setsigmask(&attributes, &none);
	posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
	posix_spawn_file_actions_init(&files);
	posix_spawn_file_actions_adddup2(&files, job->output, STDOUT_FILENO);
	if (job->quiet)
		posix_spawn_file_actions_addopen(&files, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
	else
		posix_spawn_file_actions_adddup2(&files, job->output, STDERR_FILENO);
	posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
	error = posix_spawnp(
		&job->pid, argv[0], &files, &attributes, (char *const *)argv, environment);
	posix_spawn_file_actions_destroy(&files);
	posix_spawnattr_destroy(&attributes);
	return error;
}

static bool runs(struct job *job)
{
	int status;

	if (job->running && waitpid(job->pid, &status, WNOHANG) == job->pid) {
		job->code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
		job->running = false;
	}
	return job->running;
}

/* Clears and returns an entry of `jobs` that is not in use, or returns NULL if there is none. `wait` selects the
 * entries for commands that a request waits for. The entries are reused in turn, so that the result of a finished job
 * stays available for long. */
static struct job *place_take(bool wait)
{
	static unsigned turns[2];
	const unsigned places = wait ? JOBS_MAX - BACKGROUND_MAX : BACKGROUND_MAX;

	for (unsigned tries = 0; tries < places; tries++) {
		struct job *job = &jobs[wait * BACKGROUND_MAX + turns[wait]++ % places];

		if (job->awaited || runs(job))
			continue;
		if (job->pid)
			close(job->output);
		cJSON_Delete(job->description);
		*job = (struct job){0};
		return job;
	}
	return NULL;
}

static cJSON *report(struct job *job)
{
	cJSON *json = cJSON_Duplicate(job->description, true);
	char output[OUTPUT_SIZE] = "";

	cJSON_AddNumberToObject(json, "job", job->pid);
	if (runs(job))
		cJSON_AddNullToObject(json, "exit");
	else
		cJSON_AddNumberToObject(json, "exit", job->code);
	if (pread(job->output, output, sizeof(output) - 1, 0) >= 0)
		cJSON_AddStringToObject(json, "output", output);
	return json;
}

/* Creates the in-memory file for the job's output, and starts the command `argv`. Returns 0 or an errno. */
static int start(struct job *job, const struct web_options *options, const char *const argv[])
{
	int error;

	if ((job->output = memfd_create("job", MFD_CLOEXEC)) < 0)
		return errno;
	fcntl(job->output, F_SETFL, O_APPEND); /* several processes write to it */
	if ((error = spawn(job, options, argv)) != 0) {
		close(job->output);
		job->pid = 0;
		return error;
	}
	job->running = true;
	return 0;
}

/* Waits for the job to end. The caller holds the mutex, which this function releases during the wait. */
static void end_await(struct job *job)
{
	job->awaited = true;
	pthread_mutex_unlock(&mutex);
	while (waitid(P_PID, job->pid, &(siginfo_t){0}, WEXITED | WNOWAIT) && errno == EINTR)
		;
	pthread_mutex_lock(&mutex);
	job->awaited = false;
	runs(job); /* reaps it */
}

cJSON *job_run(
	const struct web_options *options, const char *const argv[], const char *files, bool wait)
{
	struct job *job;
	cJSON *json = NULL;
	int error;

	pthread_mutex_lock(&mutex);
	error = (job = place_take(wait)) ? start(job, options, argv) : EBUSY;
	if (!error) {
		job->description = job_describe(options, argv, files);
		if (wait)
			end_await(job);
		json = report(job);
	}
	pthread_mutex_unlock(&mutex);
	errno = error ? error : ENOMEM;
	return json;
}

/* Returns all output of a job that has ended, or NULL. */
static char *output_copy(const struct job *job)
{
	const off_t size = lseek(job->output, 0, SEEK_END);
	char *text = size < 0 ? NULL : calloc(1, (size_t)size + 1);

	if (text && pread(job->output, text, (size_t)size, 0) == size)
		return text;
	free(text);
	return NULL;
}

char *job_capture(const struct web_options *options, const char *const argv[])
{
	struct job *job;
	char *text = NULL;
	int error = EBUSY;

	pthread_mutex_lock(&mutex);
	if ((job = place_take(true))) {
		job->quiet = true;
		error = start(job, options, argv);
	}
	if (!error) {
		end_await(job);
		text = output_copy(job);
	}
	pthread_mutex_unlock(&mutex);
	errno = error ? error : ENOMEM;
	return text;
}

cJSON *job_report(int id)
{
	cJSON *json = NULL;

	pthread_mutex_lock(&mutex);
	for (int i = 0; i < BACKGROUND_MAX; i++)
		if (id > 0 && jobs[i].pid == id && !json)
			json = report(&jobs[i]);
	pthread_mutex_unlock(&mutex);
	return json;
}
