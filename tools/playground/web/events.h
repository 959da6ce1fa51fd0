/* Serves the streams of Server-Sent Events below /_playground/events/. Any thread may publish an event, and publishing
 * never waits for a client. */
#ifndef TOOLS_PLAYGROUND_WEB_EVENTS_H
#define TOOLS_PLAYGROUND_WEB_EVENTS_H

#include <stdint.h>

/* The streams. */
enum stream { STREAM_CLUSTER, STREAM_BENCHMARK, STREAM_REPLICATION, STREAMS };

/* Replaces the state of a stream with a copy of `json`, which is one line. A new client gets the
 * state at once, and a slow client skips to the newest. */
void events_publish(enum stream stream, const char *json);

/* Appends a copy of an audit line to the replication stream. `seq` must grow with each call. */
void events_append(uint64_t seq, const char *json);

/* The room for a notice, with its NUL. */
enum { EVENTS_NOTICE_SIZE = 160 };

/* Sends a notice to the present clients of the replication stream. It has no id, and is not resumed. */
void events_notice(const char *json);

/* Wakes the clients of the replication stream, after a batch of lines or notices. */
void events_flush(void);

/* Notes that this node has committed, so its audit log is up to date. */
void events_confirm(void);

/* Returns the number of clients of a stream. */
int events_clients(enum stream stream);

#endif
