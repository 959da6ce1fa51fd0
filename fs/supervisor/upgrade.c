/* See upgrade.h. */
#include "upgrade.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "control.h"
#include "fs/carry/carry.h"
#include "fs/cluster/cluster.h"
#include "fs/engine/trial_load.h"
#include "fs/log/recovery.h"
#include "fs/store/state_file.h"
#include "fs/system/clock.h"
#include "fs/system/libfuse.h"
#include "fs/system/message.h"
#include "fs/system/wire.h"
#include "spawn.h"

#define TRY_S 10   /* for the log to be read … */
#define SERVE_S 15 /* … and for a server to serve */
#define LOAD_S 5   /* of TRY_S, for a cluster's state */
#define STATUS_S 2 /* of TRY_S, for the running server's status */
#define LULL_S 4   /* of TRY_S, for a moment in which nobody waits */

/* The lease of --grace 5m. It lasts as long as a loading server keeps a session. */
#define LONG_TTL_MS 375000

static uint64_t in_seconds(unsigned seconds)
{
	return clock_mono() + seconds * 1000000000ULL;
}

void upgrade_init(struct upgrade *upgrade, int carry)
{
	*upgrade = (struct upgrade){-1, -1, -1, -1, -1, -1, 0, 0, false, carry};
}

void upgrade_listen(struct upgrade *upgrade, const struct options *options, const char *mount)
{
	if (upgrade->listener >= 0 && control_is_there(upgrade->listener))
		return;
	file_close(&upgrade->listener);
	upgrade->listener = control_listen(options, mount);
	if (upgrade->listener < 0 && !upgrade->deaf)
		message(LOG_WARNING, "%s cannot be upgraded in place: %s; retrying",
			options->mountpoint, strerror(errno));
	upgrade->deaf = upgrade->listener < 0;
}

/* Starts the program, which is to say whether it could go on from the log. False, with errno set: it cannot be. */
static bool trial_start(struct upgrade *upgrade, const struct options *options)
{
	const struct kept kept = {-1, upgrade->carry, -1, -1};
	int ends[2], before = dup(2);

	if (before < 0 || pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0) {
		file_close(&before);
		return false;
	}
	dup2(ends[1], 2); /* what there is no room for is lost: nobody reads it yet */
	upgrade->pid = spawn(upgrade->program, ROLE_TRY, options, &kept);
	dup2(before, 2);
	close(before);
	close(ends[1]);
	upgrade->said = ends[0];
	upgrade->trial = upgrade->pid > 0 ? process_fd(upgrade->pid) : -1;
	upgrade->until_ns = in_seconds(TRY_S);
	return upgrade->trial >= 0;
}

/* Ends the trial; how it ended, as waitpid(2) says it. */
static int trial_end(struct upgrade *upgrade)
{
	int status = -1;

	if (upgrade->pid > 0) {
		kill(upgrade->pid, SIGKILL); /* over or not, it is ours until it is waited for */
		waitpid(upgrade->pid, &status, 0);
	}
	upgrade->pid = 0;
	file_close(&upgrade->trial);
	return status;
}

/* Whether it could; one that has not said so yet is late. Why not goes to `word`. */
static bool trial_judge(struct upgrade *upgrade, char word[CONTROL_WORD])
{
	const bool late = !process_has_ended(upgrade->trial);
	const int status = trial_end(upgrade);
	ssize_t len = read(upgrade->said, word, CONTROL_WORD - 1);

	word[len > 0 ? len : 0] = '\0';
	word[strcspn(word, "\n")] = '\0';
	if (status == 0)
		return true;
	if (late)
		snprintf(word, CONTROL_WORD,
			"the new program has not read the log within %d s; check the disk", TRY_S);
	else if (!*word)
		snprintf(word, CONTROL_WORD, "the new program failed its test run: %s",
			WIFSIGNALED(status) ? strsignal(WTERMSIG(status))
					    : "check that it is loktfs");
	return false;
}

/* Somebody calls. Who called before and has said nothing yet makes room: he may call again. */
static void call_take(struct upgrade *upgrade)
{
	const int caller = control_accept(upgrade->listener);

	if (caller < 0)
		return;
	file_close(&upgrade->caller);
	upgrade->caller = caller;
}

/* Who called has said what he wants. */
static void call_hear(struct upgrade *upgrade, const struct options *options)
{
	const int client = upgrade->caller, program = control_hear(client);

	upgrade->caller = -1;
	if (program < 0) {
		close(client);
	} else if (upgrade->client >= 0) {
		close(program);
		control_answer(client, "another upgrade is running; try again later");
	} else {
		upgrade->client = client;
		upgrade->program = program;
		if (!trial_start(upgrade, options))
			upgrade_end(upgrade, strerror(errno));
	}
}

void upgrade_poll(const struct upgrade *upgrade, struct pollfd fds[UPGRADE_FDS])
{
	fds[0] = (struct pollfd){upgrade->trial, POLLIN, 0};
	fds[1] = (struct pollfd){upgrade->caller, POLLIN, 0};
	fds[2] = (struct pollfd){upgrade->listener, POLLIN, 0};
}

int upgrade_patience(const struct upgrade *upgrade)
{
	const uint64_t now_ns = clock_mono();

	if (upgrade->client < 0)
		return -1;
	return upgrade->until_ns > now_ns ? (int)((upgrade->until_ns - now_ns) / 1000000) + 1 : 0;
}

enum upgrade_news upgrade_handle(struct upgrade *upgrade, const struct pollfd fds[UPGRADE_FDS],
	const struct options *options)
{
	const bool late = upgrade_patience(upgrade) == 0;
	enum upgrade_news news = UPGRADE_NO_NEWS;
	char word[CONTROL_WORD];

	if (late && upgrade_is_placed(upgrade)) {
		upgrade->until_ns = in_seconds(SERVE_S);
		news = UPGRADE_LATE;
	} else if (late || fds[0].revents) {
		if (trial_judge(upgrade, word))
			news = UPGRADE_FITS;
		else
			upgrade_end(upgrade, word);
	}
	if (fds[1].revents)
		call_hear(upgrade, options);
	if (fds[2].revents)
		call_take(upgrade);
	return news;
}

int upgrade_swap(struct upgrade *upgrade, int program)
{
	const int other = upgrade->program;

	upgrade->program = program;
	upgrade->until_ns = in_seconds(SERVE_S);
	return other;
}

bool upgrade_is_placed(const struct upgrade *upgrade)
{
	return upgrade->client >= 0 && upgrade->trial < 0;
}

void upgrade_end(struct upgrade *upgrade, const char *refusal)
{
	trial_end(upgrade);
	file_close(&upgrade->said);
	file_close(&upgrade->program);
	control_answer(upgrade->client, refusal);
	upgrade->client = -1;
}

/* Returns false after a message if this program is too old for the mount's cluster. */
static bool rules_known(const struct options *options, int carry)
{
	const struct carry_head *head = carry_head_map(carry);

	if (!head || head->membership.rules <= options->settings.rules)
		return true;
	message(LOG_ERR,
		"the cluster uses version %u of the rules, and this loktfs knows version %u; use a "
		"newer one",
		head->membership.rules, options->settings.rules);
	return false;
}

/* Returns false after a message if the upgrade would fail a wait for a lock on a file. A script may then go on without it. */
static bool lockers_survive(const struct options *options, int carry)
{
	const struct carry_head *head = carry_head_map(carry);
	const uint64_t until_ns = in_seconds(LULL_S);

	if (!head || (!options->no_resend && wire_resends(head->init, head->init_len)))
		return true;
	while (carry_lacks_locker(carry, head)) {
		if (clock_mono() >= until_ns) {
			message(LOG_ERR,
				"a process waits in flock or fcntl, which version 0.1.0 cannot "
				"hand "
				"over before Linux 6.9; upgrade again when lokt status shows no "
				"waiter");
			return false;
		}
		usleep(10000);
	}
	return true;
}

/* Returns the shortest TTL among the leases of this host's guard --grace, TIME_NONE if it has none, or 0 if the status lists no
 * locks. No holder has an object within it. */
static uint64_t grace_read(const char *mountpoint)
{
	char path[PATH_MAX], *object = NULL;
	const char *ttl;
	uint64_t ms = 0;
	size_t room = 0;

	snprintf(path, sizeof(path), "%s/status.json", mountpoint);
	for (FILE *file = fopen(path, "re"); file && getdelim(&object, &room, '{', file) > 0;)
		if (strstr(object, "\"locks\":["))
			ms = TIME_NONE;
		else if (strstr(object, ":grace-") && strstr(object, "\"local\":true") &&
			(ttl = strstr(object, "\"ttl_ms\":")))
			ms = MIN(ms, strtoull(strchr(ttl, ':') + 1, NULL, 10));
	return ms;
}

/* Does that in a process for which nobody waits, since the running server may hang. */
static uint64_t grace_find(const char *mountpoint)
{
	uint64_t ms = 0;
	int ends[2];

	if (pipe(ends) != 0)
		return 0;
	if (fork() == 0) {
		ms = grace_read(mountpoint);
		_exit(write(ends[1], &ms, sizeof(ms)) < 0);
	}
	const bool answers = poll(&(struct pollfd){ends[0], POLLIN, 0}, 1, STATUS_S * 1000) > 0;

	return answers && read(ends[0], &ms, sizeof(ms)) > 0 ? ms : 0;
}

/* Returns false after a message unless the state loads well within this TTL. A third of it may have passed since the last
 * renewal, and guard may know an older deadline still. */
static bool load_fits(const struct options *options, uint64_t ttl_ms, const char *otherwise)
{
	const uint64_t ms = MIN(ttl_ms / 3, LOAD_S * 1000);

	if (trial_load(&options->uplink, &options->settings, ms))
		return true;
	message(LOG_ERR, "the cluster's state does not load within %u ms, so %s", (unsigned)ms,
		otherwise);
	return false;
}

/* Returns false after a message if a lock may end while the new server loads. That server renews no lease. A host that can neither
 * list its locks nor keep its session has nothing to lose, and an upgrade may be what revives it. */
static bool locks_survive(const struct options *options, int carry)
{
	const struct carry_head *head = carry_head_map(carry);
	const uint64_t ttl_ms = options->uplink.ttl_ms, grace_ms = grace_find(options->mountpoint);

	if (head && head->membership.deadline_ns && !cluster_outlasts_load(&head->membership) &&
		carry_has_locks(carry, head))
		return load_fits(options, ttl_ms,
			"this host would lose its locks under the rules of 0.1.0; upgrade when it "
			"holds no lock");
	if (!grace_ms && head && head->membership.deadline_ns > clock_now().boot_ns)
		return load_fits(options, TIME_NONE,
			"a job of guard --grace could end; upgrade when lokt status lists the "
			"locks again");
	return !grace_ms || grace_ms >= LONG_TTL_MS ||
		load_fits(options, grace_ms,
			"a job of guard --grace could end; upgrade when this host runs none with "
			"less than 5m");
}

/* Hangs while the disk of a state directory takes no writes, so that the trial is late. The next server would hang in its start,
 * and lose the session that the running one keeps. */
static void disk_await(const char *state)
{
	int dir = open(state, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (dir >= 0 && futimens(dir, NULL) == 0)
		fsync(dir);
	file_close(&dir);
}

int upgrade_tried(const struct options *options, int carry)
{
	if (!carry_fits(carry)) {
		message(LOG_ERR,
			"the running server uses an incompatible memory layout; unmount and mount "
			"again instead");
		return EXIT_FAILURE;
	}
	if (!libfuse_try(options->fuse))
		return EXIT_FAILURE;
	if (options->uplink.cluster)
		disk_await(options->state);
	if (options->uplink.cluster ? !rules_known(options, carry) || !uplink_try(&options->uplink)
				    : !recovery_try(options->state))
		return EXIT_FAILURE;
	if (options->uplink.cluster && !locks_survive(options, carry))
		return EXIT_FAILURE;
	return lockers_survive(options, carry) ? EXIT_SUCCESS : EXIT_FAILURE;
}
