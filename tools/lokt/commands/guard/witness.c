/* See witness.h. */
#include "witness.h"

#include <ctype.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/output.h"
#include "base/vm_child.h"
#include "client/proc/process.h"

#define LATE_MS 100 /* how long after another process the witness may get a signal */
#define NEAR_MS 200 /* signals from different senders count as the same signal within this time */
#define SAME_MS 800 /* signals from one sender count as the same signal within this time */
#define SHARED_LEAST                                                                               \
	3 /* a shorter piece of a lock's name is too likely to occur in a command by chance */

/* The signals that the witness has received, indexed by signal number. `last` is the latest receipt. `count` is how
 * many have not yet matched a question from the warden; it exceeds 1 only for real-time signals, which queue. */
struct memory {
	struct signal_receipt last[NSIG];
	unsigned count[NSIG];
};

/* What the new witness process needs for its exec. It is static, since that process shares the caller's memory. */
static struct {
	const char *program;
	char *argv[5];
	char self[32], shared[2 * NAME_MAX];
	int channel, self_fd;
} birth;

bool signal_receipt_matches(const struct signal_receipt *one, const struct signal_receipt *other)
{
	const bool same = one->sender == other->sender || other->sender == SENDER_ANY;
	const int64_t apart_ms = llabs(one->ms - other->ms);

	return one->sig == other->sig &&
		(same ? other->delayed || apart_ms <= SAME_MS : apart_ms <= NEAR_MS);
}

/* Reads the pending signals from the signalfd `signals` into `memory`. Ignores those that the warden itself has
 * sent. */
static void signals_note(struct memory *memory, int signals)
{
	struct signalfd_siginfo info;

	while (poll(&(struct pollfd){signals, POLLIN, 0}, 1, 0) == 1 &&
		read(signals, &info, sizeof(info)) == sizeof(info)) {
		const int sig = (int)info.ssi_signo;

		if ((pid_t)info.ssi_pid == getppid())
			continue;
		memory->last[sig] =
			(struct signal_receipt){sig, (pid_t)info.ssi_pid, boot_ms(), false};
		memory->count[sig] = sig >= SIGRTMIN ? memory->count[sig] + 1 : 1;
	}
}

static bool answer_find(struct memory *memory, int signals, const struct signal_receipt *question)
{
	for (;;) {
		const int64_t rest_ms = question->ms + LATE_MS - boot_ms();

		signals_note(memory, signals);
		if (memory->count[question->sig] > 0 &&
			signal_receipt_matches(&memory->last[question->sig], question)) {
			memory->count[question->sig]--;
			return true;
		}
		if (rest_ms <= 0)
			return false;
		poll(&(struct pollfd){signals, POLLIN, 0}, 1, (int)rest_ms);
	}
}

int witness_main(void)
{
	struct memory memory = {0};
	struct signal_receipt question;
	sigset_t all;

	prctl(PR_SET_NAME, PROCESS_WITNESS);
	closefrom(1);
	sigfillset(&all);
	struct pollfd fds[] = {{STDIN_FILENO, POLLIN, 0}, {signalfd(-1, &all, 0), POLLIN, 0}};

	if (chdir("/") != 0 || fds[1].fd < 0)
		return EXIT_FAILURE;
	while (poll(fds, 2, -1) > 0) {
		signals_note(&memory, fds[1].fd);
		if (!fds[0].revents)
			continue;
		if (read(STDIN_FILENO, &question, sizeof(question)) != sizeof(question) ||
			question.sig < 1 || question.sig >= NSIG)
			break;
		send(STDIN_FILENO, &(bool){answer_find(&memory, fds[1].fd, &question)},
			sizeof(bool), MSG_NOSIGNAL);
	}
	return EXIT_SUCCESS;
}

/* Runs in the new process, and executes lokt as the witness. If the exec fails, the process acts as the witness anyway,
 * and only its process name changes. */
static int witness_become(void *data)
{
	(void)data;
	dup2(birth.channel, STDIN_FILENO);
	if (birth.self_fd >= 0 && fcntl(birth.self_fd, F_SETFD, 0) == 0)
		execv(birth.program, birth.argv);
	return witness_main();
}

/* Returns true if these `len` bytes occur in the command's program, in its script, or in the string of a shell's -c. Other
 * arguments are not searched, since the answer would tell something about a password among them. */
static bool program_has(char *const *argv, const char *piece, size_t len)
{
	const char *script = argv[1] && *argv[1] != '-' ? argv[1] : "";

	if (argv[1] && strcmp(argv[1], "-c") == 0 && argv[2])
		script = argv[2];
	return memmem(argv[0], strlen(argv[0]), piece, len) ||
		memmem(script, strlen(script), piece, len);
}

/* Lists in birth.shared the longest runs of whole words in `names` that the program has too. For the lock backup-db and the
 * program ./backup.sh, that is "backup". */
static void shared_find(const char *names, char *const *argv)
{
	for (const char *at = names; *at;) {
		size_t len = 0;

		if (at == names || !isalnum((unsigned char)at[-1]))
			for (size_t end = 1; at[end - 1] && program_has(argv, at, end); end++)
				len = isalnum((unsigned char)at[end]) ? len : end;
		if (len >= SHARED_LEAST)
			text_append(birth.shared, sizeof(birth.shared), "%s%.*s",
				*birth.shared ? ", " : "", (int)len, at);
		at += len >= SHARED_LEAST ? len : 1;
	}
}

/* Fills `birth` with the witness's program and arguments. The witness runs lokt through the dynamic loader, if there is
 * one, because tools such as pidof(8) would otherwise recognize it as lokt by /proc/PID/exe. */
static void birth_plan(const char *names, char *const *argv)
{
	static char name[] = PROCESS_WITNESS, flag[] = WITNESS_FLAG;
	Dl_info loader;
	const bool dynamic = getauxval(AT_BASE) && dladdr((void *)getauxval(AT_BASE), &loader);
	char **at = birth.argv;

	birth.self_fd = open("/proc/self/exe", O_PATH | O_CLOEXEC);
	snprintf(birth.self, sizeof(birth.self), "/proc/self/fd/%d", birth.self_fd);
	birth.program = dynamic ? loader.dli_fname : birth.self;
	shared_find(names, argv);
	*at++ = name;
	if (dynamic)
		*at++ = birth.self;
	*at++ = flag;
	*at = birth.shared;
}

pid_t witness_start(const char *names, char *const *argv, int *channel)
{
	int ends[2];

	*channel = -1;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0)
		return -1;
	birth.channel = ends[1];
	birth_plan(names, argv);
	const pid_t pid = vm_child_start(witness_become, NULL);

	if (birth.self_fd >= 0)
		close(birth.self_fd);
	close(ends[1]);
	*channel = ends[0];
	return pid;
}
