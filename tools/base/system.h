/* Wraps the system calls for sleeping, running child processes, checking ports, detaching mounts and handling files. */
#ifndef TOOLS_SYSTEM_H
#define TOOLS_SYSTEM_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "duration.h"

/* Sleeps, at most until a signal is handled. */
void sleep_ms(int64_t ms);

/* Finds a program beside this one, in PATH or in sbin. Returns false if there is none. */
bool program_find(char out[PATH_MAX], const char *name);

/* Makes the argument `argv` of the next two functions from its words. */
#define ARGV(...) ((const char *[]){__VA_ARGS__, NULL})

/* Replaces this process with the program argv[0]. */
_Noreturn void program_run(const char *const argv[]);

/* Runs a program and waits for it. Unless `out` is NULL, it gets the program's output without the last newline. With
 * `quiet` the program's messages are dropped. Returns the exit code, or -1 if a signal ended it or it did not start. */
int program_call(const char *const argv[], char *out, size_t room, bool quiet);

/* Creates a folder and those above it. Returns 0 or an errno. */
int folder_make(const char *path, mode_t mode);

/* Appends standard output and error to `log`, and reads standard input from /dev/null. */
void output_redirect(const char *log);

/* Like fork(2), but the child gets `death_signal` when the parent ends. */
pid_t child_fork(int death_signal);

/* Like child_fork(), but the child leads a process group, keeps no descriptors, and writes to `log`. */
pid_t group_fork(const char *log, int death_signal);

/* Signals a process group, unless `group` is 0. */
void group_signal(pid_t group, int number);

/* Returns true if the group's leader has ended, with its wait status. Kills the rest of it then. */
bool group_ended(pid_t group, int *status);

/* Waits for group_ended(). Returns false if `group` is 0, or once monotonic_ms() reaches `end_ms`. */
bool group_await(pid_t group, int64_t end_ms);

/* Returns 0 if a server could listen on this port of the loopback address, or else an errno. */
int port_check(int port);

/* Returns true if a server accepts connections on this port of the loopback address. */
bool port_listens(int port);

/* Returns true if `path` is a mount point. Does not wait for its daemon. */
bool point_mounted(const char *path);

/* Detach the mount at `path`. point_detach() first checks that there is one, which needs Linux 5.8. */
void mount_detach(const char *path);
void point_detach(const char *path);

/* Reads the last `room` - 1 bytes of a file into `out`, and returns the last complete line in
 * them. Returns "" if there is none. */
const char *file_last_line(const char *path, char *out, size_t room);

/* Removes a directory tree without following links or entering mounts. `parent` is as for
 * openat(2). Returns 0 or an errno. */
int folder_remove(int parent, const char *path);

#endif
