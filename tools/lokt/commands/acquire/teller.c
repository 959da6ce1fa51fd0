/* See teller.h. */
#include "teller.h"

#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/output.h"
#include "base/vm_child.h"
#include "client/mount/timed_call.h"

#define PATIENCE_S 1

static bool ends_with(pid_t parent)
{
	return prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && getppid() == parent;
}

/* Sleeps, and returns false if the sleep was interrupted. It avoids sleep(3), which saves errno and writes it back, because
 * the teller shares errno with the waiter. */
static bool nap(unsigned seconds)
{
	return nanosleep(&(struct timespec){.tv_sec = seconds}, NULL) == 0;
}

/* Calls `report` in a forked child, and waits for it. The teller cannot call it, because the teller shares the waiter's heap,
 * and must not hang in a request to the mount. */
static void copy_run(void (*report)(const struct waiting *), const struct waiting *waiting)
{
	const pid_t self = getpid(), copy = _Fork();

	if (copy == 0) {
		descriptors_drop(STDERR_FILENO, -1);
		if (ends_with(self))
			report(waiting);
		_exit(0);
	}
	if (copy > 0)
		waitpid(copy, NULL, 0);
}

static int teller_run(void *data)
{
	const struct waiting *waiting = data;

	if (!ends_with(waiting->waiter) || !nap(PATIENCE_S))
		return 0;
	signal(SIGCHLD, SIG_DFL); /* if ignored, waitpid() would set the waiter's errno */
	copy_run(waiting_say, waiting);
	while (waiting->news && waiting->news->pause_s > 0 && nap(waiting->news->pause_s))
		copy_run(waiting_renew, waiting);
	/* Never exit. The kernel might reap the teller at once, and teller_stop() could then kill a process that has reused
	 * its pid. */
	for (;;)
		pause();
}

void orphans_reap(void)
{
	struct sigaction chld;

	if (getpid() == 1 && sigaction(SIGCHLD, NULL, &chld) == 0) {
		chld.sa_flags |= SA_NOCLDWAIT;
		sigaction(SIGCHLD, &chld, NULL);
	}
}

/* Allocates a struct waiting_news in memory that the children of copy_run() share with the teller. Returns NULL on
 * failure. */
static struct waiting_news *news_share(void)
{
	void *news = mmap(NULL, sizeof(struct waiting_news), PROT_READ | PROT_WRITE,
		MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	return news == MAP_FAILED ? NULL : news;
}

void teller_start(struct teller *teller, bool wanted)
{
	orphans_reap();
	teller->waiting.waiter = getpid();
	teller->waiting.news = wanted && hints_are_wanted() ? news_share() : NULL;
	teller->pid = wanted ? vm_child_start(teller_run, &teller->waiting) : -1;
}

void teller_stop(struct teller *teller)
{
	if (teller->pid > 0 && kill(teller->pid, SIGKILL) == 0)
		waitpid(teller->pid, NULL, 0);
	if (teller->waiting.news)
		munmap(teller->waiting.news, sizeof(struct waiting_news));
}
