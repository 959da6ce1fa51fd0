/* What the daemon tells its operator: a line on standard error, or in the system's log once it runs
 * in the background. */
#ifndef FS_MESSAGE_H
#define FS_MESSAGE_H

#include <stdint.h>

/* From here on messages go to syslog(3). */
void message_to_syslog(void);

/* From here on a thread writes the messages, since their destination may be a stalled disk. The caller waits at most this long,
 * and not at all while that thread is late. Call it before other threads write messages. */
void message_limit_wait(uint64_t patience_ns);

/* `priority` is one of syslog(3)'s. The line says what is wrong and what to do; no newline. A narrow terminal gets it wrapped, and
 * core/base/wrap.h says how `format` marks a command. LOG_INFO is only for the record, so no terminal shows it. */
void message(int priority, const char *format, ...) __attribute__((format(printf, 2, 3)));

#endif
