/* A minimal audit log for benchmarks, which shows the least that such a log can cost. It writes fixed lines as long as
 * Lokt's, chained by SHA-256. */
#pragma once

/* The most lines that may be added between two calls of log_append(). */
enum { LOG_LINES = 32 };

/* The two kinds of line. */
enum log_line { LOG_ACQUIRE, LOG_RELEASE };

/* Creates the log's file. Exits if that fails. */
void log_open(const char *path);

/* Hashes a line and keeps it for the next append. */
void log_add(enum log_line kind);

/* Appends the lines that were added, with one write and no sync. Exits if that fails. */
void log_append(void);
