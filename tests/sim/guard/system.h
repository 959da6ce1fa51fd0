/* Redirects guard's system calls to the simulator's versions in system.c. The build includes this header at the top of
 * each source file of guard. */
#ifndef TESTS_GUARD_SYSTEM_H
#define TESTS_GUARD_SYSTEM_H

#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

/* Each sim_NAME() simulates the system call NAME, as far as guard uses it. */
int sim_close(int fd);
int sim_epoll_ctl(int fd);
int sim_epoll_wait(struct epoll_event *event, int timeout_ms);
int sim_eventfd_read(int fd);
int sim_eventfd_write(int fd);
_Noreturn void sim_exit(int code);
pid_t sim_fork(void);
pid_t sim_getpid(void);
pid_t sim_getppid(void);
int sim_ioctl(void);
int sim_kill(pid_t pid, int sig);
void *sim_mmap(void);
int sim_mutex_lock(pthread_mutex_t *mutex);
int sim_open(const char *call);
int sim_pair(const char *call, int ends[2]);
int sim_poll(struct pollfd *fds, nfds_t count, int timeout_ms);
int sim_pthread_create(void *(*run)(void *), void *data);
int sim_raise(int sig);
ssize_t sim_read(int fd, void *data);
ssize_t sim_recv(int fd, void *data, size_t size, int flags);
ssize_t sim_send(int fd, const void *data, size_t size);
int sim_sigaction(struct sigaction *old);
int sim_sigpending(sigset_t *set);
int sim_timerfd_settime(const struct itimerspec *when);
int sim_usleep(useconds_t us);
int sim_waitid(void);
pid_t sim_waitpid(pid_t pid, int *status, int flags);

/* Does nothing and returns 0. It replaces the system calls that need no effect in the simulator. */
int sim_nothing(int first, ...);

#define _exit(code) sim_exit(code)
#define close(fd) sim_close(fd)
#define epoll_create1(flags) sim_open("epoll")
#define epoll_ctl(epoll, op, fd, event) sim_epoll_ctl(sim_nothing(0, event) + (fd))
#define epoll_wait(epoll, event, count, timeout) sim_epoll_wait(event, timeout)
#define eventfd(value, flags) sim_open("eventfd")
#define eventfd_read(fd, value) sim_eventfd_read(sim_nothing(0, value) + (fd))
#define eventfd_write(fd, value) sim_eventfd_write(fd)
#define fcntl(...) sim_nothing(__VA_ARGS__)
#define fork() sim_fork()
#define fstat(fd, st) sim_nothing(fd, *(st) = (struct stat){0})
#define getpgrp() sim_getppid()
#define getpid() sim_getpid()
#define getppid() sim_getppid()
#define ioctl(...) sim_ioctl()
#define kill(pid, sig) sim_kill(pid, sig)
#define mmap(...) sim_mmap()
#define open(...) sim_open("root")
#define pipe2(ends, flags) sim_pair("pipe", ends)
#define poll(...) sim_poll(__VA_ARGS__)
#define prctl(...) sim_nothing(__VA_ARGS__)
#define pthread_create(thread, attr, run, data)                                                    \
	(sim_nothing(0, thread) + sim_pthread_create(run, data))
#define pthread_mutex_lock(mutex) sim_mutex_lock(mutex)
#define raise(sig) sim_raise(sig)
#define read(fd, data, size) sim_read(fd, data)
#define recv(fd, data, size, flags) sim_recv(fd, data, size, flags)
#define send(fd, data, size, flags) sim_send(fd, data, size)
#define setsid() sim_nothing(0)
#define sigaction(sig, action, old) sim_sigaction(old)
#define signalfd(...) sim_open("signalfd")
#define sigpending(set) sim_sigpending(set)
#define sigprocmask(...) sim_nothing(__VA_ARGS__)
#define socketpair(domain, type, protocol, ends) sim_pair("socket", ends)
#define timerfd_create(clock, flags) sim_open("timerfd")
#define timerfd_settime(fd, flags, when, old) sim_timerfd_settime(when)
#define usleep(us) sim_usleep(us)
#define waitid(type, id, info, flags) (sim_nothing(0, info) + sim_waitid())
#define waitpid(pid, status, flags) sim_waitpid(pid, status, flags)

#endif
