/* See sample.h. */
#include "sample.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/json.h"
#include "base/output.h"
#include "client/cluster.h"
#include "client/mount.h"
#include "client/records.h"
#include "client/timed_call.h"
#include "explain/refusal.h"

#define PATIENCE_MS (2 * TIMED_CALL_MS) /* cluster_confirm() alone may take half of it */
#define SAID ECANCELED                  /* the errno of a reader that has printed the cause */

struct reader {
	const char *where;
	int messages; /* its standard error */
};

/* Reads the status first. A run that ends in between then shows in both files, and not in neither. Returns false after a
 * message. */
static bool files_read(struct sample *sample, const struct mount *mount)
{
	char path[PATH_MAX], why[RECORDS_TEXT];

	if (mount_status_path(mount, NULL, path) != 0 || !(sample->status = json_read(path)) ||
		(!(sample->records = records_read(mount, NULL)) && errno != ENOENT)) {
		refusal_say(mount, DEED_READ, "jobs", errno, 0);
		return false;
	}
	if (!records_lack(why, mount, sample->records, json_object(sample->status, "cluster")))
		return true;
	say("the mount knows no jobs: %s", why);
	return false;
}

/* Returns the sample as one JSON text, or NULL. It runs in the reader, which frees nothing. */
static char *sample_write(const struct sample *sample)
{
	cJSON *all = cJSON_CreateObject();
	const bool whole = cJSON_AddItemToObject(all, "status", sample->status) &&
		cJSON_AddItemToObject(all, "records", sample->records) &&
		cJSON_AddBoolToObject(all, "current", sample->current);

	errno = ENOMEM;
	return whole ? cJSON_PrintUnformatted(all) : NULL;
}

/* For timed_call(). A reader that is stuck outlasts the command, so it must not keep the command's pipes open. */
static char *reader_run(const void *data)
{
	const struct reader *reader = data;
	struct sample sample = {0};
	struct mount mount;

	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
		dup2(reader->messages, fd);
	if (mount_find(&mount, reader->where) == 0) {
		sample.current = cluster_confirm(&mount, "@all") != CURRENT_UNKNOWN;
		if (files_read(&sample, &mount))
			return sample_write(&sample);
	}
	errno = SAID;
	return NULL;
}

static void messages_relay(int messages)
{
	char buffer[4096];
	ssize_t n;

	for (off_t at = 0; (n = pread(messages, buffer, sizeof(buffer), at)) > 0; at += n)
		fwrite(buffer, 1, (size_t)n, stderr);
}

/* Returns the text of sample_write(), which the caller frees, or NULL after a message. */
static char *reader_await(const char *where)
{
	const struct reader reader = {where, memfd_create("messages", MFD_CLOEXEC)};
	char *text = reader.messages < 0 ? NULL : timed_call_for(PATIENCE_MS, reader_run, &reader);
	const int err = text ? 0 : errno;

	if (reader.messages >= 0) {
		messages_relay(reader.messages);
		close(reader.messages);
	}
	if (err == ETIMEDOUT)
		say("cannot read the jobs: the mount has not answered in %d s; run %s doctor",
			PATIENCE_MS / 1000, advice_lokt());
	else if (err && err != SAID)
		say("cannot read the jobs: %s", strerror(err));
	return text;
}

bool sample_take(struct sample *sample, const char *where)
{
	char *text = reader_await(where);
	cJSON *all = text ? cJSON_Parse(text) : NULL; /* the reader has cleaned its strings */

	if (text && !all)
		say("cannot read the jobs: %s", strerror(ENOMEM));
	sample->status = cJSON_DetachItemFromObjectCaseSensitive(all, "status");
	sample->records = cJSON_DetachItemFromObjectCaseSensitive(all, "records");
	sample->current = json_true(all, "current");
	cJSON_Delete(all);
	free(text);
	return sample->records;
}

void sample_finish(struct sample *sample)
{
	cJSON_Delete(sample->status);
	cJSON_Delete(sample->records);
	*sample = (struct sample){0};
}
