/* See warden_log.h. */
#include "warden_log.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <syslog.h>
#include <time.h>

#include "base/output.h"
#include "client/mount/timed_call.h"
#include "report.h"

struct message {
	pthread_t writer;
	/* The message before this one, or NULL. This message's thread waits until that message is written, and frees
	 * it. */
	struct message *previous;
	char text[REPORT_TEXT];
};

static struct message *latest;

static void *message_write(void *data)
{
	const struct message *message = data;

	if (message->previous)
		pthread_join(message->previous->writer, NULL);
	free(message->previous);
	syslog(LOG_WARNING, "%s", message->text);
	say("%s", message->text);
	return NULL;
}

void warden_log(const char *text)
{
	struct message *message = malloc(sizeof(*message));

	if (!message)
		return;
	message->previous = latest;
	snprintf(message->text, sizeof(message->text), "%s", text);
	if (pthread_create(&message->writer, NULL, message_write, message) == 0)
		latest = message;
	else
		free(message);
}

void warden_log_flush(void)
{
	struct timespec limit;

	clock_gettime(CLOCK_REALTIME, &limit);
	limit.tv_sec += TIMED_CALL_MS / 1000;
	if (latest && pthread_timedjoin_np(latest->writer, NULL, &limit) == 0) {
		free(latest);
		latest = NULL;
	}
}
