/* Server-Sent Events: the streams below /_playground/events/. Any thread may publish, and
 * publishing never waits for a client. */
#pragma once

#include <stdint.h>

/* The streams. */
enum stream { STREAM_CLUSTER, STREAM_BENCHMARK, STREAM_REPLICATION, STREAMS };

/* Replaces the state of a stream with a copy of `json`, which is one line. A new client gets the
 * state at once, and a slow client skips to the newest. */
void events_publish(enum stream stream, const char *json);

/* Appends a copy of an audit line to the replication stream. `seq` must grow with each call. */
void events_append(uint64_t seq, const char *json);
