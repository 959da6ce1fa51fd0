/* See run.h. */
#include "mosaic/run.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/duration.h"
#include "client/view/view.h"
#include "mosaic/amount.h"
#include "mosaic/findings.h"
#include "mosaic/mosaic.h"
#include "mosaic/plan.h"
#include "mosaic/private.h"
#include "mosaic/records.h"
#include "mosaic/screen/plain.h"
#include "mosaic/screen/view.h"
#include "mosaic/summary.h"
#include "mosaic/verify.h"
#include "base/output.h"

#define TICK_MS 50       /* how often to check, once the run is over */
#define PATIENCE_MS 1500 /* for what the audit says late: repeated denials, a second */
#define HUNT_MS 5        /* how often to look for a holder that is to be killed */
#define SECOND_MS 1000   /* how often to write the figures */
#define TORN_MS 3000     /* how long a terminal shows the picture of a run without the lock */

/* The descriptors that the loop waits for. */
struct ears {
	int signals, timer; /* owned */
	sigset_t before;    /* the signal mask to restore */
};

/* Blocks the signals that the loop reads, before there are workers, so that none comes too soon. */
static int signals_open(sigset_t *before)
{
	static const int heard[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGCHLD, SIGTSTP};
	sigset_t set;

	sigemptyset(&set);
	for (size_t i = 0; i < sizeof(heard) / sizeof(*heard); i++)
		sigaddset(&set, heard[i]);
	sigprocmask(SIG_BLOCK, &set, before);
	signal(SIGCHLD, SIG_DFL); /* ignored, there would be nothing to wait for */
	return signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
}

static int timer_open(uint64_t fps)
{
	const long ns = 1000000000L / (long)fps;
	const struct timespec frame = {ns / 1000000000, ns % 1000000000};
	const struct itimerspec often = {frame, frame};
	int fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);

	if (fd >= 0)
		timerfd_settime(fd, 0, &often, NULL);
	return fd;
}

/* Starts the workers and everything that watches them. Returns false after a message. */
static bool run_open(struct run *run, struct ears *ears)
{
	const struct mosaic *mosaic = run->mosaic;
	int err = board_open(&run->board, mosaic);

	watch_open(&run->watch, mosaic);
	ears->signals = signals_open(&ears->before);
	ears->timer = timer_open(mosaic->fps);
	if (err == 0 &&
		(reports_open(&run->reports, mosaic->dir) < 0 || ears->signals < 0 ||
			ears->timer < 0))
		err = errno;
	if (err == 0)
		err = crew_start(&run->crew, mosaic);
	if (err)
		say("cannot start the workers: %s",
			err == EAGAIN ? "the limit on processes is reached; use fewer --workers"
				      : strerror(err));
	return err == 0;
}

static void run_close(struct run *run, struct ears *ears)
{
	struct signalfd_siginfo info;

	crew_close(&run->crew);
	watch_close(&run->watch);
	reports_close(&run->reports);
	board_close(&run->board);
	/* A second Ctrl-C must not end the program before it has cleaned up. */
	while (ears->signals >= 0 && read(ears->signals, &info, sizeof(info)) > 0)
		continue;
	if (ears->signals >= 0)
		close(ears->signals);
	sigprocmask(SIG_SETMASK, &ears->before, NULL);
	if (ears->timer >= 0)
		close(ears->timer);
}

static void run_children(struct run *run)
{
	int status;
	pid_t pid;

	while ((pid = waitpid(-1, &status, WNOHANG)) > 0)
		if (!crew_ended(&run->crew, pid, status) && run->private)
			private_ended(run->private, pid);
}

static void run_signals(struct run *run, struct view *view, int signals)
{
	struct signalfd_siginfo info;

	while (read(signals, &info, sizeof(info)) == sizeof(info)) {
		switch (info.ssi_signo) {
		case SIGCHLD: run_children(run); break;
		case SIGTSTP: view_suspend(view); break;
		default: run->stopped = 128 + (int)info.ssi_signo;
		}
	}
}

static void run_pull(struct run *run)
{
	board_pull(&run->board);
	reports_pull(&run->reports);
	watch_pull(&run->watch);
}

static void run_tick(struct run *run, struct view *view, int64_t *second_ms)
{
	const int64_t now = monotonic_ms();
	char key;

	run_pull(run);
	while ((key = view_key(view)) != 0)
		if (key == 'q')
			run->stopped = 128 + SIGINT;
		else
			hooks_key(run, key);
	hooks_tick(run);
	if (view->run)
		view_draw(view);
	if (now - *second_ms < SECOND_MS)
		return;
	*second_ms = now;
	summary_write(run);
	if (!view->run)
		plain_line(run);
}

/* Until every tile is in the ledger, every worker has ended, or somebody stops it. */
static void run_loop(struct run *run, const struct ears *ears, struct view *view)
{
	struct pollfd fds[] = {{ears->signals, POLLIN, 0}, {ears->timer, POLLIN, 0}};
	int64_t second_ms = run->start_ms;
	uint64_t ticks;

	while (!run->stopped && run->crew.alive && run->board.done < run->board.total) {
		if (poll(fds, 2, run->hooks.killing_ms ? HUNT_MS : -1) < 0 && errno != EINTR)
			break;
		if (fds[0].revents)
			run_signals(run, view, ears->signals);
		else if (fds[1].revents && read(ears->timer, &ticks, sizeof(ticks)) > 0)
			run_tick(run, view, &second_ms);
		else
			hooks_tick(run);
	}
}

/* Whether the audit has yet to say what was done. */
static bool run_awaits(const struct run *run)
{
	const struct evidence *evidence = &run->watch.evidence;
	const struct hooks *hooks = &run->hooks;

	return (hooks->killed > 0 && !*evidence->recovered) ||
		(hooks->frozen && (!*evidence->frozen || evidence->denied == 0)) ||
		(hooks->corrupted && !*evidence->corrupt);
}

/* Once no worker is left: the daemon may still be about to say what became of them. */
static void run_settle(struct run *run)
{
	int64_t start = monotonic_ms();

	run_pull(run);
	while (run_awaits(run) && monotonic_ms() - start < PATIENCE_MS) {
		poll(NULL, 0, TICK_MS);
		watch_pull(&run->watch);
	}
}

/* Keeps the torn picture on the full screen for a moment, before the verdict replaces it. The key q or a signal ends the wait. */
static void run_linger(struct run *run, const struct ears *ears, struct view *view)
{
	const int64_t begun_ms = monotonic_ms();
	const unsigned frames = run->frames;

	while (!run->stopped && view_key(view) != 'q' && monotonic_ms() < begun_ms + TORN_MS) {
		view_draw(view);
		poll(NULL, 0, TICK_MS);
		run_signals(run, view, ears->signals);
	}
	/* The summary is about the painting alone. */
	run->start_ms += monotonic_ms() - begun_ms;
	run->frames = frames;
}

/* Returns true if the run had the usual lock and workers that could collide, and none of its flags conflicts with --mode nolock. */
static bool run_is_plain(const struct run *run)
{
	const struct mosaic *mosaic = run->mosaic;

	return mosaic->mode == MODE_LOKT && mosaic->workers > 1 && !mosaic->two_phase &&
		!mosaic->check_token && run->plan->scenario == SCENARIO_NONE &&
		!plan_is_set(run->plan);
}

/* After the workers have ended. Returns the exit code. */
static int run_verdict(const struct run *run, bool *seen)
{
	char path[PATH_MAX];
	struct verdict verdict;
	int code = CODE_ERROR;

	if (run->crew.failed && run->reports.error)
		say("%s gave up: %s", amount_of(run->crew.failed, "worker"),
			report_reason(run->reports.error));
	else if (run->crew.alive == 0 && run->board.done < run->board.total)
		say("no worker is left, so the picture cannot be finished");
	fflush(stdout);
	if (verify_mosaic(run->mosaic->dir, &verdict) < 0)
		return CODE_ERROR;
	verdict_print(&verdict);
	code = verdict_broken(&verdict) ? CODE_ERROR : CODE_OK;
	*seen = findings_print(run, &verdict);
	snprintf(path, sizeof(path), "%.4000s/" MOSAIC_PICTURE, run->mosaic->dir);
	text_clean(path);
	printf("%s%s\n", output_width() ? "The picture is saved as " : "", path);
	if (output_width() && code == CODE_OK && run_is_plain(run))
		message_print(stdout, 0,
			"To see what happens without the lock, run this again with --mode nolock.");
	return *seen ? code : CODE_ERROR;
}

int run_mosaic(
	const struct mosaic *mosaic, const struct plan *plan, struct private *private, bool *seen)
{
	struct run run = {.mosaic = mosaic,
		.plan = plan,
		.private = private,
		.board.fd = -1,
		.reports.fd = -1,
		.start_ms = monotonic_ms()};
	struct records *records = private ? NULL : mosaic_records_read(mosaic);
	struct ears ears;
	struct view view;
	int code = CODE_ERROR;

	*seen = false;
	if (run_open(&run, &ears)) {
		view_open(&view, &run);
		run_loop(&run, &ears, &view);
		crew_finish(&run.crew);
		run_settle(&run);
		hooks_finish(&run);
		if (view.run && !mosaic_locked(mosaic))
			run_linger(&run, &ears, &view);
		view_close(&view);
		mosaic_records_forget(mosaic, records);
		summary_write(&run);
		plain_picture(&run);
		summary_print(&run);
		code = run.stopped ? run.stopped : run_verdict(&run, seen);
	}
	run_close(&run, &ears);
	view_free(records);
	return code;
}
