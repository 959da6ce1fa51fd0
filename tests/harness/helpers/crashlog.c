/* lokt-crashlog.so, for LD_PRELOAD: records faults that a test would miss, since a daemon has no standard error and its supervisor
 * replaces a crashed server. It appends to files in the folder from which it was loaded, and crash-lib.sh reads them.
 *
 *	report.PID   the output of sanitizers, a failed assert(), and a fatal signal
 *	syslog       the daemon's messages
 *
 * Only Lokt's own programs get signal handlers, so a test's job may crash. */
#undef _FORTIFY_SOURCE /* it would define vsyslog() */
#include <assert.h>
#include <dlfcn.h>
#include <errno.h>
#include <execinfo.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <syslog.h>
#include <unistd.h>

#define COUNT(array) (sizeof(array) / sizeof(*(array)))

/* Sets a function pointer to the next definition of a symbol. */
#define NEXT_FIND(pointer, name) (*(void **)&(pointer) = dlsym(RTLD_NEXT, name))

/* The sanitizers and the C library choose these names. */
const char *__asan_default_options(void);
void __sanitizer_on_print(const char *text);
void __sanitizer_print_stack_trace(void) __attribute__((weak));
void __sanitizer_set_report_path(const char *path) __attribute__((weak));
void __vsyslog_chk(int priority, int flag, const char *format, va_list args);

static const int faults[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL};

static char folder[PATH_MAX / 2];
static const char *program; /* NULL unless it is one of Lokt's */

/* Other preloaded libraries plant faults in open(2) and write(2), so this file makes the system calls itself. */
static int file_open(const char *name)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%s", folder, name);
	const int fd = (int)syscall(
		SYS_openat, AT_FDCWD, path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0666);

	syscall(SYS_fchmod, fd, 0666); /* processes of other users may append to the same file */
	return fd;
}

static int report_open(void)
{
	char name[32];

	snprintf(name, sizeof(name), "report.%d", (int)getpid());
	return file_open(name);
}

static void file_finish(int fd, const char *text)
{
	syscall(SYS_write, fd, text, strlen(text));
	syscall(SYS_close, fd);
}

/* Turns off ASan's check that its runtime is loaded first, since this library is preloaded before it. */
const char *__asan_default_options(void)
{
	return "verify_asan_link_order=0";
}

/* A sanitizer passes all of its output through here. The option log_path would miss the reports of gcc's UBSan. */
void __sanitizer_on_print(const char *text)
{
	if (*folder)
		file_finish(report_open(), text);
}

void __assert_fail(const char *assertion, const char *file, unsigned line, const char *function)
{
	char text[1024];

	snprintf(text, sizeof(text), "%s:%u: %s: Assertion `%s' failed.\n", file, line, function,
		assertion);
	if (program)
		file_finish(report_open(), text);
	fputs(text, stderr);
	abort();
}

static void stack_report(void)
{
	void *frames[32];

	if (__sanitizer_print_stack_trace)
		__sanitizer_print_stack_trace();
	else
		backtrace_symbols_fd(frames, backtrace(frames, COUNT(frames)), report_open());
}

static void crash_report(int number, siginfo_t *info, void *context)
{
	const bool sent = info->si_code == SI_USER && info->si_pid != getpid();
	char text[128];

	(void)context;
	snprintf(text, sizeof(text), "%s (pid %d) crashed: SIG%s%s\n", program, (int)getpid(),
		sigabbrev_np(number), sent ? " from another process" : "");
	file_finish(report_open(), text);
	if (!sent)
		stack_report();
	raise(number);
}

/* In Lokt's programs, leaves the fault signals out of the set. Lokt's threads and guard's processes block all signals, and the
 * kernel runs no handler for a fault whose signal is blocked. */
int sigfillset(sigset_t *set)
{
	const int saved = errno;

	sigemptyset(set);
	for (int number = 1; number < NSIG; number++)
		sigaddset(set, number); /* it refuses the C library's own signals */
	for (size_t i = 0; program && i < COUNT(faults); i++)
		sigdelset(set, faults[i]);
	errno = saved;
	return 0;
}

static void message_copy(const char *format, va_list args)
{
	char message[2048], line[sizeof(message) + 64];

	vsnprintf(message, sizeof(message), format, args);
	snprintf(line, sizeof(line), "%s[%d]: %s\n", program, (int)getpid(), message);
	file_finish(file_open("syslog"), line);
}

void vsyslog(int priority, const char *format, va_list args)
{
	void (*next)(int, const char *, va_list);
	va_list copy;

	va_copy(copy, args);
	if (program)
		message_copy(format, copy);
	va_end(copy);
	NEXT_FIND(next, "vsyslog");
	next(priority, format, args);
}

void __vsyslog_chk(int priority, int flag, const char *format, va_list args)
{
	(void)flag;
	vsyslog(priority, format, args);
}

/* A signal that was ignored at startup stays ignored, since guard's job must inherit that disposition. */
static void handler_install(int number)
{
	const struct sigaction action = {
		.sa_sigaction = crash_report, .sa_flags = SA_SIGINFO | SA_ONSTACK | SA_RESETHAND};
	struct sigaction before;

	if (sigaction(number, NULL, &before) == 0 && before.sa_handler != SIG_IGN)
		sigaction(number, &action, NULL);
}

static void handlers_install(void)
{
	static char room[1 << 16]; /* for the handler, after a stack overflow */
	stack_t stack;

	if (sigaltstack(NULL, &stack) == 0 && (stack.ss_flags & SS_DISABLE))
		sigaltstack(&(stack_t){.ss_sp = room, .ss_size = sizeof(room)}, NULL);
	for (size_t i = 0; i < COUNT(faults); i++)
		handler_install(faults[i]);
	handler_install(SIGABRT);
}

/* Clang links its sanitizers into the program, whose __sanitizer_on_print() then overrides this library's. In that case, makes
 * the sanitizer write report.PID itself. */
static void reports_redirect(const Dl_info *own)
{
	char path[PATH_MAX];
	Dl_info hook;

	snprintf(path, sizeof(path), "%s/report", folder);
	if (dladdr(dlsym(RTLD_DEFAULT, "__sanitizer_on_print"), &hook) &&
		hook.dli_fbase != own->dli_fbase)
		__sanitizer_set_report_path(path);
}

/* Returns the name for reports if `name` is one of Lokt's programs, or else NULL. Matching the prefix "lokt" would also catch
 * the test helpers, which tests crash on purpose. */
static const char *program_find(const char *name)
{
	static const char *const names[] = {"lokt", "lokt-playground", "witness"};

	for (size_t i = 0; i < COUNT(names); i++)
		if (strcmp(name, names[i]) == 0)
			return names[i];
	return strstr(name, "loktfs") ? "loktfs" : NULL;
}

__attribute__((constructor)) static void begin(void)
{
	Dl_info own;

	if (!dladdr(folder, &own))
		abort();
	snprintf(folder, sizeof(folder), "%s", own.dli_fname);
	*strrchr(folder, '/') = '\0';
	if (__sanitizer_set_report_path)
		reports_redirect(&own);
	if ((program = program_find(program_invocation_short_name)))
		handlers_install();
}
