/* Processes: what they have open, and the calls that they are in. */
#ifndef TESTS_SIM_PEOPLE_H
#define TESTS_SIM_PEOPLE_H

#include "world.h"

/* The process of this number, or that this thread is of; NULL: there is none. */
struct process *process_of(int32_t pid);
struct process *process_of_thread(int32_t tid);

/* A new process, with what its parent (NULL: none) has open. NULL: there are too many. */
struct process *process_fork(const struct process *parent, uint32_t uid, unsigned threads);

/* What a user is called. */
const char *user_of(uint32_t uid);

/* Returns true if the kernel shows that the process is exiting. One that is in close(2) must first get its answer. */
bool process_is_exiting(const struct process *process);

/* Returns true if the server may not trace the process, so that /proc shows 0 for its exit code. */
bool process_is_hidden(const struct process *process);

/* The kernel has the answer to the FLUSH by which a process closes a descriptor of this file. */
void flush_answered(struct process *process, struct file *file, int err);

/* A process ends: by a signal, or by itself (0). One in three of those that run jobs then exits with 3. */
void process_end_by(struct process *process, int signal);

/* Begins a call. Each is answered by thread_answered(), at once or later. */
void thread_open(struct process *process, struct thread *thread, enum place place, const char *text,
	int flags);
void thread_read(struct process *process, struct thread *thread, int fd, bool wait);
void thread_stat(struct process *process, struct thread *thread, int fd);
void thread_write(struct process *process, struct thread *thread, int fd, const char *text);
void thread_poll(struct process *process, struct thread *thread, int fd);
void thread_unlink(
	struct process *process, struct thread *thread, enum place place, const char *text);
void thread_touch(struct process *process, struct thread *thread, const char *text);
void thread_chmod(struct process *process, struct thread *thread, const char *declared);
void process_close(struct process *process, int fd);

/* The kernel has the answer to what a thread waits for. */
void thread_answered(struct request *request, int err, const char *data, size_t len);

/* Gives the process a descriptor of the file `node` that it has opened. The server has replied with `open`. */
struct fuse_open_out;
void file_opened(struct process *process, struct thread *thread, uint64_t node,
	const struct fuse_open_out *open);

/* The call of a thread is over. */
void thread_idle(struct process *process, struct thread *thread);

/* Who sleeps in poll(2) on this file looks again. */
void people_wake(struct file *file);

/* What the contract makes of a file's name. */
void wish_parse(const char *text, struct wish *wish);

/* Adds the `len` bytes at `text` to the names of a wish. */
void wish_add(struct wish *wish, const char *text, size_t len);

#endif
