/* Buffers the Server-Sent Events. All clients share one copy of each stream's latest state, and one ring of audit log
 * lines. Each client has only its own position and the data being sent to it, so a slow client does not delay the others. */
#include "events.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "replication.h"
#include "request.h"
#include "thread.h"

enum {
	LINES_KEPT = 4096,
	LINES_AT_FIRST = 50, /* the history that a client without an id gets */
	LINES_PER_BATCH = 64,
	NOTICES_KEPT = 256,
	CLIENTS_MAX = 256, /* per stream, so that connections remain for other requests */
	/* After this long without an event, a client is sent an SSE comment. That detects clients that have left. */
	QUIET_SECONDS = 2,
	SEND_BUFFER = 64 * 1024,
	COMMITS_TO_CATCH_UP = 4,
};

struct client {
	struct MHD_Connection *connection;
	struct caller caller;
	enum stream stream;
	uint64_t version; /* the version of the stream's state that it was last sent */
	uint64_t next;    /* the seq of its next audit log line; 0 if not chosen yet */
	uint64_t commits; /* the value of the global `commits` when it connected */
	uint64_t notice;  /* the number of the next notice for it */
	bool ended;
	char *batch;
	size_t size, sent;
};

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static struct {
	pthread_cond_t changed;
	char *state;
	uint64_t version;
	atomic_int clients;
} streams[STREAMS] = {{.changed = PTHREAD_COND_INITIALIZER}, {.changed = PTHREAD_COND_INITIALIZER},
	{.changed = PTHREAD_COND_INITIALIZER}};
static char *ring[LINES_KEPT]; /* audit log lines, indexed by seq modulo LINES_KEPT */
static uint64_t first, end;    /* the ring has each seq from `first` to before `end` */
static char notices[NOTICES_KEPT][EVENTS_NOTICE_SIZE];
static _Atomic uint64_t notice_count, commits;

void events_publish(enum stream stream, const char *json)
{
	char *copy = strdup(json);

	if (!copy)
		return;
	pthread_mutex_lock(&mutex);
	free(streams[stream].state);
	streams[stream].state = copy;
	streams[stream].version++;
	pthread_mutex_unlock(&mutex);
	pthread_cond_broadcast(&streams[stream].changed);
}

void events_append(uint64_t seq, const char *json)
{
	char *copy = strdup(json);

	if (!copy)
		return;
	pthread_mutex_lock(&mutex);
	free(ring[seq % LINES_KEPT]);
	ring[seq % LINES_KEPT] = copy;
	if (seq != end)
		first = seq;
	else if (end - first == LINES_KEPT)
		first++;
	end = seq + 1;
	pthread_mutex_unlock(&mutex);
}

void events_notice(const char *json)
{
	pthread_mutex_lock(&mutex);
	snprintf(notices[notice_count++ % NOTICES_KEPT], EVENTS_NOTICE_SIZE, "%s", json);
	pthread_mutex_unlock(&mutex);
}

void events_flush(void)
{
	pthread_cond_broadcast(&streams[STREAM_REPLICATION].changed);
}

void events_confirm(void)
{
	commits++;
}

int events_clients(enum stream stream)
{
	return streams[stream].clients;
}

static void write_missed(FILE *out, uint64_t count)
{
	fprintf(out, "data: {\"event\":\"missed\",\"count\":%" PRIu64 "}\n\n", count);
}

static void write_lines(struct client *client, FILE *out)
{
	/* A client without a position starts with the latest lines. So does a client whose position is still beyond
	 * this node's log after several commits, since its event id must come from an earlier playground. */
	if (!client->next ||
		(end && client->next > end && commits - client->commits >= COMMITS_TO_CATCH_UP))
		client->next = end - first > LINES_AT_FIRST ? end - LINES_AT_FIRST : first;
	if (client->next < first) {
		write_missed(out, first - client->next);
		client->next = first;
	}
	for (int i = 0; i < LINES_PER_BATCH && client->next < end; i++, client->next++)
		fprintf(out, "id: %" PRIu64 "\ndata: %s\n\n", client->next,
			ring[client->next % LINES_KEPT]);
}

static void write_notices(struct client *client, FILE *out)
{
	if (notice_count - client->notice > NOTICES_KEPT) {
		write_missed(out, notice_count - NOTICES_KEPT - client->notice);
		client->notice = notice_count - NOTICES_KEPT;
	}
	for (; client->notice < notice_count; client->notice++)
		fprintf(out, "data: %s\n\n", notices[client->notice % NOTICES_KEPT]);
}

/* Writes the events that the client has not been sent yet to `out`. Returns false if `out` is still empty. The caller
 * holds the mutex. */
static bool write_news(struct client *client, FILE *out)
{
	if (client->stream == STREAM_REPLICATION) {
		write_lines(client, out);
		write_notices(client, out);
	}
	if (client->version != streams[client->stream].version) {
		client->version = streams[client->stream].version;
		fprintf(out, "data: %s\n\n", streams[client->stream].state);
	}
	return ftell(out) > 0;
}

/* Waits for the client's next batch. Returns false if memory ran out. */
static bool next_batch(struct client *client)
{
	bool is_new = !client->batch, failed;
	struct timespec deadline;
	FILE *out;

	free(client->batch);
	client->batch = NULL;
	client->sent = 0;
	if (!(out = open_memstream(&client->batch, &client->size)))
		return false;
	if (is_new)
		fputs("retry: 500\n\n", out);
	clock_gettime(CLOCK_MONOTONIC, &deadline);
	deadline.tv_sec += QUIET_SECONDS;
	pthread_mutex_lock(&mutex);
	while (!write_news(client, out))
		if (pthread_cond_clockwait(
			    &streams[client->stream].changed, &mutex, CLOCK_MONOTONIC, &deadline))
			fputs(":\n\n", out);
	pthread_mutex_unlock(&mutex);
	failed = ferror(out);
	return fclose(out) == 0 && !failed && client->batch;
}

/* Waits for the client's next batch of events, checks that the client still has access, and resumes its suspended
 * connection. Runs on a worker thread. */
static void client_wait(void *data)
{
	struct client *client = data;

	client->ended = !next_batch(client) || !gate_still_admits(&client->caller);
	MHD_resume_connection(client->connection);
}

static ssize_t client_read(void *data, uint64_t offset, char *buffer, size_t room)
{
	struct client *client = data;

	(void)offset;
	if (client->ended)
		return MHD_CONTENT_READER_END_OF_STREAM;
	if (client->sent == client->size) {
		MHD_suspend_connection(client->connection);
		if (!web_work(client_wait, client)) {
			client->ended = true;
			MHD_resume_connection(client->connection);
		}
		return 0;
	}
	if (room > client->size - client->sent)
		room = client->size - client->sent;
	memcpy(buffer, client->batch + client->sent, room);
	client->sent += room;
	return (ssize_t)room;
}

static void client_free(void *data)
{
	struct client *client = data;

	streams[client->stream].clients--;
	free(client->batch);
	free(client);
}

/* Creates a client of `stream`, and returns the HTTP response that streams its events. Returns NULL if the stream has
 * too many clients, or if memory ran out. */
static struct MHD_Response *client_new(
	const struct http_request *request, enum stream stream, uint64_t next)
{
	struct client *client = malloc(sizeof(*client));
	struct MHD_Response *response = NULL;

	if (!client)
		return NULL;
	*client = (struct client){.connection = request->connection,
		.caller = request->caller,
		.stream = stream,
		.next = next,
		.commits = commits,
		.notice = notice_count};
	if (++streams[stream].clients <= CLIENTS_MAX)
		response = MHD_create_response_from_callback(
			MHD_SIZE_UNKNOWN, BUFSIZ, client_read, client, client_free);
	if (!response)
		client_free(client);
	return response;
}

/* Limits the send buffer of the request's socket. Otherwise the kernel would keep megabytes of old events for each slow
 * client. */
static void limit_buffer(struct http_request *request)
{
	const union MHD_ConnectionInfo *info =
		MHD_get_connection_info(request->connection, MHD_CONNECTION_INFO_CONNECTION_FD);
	int size = SEND_BUFFER;

	setsockopt(info->connect_fd, SOL_SOCKET, SO_SNDBUF, &size, sizeof(size));
}

static void subscribe(struct http_request *request, enum stream stream)
{
	const char *id = http_header(request, "Last-Event-ID");
	struct MHD_Response *response;
	long long last = -1;

	if (!id)
		id = http_query(request, "last_event_id");
	if (id && *id && (!request_number(id, &last) || last < 0)) {
		http_error(request, 400, "last_event_id",
			"cannot resume the stream: the event id is not valid; use the id of the last event that you received");
	} else if (!(response = client_new(request, stream, (uint64_t)last + 1))) {
		http_error(request, 503, NULL,
			"cannot open the stream: this node has too many clients; use another node");
	} else {
		limit_buffer(request);
		reply_send(request, 200, "text/event-stream", response);
	}
}

static void get_stream(struct http_request *request)
{
	static const char *const names[STREAMS] = {"cluster", "benchmark", "replication"};

	for (enum stream stream = 0; stream < STREAMS; stream++) {
		if (!strcmp(http_id(request), names[stream])) {
			subscribe(request, stream);
			return;
		}
	}
	http_error(request, 404, NULL,
		"cannot open the stream: there is no stream with that name; use cluster, benchmark or replication");
}

static bool start(const struct web_options *options)
{
	events_publish(STREAM_BENCHMARK, "{\"state\":\"idle\"}");
	return replication_start(options);
}

static const struct http_route routes[] = {
	{.method = "GET",
		.path = "/_playground/events/:id",
		.role = ROLE_VIEWER,
		.handle = get_stream},
	{0},
};

const struct http_module events_module = {routes, start};
