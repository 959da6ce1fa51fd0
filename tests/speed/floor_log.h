/* A minimal audit log for benchmarks, which shows the least that such a log can cost. It writes fixed lines as long as
 * Lokt's, chained by SHA-256. */
#pragma once

/* The most lines that may be added between two calls of log_append(). */
enum { LOG_LINES = 32 };

/* The audit lines that the benchmark can write: the grant of a lock, and its release. */
enum log_line { LOG_ACQUIRE, LOG_RELEASE };

/* Creates the log's file. Exits if that fails. */
void log_open(const char *path);

/* Builds and hashes an audit line of this kind, and buffers it until the next log_append(). */
void log_add(enum log_line kind);

/* Writes the lines that log_add() has buffered to the log's file, with one write(2) and no sync. Exits if that fails. */
void log_append(void);
