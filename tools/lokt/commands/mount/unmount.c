/* lokt unmount: ends a mount, and reports any locks and watched jobs that the mount still has. */
#include "base/commands.h"

#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/args.h"
#include "base/output.h"
#include "base/processes.h"
#include "base/str.h"
#include "base/system.h"
#include "base/user.h"
#include "client/cluster.h"
#include "client/mount/mount.h"
#include "client/setup/mounts.h"
#include "client/setup/own_point.h"
#include "client/proc/process.h"
#include "client/records.h"
#include "client/setup/remount.h"
#include "client/setup/setup.h"
#include "client/mount/target.h"
#include "client/vacancy.h"
#include "client/view/view.h"
#include "explain/obstacle.h"
#include "explain/why/reasons.h"
#include "explain/refusal.h"
#include "fs/os/placeholders.h"
#include "at_boot.h"
#include "launch.h"
#include "own_unit.h"

#define SHOWN 10 /* the most locks, files or processes that one list shows */
/* The most entries of run/ that are visited, folders included. Each check of a file reads the end of the log. */
#define FILES_MAX 200
#define END_MS 30000 /* how long to wait for the daemon to end */

/* What the user has asked for. */
struct unmount_wish {
	bool force, forget;
};

/* Returns the user's --forget after a blank, for a suggested command. */
static const char *forget_text(struct unmount_wish wish)
{
	return wish.forget ? " --forget" : "";
}

/* Returns true, after a message, if the mount point has links that this user may not remove. */
static bool links_are_foreign(const char *point)
{
	char word[WORD_QUOTED];

	if (entry_is_ordinary(AT_FDCWD, str("%s/locks", point)) || access(point, W_OK) == 0 ||
		errno != EACCES)
		return false;
	say("you may not remove the links in %s; to forget that mount point for all users:\t%s unmount --forget %s",
		point, remount_words("lokt", true), word_quote(word, point));
	return true;
}

/* Forgets the mount point that the user most likely means, while nothing is mounted. `forget` is true if the user has asked for
 * that. Returns an exit code. */
static int default_forget(bool forget)
{
	char point[PATH_MAX], real[PATH_MAX];
	const char *ended = setup_ended_point();
	const int code = forget ? CODE_OK : CODE_NOT_FOUND;
	struct setup setup;

	if (!ended && !setup_default_point(point))
		return code;
	path_resolve(real, ended ? ended : point);
	if (forget && links_are_foreign(real))
		return CODE_NOT_YOURS;
	if (geteuid() == 0 || !setup_find_default(&setup)) /* else the mount point is root's */
		setup_note_end(real);
	if (placeholders_remove(real))
		(forget ? say_result : say)("the links that protected %s are removed", real);
	boot_note_forget(real, BOOT_UNCHANGED);
	return code;
}

/* Chooses the mount point if none is named. Returns CODE_OK, CODE_NOT_FOUND, or CODE_ERROR after a message. */
static int point_choose(char point[PATH_MAX])
{
	struct mounts mounts;
	struct setup setup;

	mounts_search(&mounts, NULL);
	if (mounts.count > 1 || *mounts.passed) {
		say("there are several lokt mounts: %s%s%s; name one:\tlokt unmount DIR",
			mounts.count ? mounts.points : "the system's", *mounts.passed ? ", " : "",
			mounts.passed);
		return CODE_ERROR;
	}
	if (mounts.count == 1) {
		strcpy(point, mounts.first.point);
	} else if (geteuid() == 0 && setup_find(&setup, NULL) == SETUP_ENABLED) {
		strcpy(point, setup.point);
	} else if (!own_unit_find(point)) {
		return CODE_NOT_FOUND;
	}
	return CODE_OK;
}

/* Returns the first holder or waiter of the lock that is a process on this host, or NULL. A lease does not count, since
 * it needs no running daemon, unless it belongs to `guard --grace`. */
static const struct party *local_user_find(const struct mount *mount, const struct lock_view *lock)
{
	view_each(claim, lock, holders)
		if (claim->state != PARTY_LEASE && claim->state != PARTY_LOST_RUN &&
			!host_is_other(mount, &claim->by))
			return claim;
	view_each(claim, lock, waiters)
		if (!host_is_other(mount, &claim->by))
			return claim;
	return NULL;
}

/* Names the process on this host that `claim` belongs to, in a cluster. The lock's description names only its first
 * holder, which may run on another host. Returns "" if that description has the pid already, or `claim` is NULL. */
static const char *local_user_text(const struct lock_view *lock, const struct party *claim)
{
	const struct party *user = claim ? claim : &nobody;
	const bool waits = user->state == PARTY_WAITS;

	if (!*user->by.host ||
		(!waits && !party_has_lease(user) && user->token == lock->holder->token))
		return "";
	return str("on this host, %s%s %s it", who_text(&user->by),
		str_if(user->pid > 0, " (pid %" PRId64 ")", user->pid),
		waits ? "waits for" : "holds");
}

/* Lists the first few of the locks that are held, waited for or frozen, and returns their total number. With `in_use`, it
 * considers only those that a process on this host holds or waits for. */
static int locks_print(const struct mount *mount, const struct mount_view *status, bool in_use)
{
	int count = 0;

	view_each(lock, status, locks) {
		const bool frozen = lock->freeze && !lock->holders;
		const struct party *user = in_use ? local_user_find(mount, lock) : NULL;

		if (in_use && !user)
			continue;
		const char *text = frozen ? freeze_text(lock->freeze, true) : obstacle_text(lock);

		if (*text && count++ < SHOWN)
			say_result("%s is %s%s", lock->name, text,
				str_opt("; ", local_user_text(lock, user)));
	}
	if (count > SHOWN)
		printf("and %d more\n", count - SHOWN);
	return count;
}

/* Lists up to SHOWN of the PID files and other lock files in run/ whose process still runs, and returns how many it has
 * listed. After an unmount, the process could not remove its file. */
static int files_print(const struct mount *mount)
{
	char run[PATH_MAX];
	char *const roots[] = {run, NULL};
	FTS *tree = mount_path(mount, "", "run", run) == 0
		? fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR, NULL)
		: NULL;
	static struct target target;
	struct reasons reasons;
	const FTSENT *entry;
	int count = 0;

	for (int seen = 0; tree && seen < FILES_MAX && count < SHOWN && (entry = fts_read(tree));
		seen++) {
		if (entry->fts_level == 0 || entry->fts_info == FTS_DP ||
			target_find(&target, entry->fts_path, NULL, NULL) != CODE_OK ||
			reasons_ask(&reasons, &target) != 0)
			continue;
		if (reasons.lockfile.use == USE_LIVE && ++count)
			say_result("%s is in use: %s", target.name, reasons.lockfile.because);
		reasons_finish(&reasons);
	}
	if (tree)
		fts_close(tree);
	return count;
}

/* Returns the number of the mount's watched jobs. Returns 0 for a cluster, since the other hosts keep watching them. */
static int watches_count(const struct mount *mount, const struct mount_view *status)
{
	struct records *records = status && !status->cluster ? records_read(mount, NULL) : NULL;
	const int count = records_count_watches(records);

	view_free(records);
	return count;
}

static bool is_lock_of(const char *link, const void *locks)
{
	return mounts_is_within(link, locks);
}

/* Lists up to SHOWN of the processes that may hold one of the mount's locks, and returns their total number. This is
 * for a mount that cannot list its locks, as while a cluster host loads. Any process that renews a lease counts, since
 * /proc does not show which mount it uses. */
static int suspects_print(const struct mount *mount)
{
	char locks[PATH_MAX];
	int count = 0;

	mount_path(mount, "", "locks", locks);
	processes_each(walk)
		if ((process_is_named(walk.pid, PROCESS_RENEWER) ||
			    process_has_link(walk.pid, is_lock_of, locks) > 0) &&
			count++ < SHOWN)
			printf("the mount cannot list its locks now; pid %d may hold one\n",
				(int)walk.pid);
	return count;
}

/* Ends the mount, and waits up to END_MS for its daemon to exit. A running server gets SIGTERM, since a mount with open
 * files or with a shell in it ends only when its daemon does. Returns false, after a message, if it is still
 * mounted. */
static bool daemon_end(struct launch *launch, const struct mount_view *status, pid_t server)
{
	const pid_t supervisor = status ? (pid_t)status->daemon.supervisor_pid : 0;
	const int64_t end_ms = monotonic_ms() + END_MS;
	char point[PATH_MAX];

	launch_look(launch, strcpy(point, launch->point));
	if (launch->state == POINT_SERVING && server > 0)
		kill(server, SIGTERM);
	else if (launch->state != POINT_EMPTY)
		mount_detach(point);
	while (server > 0 && (process_runs(server) || process_runs(supervisor)) &&
		monotonic_ms() < end_ms)
		sleep_ms(10);
	/* If a dead mount remains, the daemon could not unmount it. Try again from here, so that the user sees the
	 * reason. */
	launch_look(launch, point);
	if (server > 0 && launch->state == POINT_DEAD)
		mount_detach(point);
	if (!mounts_find(point, &(struct mount_line){0}))
		return true;
	say("%s is still mounted; to find the cause:\t%s doctor", point, advice_lokt());
	return false;
}

/* Reports the unmount. `left` and `watched` count the locks and watches that a remount would restore. The advice names
 * the mount point, since `lokt mount` without DIR could choose a different one. */
static void end_print(const char *point, int left, int watched)
{
	/* Output to a pipe keeps the older wording, which scripts may match. */
	const char *kept = output_width() > 0 ? "what is listed above is kept until it expires, and"
					      : "what still lasts of this";
	char known[PATH_MAX], word[WORD_QUOTED];

	word_quote(word, own_point_spell(known, point));
	if (left)
		say_result("%s is unmounted; %s comes back with: lokt mount %s", known, kept, word);
	else if (watched)
		say_result(
			"%s is unmounted; its watches come back with: lokt mount %s", known, word);
	else
		say_result("%s is unmounted", known);
	if (watched && hints_are_wanted())
		say("this mount watched %d job%s; "
		    "another mount watches a job only after the job has run there, or after lokt export and lokt import",
			watched, watched == 1 ? "" : "s");
}

/* Stops the mount and its unit, once nothing speaks against that. Returns an exit code. */
static int mount_end(struct launch *launch, const struct mount *mount,
	const struct mount_view *status, pid_t server, bool forget)
{
	const int left = locks_print(mount, status, false);
	const int watched = watches_count(mount, status);

	if (forget)
		setup_note_end(mount->root);
	const enum boot_end end = boot_remove(mount->root);
	const bool ended = daemon_end(launch, status, server);

	if (ended && forget)
		placeholders_remove(mount->root);
	if (ended)
		end_print(launch->point, left, watched);
	if (ended && forget)
		boot_note_forget(mount->root, end);
	else
		boot_note_keep(mount->root, end);
	return ended ? CODE_OK : CODE_ERROR;
}

static int serving_end(struct launch *launch, struct unmount_wish wish)
{
	char word[WORD_QUOTED];
	struct mount mount;
	int code = CODE_HELD;

	strcpy(mount.root, launch->point);
	if (launch->state == POINT_SERVING)
		vacancies_await(&mount, NULL);
	struct mount_view *status = launch->state == POINT_SERVING ? mount_status(&mount) : NULL;
	const pid_t server = launch->state == POINT_SERVING ? launch_server(launch) : 0;
	int users = 0;

	if (!wish.force && status)
		users = locks_print(&mount, status, true) + files_print(&mount);
	else if (!wish.force && launch->state == POINT_SERVING)
		users = suspects_print(&mount);
	if (users > 0)
		say("%s is still mounted, because processes are using its locks; to unmount it anyway:\t%s unmount --force%s %s",
			mount.root, remount_words("lokt", false), forget_text(wish),
			word_quote(word, mount.root));
	else
		code = mount_end(launch, &mount, status, server, wish.forget);
	view_free(status);
	return code;
}

/* Ends a mount that the kernel does not let us read, such as a user's private mount when root asks. We can neither see its
 * jobs nor find its daemon, so --force only detaches it, and its jobs keep running. */
static int unreadable_end(struct launch *launch, uid_t owner, struct unmount_wish wish)
{
	char user[USER_TEXT], who[WORD_QUOTED], lokt[WORD_QUOTED], word[WORD_QUOTED];

	user_spell(user, owner);
	if (wish.force) {
		const int code = serving_end(launch, wish);

		if (code == CODE_OK)
			say("any job of %s that holds one of its locks keeps running, "
			    "and a new mount here can give that lock to a second job",
				user);
		return code;
	}
	word_quote(word, launch->point);
	remount_sudo_word(lokt, "lokt");
	if (owner == geteuid())
		say("cannot see whether the private mount at %s is in use; to unmount it anyway:\tlokt unmount --force%s %s",
			launch->point, forget_text(wish), word);
	else
		say("%s is the private mount of %s, so root cannot see whether jobs use it; "
		    "have its owner unmount it:\tsudo -u %s %s unmount%s %s",
			launch->point, user, word_quote(who, user), lokt, forget_text(wish), word);
	return CODE_HELD;
}

/* Cleans up where nothing is mounted. Ending a unit is an unmount like any other, and otherwise the mount point is forgotten even
 * without `forget`. Returns CODE_NOT_FOUND in that last case, and else CODE_OK. */
static int absent_end(const char *point, bool forget)
{
	const enum boot_end end = boot_remove(point);
	const bool forgets = forget || end == BOOT_UNCHANGED;
	const bool cleared = forgets && placeholders_remove(point);
	const char *text = str("no lokt mount is at %s%s%s", point,
		end == BOOT_STOPPED ? "; its unit is stopped" : "",
		cleared ? "; the links that protected the folder are removed" : "");

	if (forget)
		say_result("%s", text);
	else
		say("%s", text);
	if (forgets) {
		setup_note_end(point);
		boot_note_forget(point, end);
	} else {
		boot_note_keep(point, end);
	}
	return end == BOOT_UNCHANGED && !forget ? CODE_NOT_FOUND : CODE_OK;
}

static int unmount_run(const char *where, struct unmount_wish wish)
{
	const char *flags = str("%s%s", wish.force ? " --force" : "", forget_text(wish));
	static struct launch launch;
	struct mount_line mounted;
	char word[WORD_QUOTED], real[PATH_MAX];

	launch_look(&launch, where);
	if (launch.state == POINT_EMPTY && wish.forget && links_are_foreign(launch.point))
		return CODE_NOT_YOURS;
	if (launch.state == POINT_EMPTY)
		return output_end(absent_end(launch.point, wish.forget));
	if (geteuid() != 0 && mounts_find(launch.point, &mounted) && mounted.owner != geteuid()) {
		say("%s is another user's mount; to unmount it for all users:\t%s unmount%s %s",
			launch.point, remount_words("lokt", true), flags,
			word_quote(word, launch.point));
		return CODE_NOT_YOURS;
	}
	path_resolve(real, where);
	if (strcmp(real, launch.point) != 0 && where != getenv("LOKT_MOUNT")) {
		say("%s is no mount point; to unmount the whole mount:\tlokt unmount%s %s", where,
			flags, word_quote(word, launch.point));
		return CODE_USAGE;
	}
	if (launch.err == EACCES && mounts_find(launch.point, &mounted))
		return output_end(unreadable_end(&launch, mounted.owner, wish));
	return output_end(serving_end(&launch, wish));
}

int unmount_main(int argc, char **argv)
{
	const char *where = getenv("LOKT_MOUNT");
	char point[PATH_MAX];
	struct unmount_wish wish = {0};
	const struct flag flags[] = {
		{FLAG("force", FLAG_ON, &wish.force, NULL,
			 "unmount even if processes hold or wait for locks"),
			.letter = 'f'},
		{FLAG("forget", FLAG_ON, &wish.forget, NULL,
			"also forget DIR and --boot, and empty DIR for rmdir")},
		{FLAG("mount", FLAG_TEXT, &where, "DIR",
			"the same as giving DIR without the flag")},
	};
	struct args args = {.command = "unmount",
		.synopsis = "[DIR] [--force] [--forget]",
		EXAMPLE("stop the service that your commands use.", "lokt unmount"),
		.about =
			"Stops a lock service, disables it at boot, and lists what is still held. Leases\n"
			"(lokt lock), freezes (lokt freeze), files and --boot return with the next mount.\n"
			"If a process holds a lock or waits for one, it stops nothing and exits with 2.\n",
		FLAGS(flags)};
	int code;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	if (args.noperands > 1 || (args.noperands == 1 && !*args.operands[0]))
		return args_refuse(&args, "it takes one DIR");
	if (args.noperands == 1)
		where = args.operands[0];
	if (where && *where)
		return unmount_run(where, wish);
	if ((code = point_choose(point)) != CODE_NOT_FOUND)
		return code == CODE_OK ? unmount_run(point, wish) : code;
	if (wish.forget)
		say_result("there is no lokt mount to unmount");
	else
		say("there is no lokt mount to unmount");
	return output_end(default_forget(wish.forget));
}
