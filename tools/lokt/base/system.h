/* Wraps the system calls for sleeping, running child processes, detaching mounts and handling files. */
#ifndef TOOLS_SYSTEM_H
#define TOOLS_SYSTEM_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "fs/os/mtab.h"
#include "duration.h"

/* Sleeps for `ms` milliseconds. A signal handler ends the sleep early. */
void sleep_ms(int64_t ms);

/* Writes the path of the program `name`. It searches the running program's own folder, PATH and the sbin folders. Returns
 * false if the program is not found. */
bool program_find(char out[PATH_MAX], const char *name);

/* Returns true if `word` is the path of an executable file, or a name that program_find() finds. */
bool program_is_runnable(const char *word);

/* Builds a NULL-terminated `argv` from strings, for program_run() and program_call(). */
#define ARGV(...) ((const char *[]){__VA_ARGS__, NULL})

/* Replaces this process with the program argv[0], which is a name for program_find() or an absolute path. If that fails,
 * prints an error and exits with 127. */
_Noreturn void program_run(const char *const argv[]);

/* Runs a program and waits for it. Unless `out` is NULL, the program's output is stored there, without the last newline.
 * With `quiet` its standard error is discarded. Returns the exit code, which is 127 if the program cannot be executed.
 * Returns -1 if a signal killed the program, or no process could be created. */
int program_call(const char *const argv[], char *out, size_t room, bool quiet);

/* Stores what a program prints within `limit_ms`, as program_call() does with `quiet`, and then kills the program. It does not
 * reap it, because a process that is stuck on a disk would not end. `out` must not be NULL, since the end of the output ends
 * the wait. */
void program_call_within(const char *const argv[], char *out, size_t room, int64_t limit_ms);

/* Creates a folder and its missing parents, as `mkdir -p` does. Returns 0 or an errno. */
int folder_make(const char *path, mode_t mode);

/* Opens `path` with `flags` as the descriptor `target`. A new file gets mode 0600. On failure `target` stays as it is. */
void descriptor_replace(int target, const char *path, int flags);

/* Like fork(2), but the child gets `death_signal` when the parent ends. */
pid_t child_fork(int death_signal);

/* Sends the signal `number` to the process group `group`. Does nothing if `group` is 0. */
void group_signal(pid_t group, int number);

/* Returns true if the leader of the process group `group`, a child of the caller, has ended. It then kills the group's
 * other processes, and stores the leader's wait status in `*status`, unless `status` is NULL. */
bool group_ended(pid_t group, int *status);

/* Waits until the leader of the process group `group` has ended, and then kills the group's other processes. Returns
 * false if `group` is 0, or if monotonic_ms() reaches `end_ms` first. */
bool group_await(pid_t group, int64_t end_ms);

/* Returns true if `path` is a mount point. It does not block, even if the mount's daemon hangs. */
bool point_mounted(const char *path);

/* Unmounts `path` lazily, as `umount -l` does. */
void mount_detach(const char *path);

/* Reads the last `room` - 1 bytes of a file into `out`, and returns the last complete line in
 * them. Returns "" if there is none. */
const char *file_last_line(const char *path, char *out, size_t room);

/* Removes a directory tree without following links or entering mounts. `parent` is as for
 * openat(2). Returns 0 or an errno. */
int folder_remove(int parent, const char *path);

#endif
