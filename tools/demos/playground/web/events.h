/* Serves the streams of Server-Sent Events below /_playground/events/. Any thread may publish an event, and publishing
 * never waits for a client. */
#ifndef TOOLS_PLAYGROUND_WEB_EVENTS_H
#define TOOLS_PLAYGROUND_WEB_EVENTS_H

#include <stdint.h>

/* The streams of Server-Sent Events that a client can subscribe to. */
enum stream { STREAM_CLUSTER, STREAM_BENCHMARK, STREAM_REPLICATION, STREAMS };

/* Publishes a copy of `json`, which must be one line, as the latest state of an event stream. A new client gets the
 * latest state at once, and a slow client skips older states. */
void events_publish(enum stream stream, const char *json);

/* Queues a copy of an audit log line for the clients of STREAM_REPLICATION. `seq` must grow with each call. */
void events_append(uint64_t seq, const char *json);

/* The size of the longest JSON that events_notice() takes, with its NUL. */
enum { EVENTS_NOTICE_SIZE = 160 };

/* Queues an event for the current clients of STREAM_REPLICATION. The event has no id, so a client that reconnects does
 * not get it later. */
void events_notice(const char *json);

/* Wakes the clients of STREAM_REPLICATION. Call it after a series of events_append() or events_notice() calls. */
void events_flush(void);

/* Records that this node has just completed a commit in etcd, which shows that its audit log is up to date. */
void events_confirm(void);

/* Returns the number of clients of a stream. */
int events_clients(enum stream stream);

#endif
