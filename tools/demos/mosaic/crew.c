/* See crew.h. */
#include "mosaic/crew.h"

#include <errno.h>
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/system.h"
#include "mosaic/mosaic.h"
#include "mosaic/paint/worker.h"

#define PATIENCE_MS 3000

/* In the new process. The coordinator's blocked signals are the worker's to hear again. */
static _Noreturn void crew_work(const struct crew *crew, const struct mosaic *mosaic)
{
	sigset_t none;

	prctl(PR_SET_NAME, "lokt-painter");
	signal(SIGTERM, SIG_DFL);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	_exit(worker_run(mosaic, crew->size, crew->linger));
}

int crew_start(struct crew *crew, const struct mosaic *mosaic)
{
	atomic_bool *linger = mmap(
		NULL, sizeof(*linger), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	pid_t pid = 0;

	if (linger == MAP_FAILED)
		return errno;
	*crew = (struct crew){.all = calloc(mosaic->workers, sizeof(*crew->all)), .linger = linger};
	if (!crew->all)
		return ENOMEM;
	while (crew->size < mosaic->workers && (pid = child_fork(SIGKILL)) >= 0) {
		if (pid == 0)
			crew_work(crew, mosaic);
		crew->all[crew->size] =
			(struct painter){pid, true, hosts_deal(&mosaic->hosts, crew->size)};
		crew->size++;
		crew->alive++;
	}
	return pid < 0 ? errno : 0;
}

struct painter *crew_find(const struct crew *crew, pid_t pid)
{
	for (size_t i = 0; i < crew->size; i++)
		if (crew->all[i].alive && crew->all[i].pid == pid)
			return &crew->all[i];
	return NULL;
}

bool crew_ended(struct crew *crew, pid_t pid, int status)
{
	struct painter *painter = crew_find(crew, pid);

	if (!painter)
		return false;
	painter->alive = false;
	crew->alive--;
	crew->killed += WIFSIGNALED(status);
	crew->failed += WIFEXITED(status) && WEXITSTATUS(status) != 0;
	return true;
}

static void crew_signal(const struct crew *crew, int sig)
{
	for (size_t i = 0; i < crew->size; i++)
		if (crew->all[i].alive)
			kill(crew->all[i].pid, sig);
}

void crew_finish(struct crew *crew)
{
	int64_t start = monotonic_ms();
	size_t killed = crew->killed;
	bool patient = true;
	int status = 0;

	crew_signal(crew, SIGTERM);
	crew_signal(crew, SIGCONT);
	for (size_t i = 0; i < crew->size;) {
		const struct painter *painter = &crew->all[i];

		if (painter->alive && waitpid(painter->pid, &status, WNOHANG) != 0)
			crew_ended(crew, painter->pid, status);
		if (!painter->alive) {
			i++;
			continue;
		}
		if (patient && monotonic_ms() - start > PATIENCE_MS) {
			patient = false;
			crew_signal(crew, SIGKILL);
		}
		usleep(2000);
	}
	crew->killed = killed; /* what we did to them does not count */
}

void crew_close(struct crew *crew)
{
	crew_finish(crew);
	free(crew->all);
	if (crew->linger)
		munmap(crew->linger, sizeof(*crew->linger));
}
