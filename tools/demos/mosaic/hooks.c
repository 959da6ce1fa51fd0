/* See hooks.h. */
#include "mosaic/hooks.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/duration.h"
#include "client/freeze.h"
#include "base/json.h"
#include "base/moment.h"
#include "mosaic/mosaic.h"
#include "mosaic/paint/claims.h"
#include "mosaic/paint/twophase.h"
#include "mosaic/plan.h"
#include "mosaic/private.h"
#include "mosaic/run.h"
#include "base/output.h"

#define KILL_PATIENCE 5000 /* ms: so long a holder is looked for */
#define NOTE_MS 4000       /* how long a note is shown */
#define HEAD 2048          /* bytes of a status that include the holder; the waiters come later */

static void note(struct hooks *hooks, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

static void note(struct hooks *hooks, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(hooks->note, sizeof(hooks->note), format, args);
	va_end(args);
	hooks->note_ms = monotonic_ms() + NOTE_MS;
}

/* Returns when the freeze of the lock ends, in ms since 1970, or 0 if it has none. Sets `*uid` to its user. */
static int64_t freeze_find(const struct run *run, int64_t *uid)
{
	struct freeze_view *freeze = freeze_look(run->watch.mount, run->mosaic->name);
	const int64_t until_ms = freeze ? freeze->until_ms : 0;

	*uid = freeze ? freeze->by.uid : 0;
	view_free(freeze);
	return until_ms;
}

/* Returns true on success. */
static bool lock_freeze(struct run *run)
{
	struct hooks *hooks = &run->hooks;
	char time[DURATION_TEXT];
	int64_t uid;
	const int64_t before_ms = freeze_find(run, &uid);
	const int err = freeze_write(run->watch.mount, run->mosaic->name, run->plan->freeze_ms);

	duration_spell(time, run->plan->freeze_ms);
	if (err == EEXIST)
		note(hooks, "The lock is already frozen for longer.");
	else if (err)
		note(hooks, "Cannot freeze the lock: %s", strerror(err));
	else
		note(hooks, "Frozen for %s. Press u to unfreeze.", time);
	if (err == 0 && before_ms != hooks->thaw_ms)
		hooks->earlier_ms = before_ms;
	if (err == 0)
		hooks->thaw_ms = freeze_find(run, &uid);
	return err == 0;
}

static void lock_thaw(struct run *run)
{
	int64_t uid;

	freeze_find(run, &uid);
	const int err = freeze_overrule(run->watch.mount, run->mosaic->name, uid);

	if (err == ENOENT)
		note(&run->hooks, "The lock is not frozen.");
	else if (err)
		note(&run->hooks, "Cannot unfreeze the lock: %s", strerror(err));
	else
		note(&run->hooks, "The lock is no longer frozen.");
}

/* ---- killing the holder ---- */

/* Returns the process that holds the lock `name`, with the token of its hold, or 0 if there is none. */
static pid_t holder_find(const struct mount *mount, const char *name, uint64_t *token)
{
	char path[PATH_MAX], text[HEAD + 1], *at;
	int fd = mount_status_path(mount, name, path) == 0 ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	ssize_t n = fd < 0 ? -1 : read(fd, text, HEAD);
	uint64_t pid;

	if (fd >= 0)
		close(fd);
	text[n > 0 ? n : 0] = '\0';
	at = strstr(text, "\"holder\":{");
	return at && json_u64(at, "pid", &pid) && json_u64(at, "token", token) ? (pid_t)pid : 0;
}

/* Kills the holder of `name` if it is a worker. Stops it first, so that it cannot release the lock before it dies. Returns its pid,
 * 0 if no holder could be caught this time, or -1 if the holder is not a worker. */
static pid_t holder_kill(const struct run *run, const char *name)
{
	uint64_t token, again;
	pid_t pid = holder_find(run->watch.mount, name, &token);
	const struct painter *painter = crew_find(&run->crew, pid);

	if (pid && !painter)
		return -1;
	if (!painter || kill(pid, SIGSTOP) < 0)
		return 0;
	/* Its own host is the first to know of a release. */
	if (holder_find(&painter->host->mount, name, &again) == pid && again == token) {
		kill(pid, SIGKILL);
		return pid;
	}
	kill(pid, SIGCONT);
	return 0;
}

/* Kills the first worker that holds a tile's lock, and returns its pid. Returns 0 if it finds no such worker, and -1 if a
 * process other than a worker holds such a lock. */
static pid_t tile_holder_kill(const struct run *run)
{
	char name[NAME_MAX], path[PATH_MAX], *claims;
	pid_t pid = 0;

	snprintf(path, sizeof(path), "%.4000s/" MOSAIC_CLAIMS, run->mosaic->dir);
	claims = json_slurp(path);
	for (uint64_t i = 0; claims && claims[i] && pid == 0; i++) {
		if (claims[i] != CLAIMS_HELD)
			continue;
		twophase_tile_name(name, run->mosaic, i);
		pid = holder_kill(run, name);
	}
	free(claims);
	return pid;
}

static void kill_begin(struct run *run)
{
	run->hooks.killing_ms = monotonic_ms();
	*run->crew.linger = true;
}

static void kill_try(struct run *run)
{
	struct hooks *hooks = &run->hooks;
	/* A key must not take effect long after it was pressed, so only a planned kill waits for the thaw. */
	const bool frozen = hooks->asked && run->watch.frozen;
	const pid_t pid = run->mosaic->two_phase ? tile_holder_kill(run)
						 : holder_kill(run, run->mosaic->name);

	if (pid == 0 && !frozen && monotonic_ms() - hooks->killing_ms < KILL_PATIENCE)
		return;
	hooks->killing_ms = 0;
	hooks->asked = false;
	*run->crew.linger = false;
	if (pid > 0)
		note(hooks, "Killed the holder, pid %d. Another worker will paint its tile.",
			(int)pid);
	else if (pid < 0)
		note(hooks, "Nobody was killed: the holder is not a worker of this demo.");
	else if (frozen)
		note(hooks, "Nobody was killed: the lock is frozen and has no holder.");
	else
		note(hooks, "Nobody was killed: no worker took the lock within %d s.",
			KILL_PATIENCE / 1000);
	if (pid <= 0 || hooks->killed)
		return;
	hooks->killed = run->watch.evidence.victim = pid;
	hooks->killed_at = board_percent(&run->board);
}

/* Answers the key k. */
static void kill_ask(struct run *run)
{
	note(&run->hooks, "Waiting for a worker to take the lock, to kill it.");
	watch_refresh(&run->watch);
	run->hooks.asked = true;
	kill_begin(run);
	kill_try(run);
}

/* ---- all hooks ---- */

static void log_corrupt(struct run *run)
{
	struct hooks *hooks = &run->hooks;
	int err = private_damage(run->private, hooks->damage, sizeof(hooks->damage));

	hooks->corrupted = err == 0;
	hooks->corrupted_at = board_percent(&run->board);
	if (err)
		run->stopped = CODE_ERROR;
	if (err)
		note(hooks, "Cannot damage the log: %s", strerror(err));
	else
		note(hooks, "Lock service restarted after a kill and log damage.");
}

void hooks_tick(struct run *run)
{
	const struct plan *plan = run->plan;
	struct hooks *hooks = &run->hooks;
	unsigned percent = board_percent(&run->board);

	if (*hooks->note && monotonic_ms() > hooks->note_ms)
		*hooks->note = '\0';
	if (percent == 100) /* the next holders only find that no tile is left */
		return;
	if (!hooks->frozen && percent >= plan->freeze_at) {
		hooks->frozen_at = percent;
		run->watch.evidence.freezing = hooks->frozen = lock_freeze(run);
		watch_refresh(&run->watch);
	}
	if (!hooks->killed && !hooks->killing_ms && percent >= plan->kill_at)
		kill_begin(run);
	if (hooks->killing_ms)
		kill_try(run);
	if (!hooks->corrupted && percent >= plan->corrupt_at)
		log_corrupt(run);
}

void hooks_key(struct run *run, char key)
{
	if (key == 'h') {
		note(&run->hooks, "There is only one host. To paint on a cluster, repeat --mount.");
	} else if (!mosaic_locked(run->mosaic)) {
		note(&run->hooks, "This run has no lock to freeze, and no holder to kill.");
	} else if (key == 'k') {
		kill_ask(run);
	} else {
		if (key == 'f')
			lock_freeze(run);
		else
			lock_thaw(run);
		watch_refresh(&run->watch);
	}
}

void hooks_finish(const struct run *run)
{
	const int64_t left_ms = run->hooks.earlier_ms - moment_now_ms();
	int64_t uid;

	if (!run->hooks.thaw_ms || freeze_find(run, &uid) != run->hooks.thaw_ms)
		return;
	if (left_ms > 0)
		freeze_write(run->watch.mount, run->mosaic->name, left_ms);
	else
		freeze_lift(run->watch.mount, run->mosaic->name);
}
