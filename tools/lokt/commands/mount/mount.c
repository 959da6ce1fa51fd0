/* lokt mount: starts a mount, unless one that this user can use is running already. */
#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "at_boot.h"
#include "base/args.h"
#include "base/commands.h"
#include "base/output.h"
#include "base/str.h"
#include "base/system.h"
#include "client/mount/mount.h"
#include "client/setup/mounts.h"
#include "client/setup/own_point.h"
#include "client/setup/remount.h"
#include "client/setup/setup.h"
#include "client/view/view.h"
#include "core/base/password.h"
#include "launch.h"
#include "own_systemd.h"
#include "own_unit.h"
#include "service.h"
#include "shown_options.h"
#include "unit_file.h"

/* ---- the operand ---- */

/* Checks the operand DIR of `lokt mount`. The command creates DIR if it is missing, so a mistake such as
 * `lokt mount status` must be refused. */

/* Returns true if loktfs judges that `word` is a stray part of the options, as when a space was typed instead of a
 * comma. loktfs then prints the error. The first `len` bytes of `options` came before `word` on the command line. */
static bool continues(const char *options, int len, const char *word)
{
	static char before[LAUNCH_OPTIONS], unused[LAUNCH_OPTIONS];

	snprintf(before, sizeof(before), "%.*s", len, options);
	return program_call(
		       ARGV("loktfs", "--options", "-o", options + len, "-o", before, word, "/"),
		       unused, sizeof(unused), false) == CODE_USAGE;
}

/* Checks the operand DIR of `lokt mount`. Returns false after a message if DIR looks like a subcommand or a mount option,
 * or if --mount is given too. `flag` is the value of --mount, and `options` is the value of -o. Either may be NULL. */
static bool operand_accept(const struct args *args, const char *flag, const char *options)
{
	const char *text = args->operands[0];
	const bool is_new = access(text, F_OK) != 0 && errno == ENOENT;
	char needle[16], shown[PASSWORD_HIDE_ROOM];

	snprintf(needle, sizeof(needle), " %.12s ", text);
	if (flag)
		args_refuse(args, "DIR is given twice; leave --mount out");
	else if (is_new && text[strcspn(text, "=/")] == '=')
		args_refuse(args, "'%s' is no DIR; options follow -o", password_hide(text, shown));
	else if (is_new && strstr(" status list ls help start stop restart boot ", needle))
		args_refuse(
			args, "it has no subcommands; for a folder of that name write ./%s", text);
	else
		return !is_new || !args->listed || !continues(options, args->listed, text);
	return false;
}

/* ---- the command ---- */

/* Takes a file lock, held until this process ends, so that this user's `lokt mount` commands run one at a time.
 * Otherwise two commands could find the same dead mount, and the second could detach the first one's replacement. If
 * the lock cannot be taken, loktfs still refuses a second daemon. */
static void turn_await(void)
{
	const char *home = setup_home();
	char path[PATH_MAX] = "/run";

	if (geteuid() != 0 && home) {
		setenv("HOME", home, 1); /* for loktfs */
		snprintf(path, sizeof(path), "%s/.local/state", home);
		folder_make(path, 0700);
	}
	text_append(path, sizeof(path), "/lokt-mount.lock");
	flock(open(path, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600), LOCK_EX);
}

static bool is_serving(const char *point)
{
	struct launch launch;

	launch_look(&launch, point);
	return launch.state == POINT_SERVING;
}

/* Chooses the mount point if none is named. Returns false after a message. */
static bool point_choose(char point[PATH_MAX], const struct launch *launch)
{
	struct mounts mounts;
	struct setup setup;

	mounts_search(&mounts, is_serving);
	if (mounts.count == 0)
		mounts_search(&mounts, mounts_is_open);
	strcpy(point, mounts.first.point);
	if (mounts.count > 0 || (!setup_find_default(&setup) && own_unit_find(point)) ||
		setup_default_point(point))
		return true;
	say("cannot choose a folder: you have no home; name one:\tlokt mount DIR%s",
		launch_flags_text(launch));
	return false;
}

/* Returns true, after a message, if this user cannot start the mount. */
static bool is_refused(const struct launch *launch, const struct setup *setup, bool named)
{
	char advice[REMOUNT_TEXT], word[WORD_QUOTED];

	if (geteuid() == 0 ||
		(setup->kind ? !setup->needs_root : !remount_needs_root(launch->point)))
		return false;
	if (*launch_flags_text(launch))
		snprintf(advice, sizeof(advice), "%s",
			offer("repeat this as root:\t%s mount %s%s", remount_words("lokt", true),
				word_quote(word, launch->point), launch_flags_text(launch)));
	else
		remount_advise(advice, launch->point, launch->state == POINT_DEAD);
	if (named)
		say("only root can mount at %s; %s", launch->point, advice);
	else
		say("the system's mount at %s is down, and a mount of your own (lokt mount DIR) would have separate locks; "
		    "%s",
			launch->point, advice);
	return true;
}

/* Refuses -o for a mount whose options are configured in `where`, such as /etc/fstab. Returns CODE_ERROR after a
 * message if -o was given, and CODE_OK otherwise. */
static int options_refuse(const struct launch *launch, const char *where)
{
	if (!launch->wanted)
		return CODE_OK;
	say("cannot use -o: %s has the options of %s; change them there", where, launch->point);
	return CODE_ERROR;
}

static int fstab_start(const struct launch *launch, const struct setup *setup)
{
	if (options_refuse(launch, "/etc/fstab") != CODE_OK)
		return CODE_ERROR;
	if (launch->state == POINT_DEAD)
		mount_detach(launch->point);
	folder_make(launch->point, 0755);
	return program_call(ARGV("mount", setup->word), NULL, 0, false) == 0 ? CODE_OK : CODE_ERROR;
}

/* Starts the enabled system unit with the options that it has. Those name the state directory, so the daemon would start afresh
 * if the directory is gone from its disk. The user has not asked for that, so this checks first. */
static int enabled_start(struct launch *launch)
{
	if (service_has_chosen_log(launch->point) && launch_recall(launch) != CODE_OK)
		return CODE_ERROR;
	return service_start(launch->point) ? CODE_OK : CODE_ERROR;
}

/* Returns true, after a message, if root is about to mount another user's state directory without allow_other, which
 * would shut that user out. */
static bool shuts_out(const struct launch *launch)
{
	char word[WORD_QUOTED];
	struct stat lock;

	if (geteuid() != 0 || service_suits(launch) || !setup_lock_stat(launch->options, &lock) ||
		lock.st_uid == 0)
		return false;
	word_quote(word, launch->point);
	say("cannot mount %s as root: it has the log of uid %u, whose jobs would be shut out; "
	    "run lokt mount as that user. For a new mount for all users, remove the folder and try again:\t"
	    "%s unmount --forget %s && %srmdir %s",
		launch->point, lock.st_uid, remount_words("lokt", true), word,
		getenv("SUDO_UID") ? "sudo " : "", word);
	return true;
}

/* Starts the mount through /etc/fstab, the system unit, the user's unit or loktfs itself, depending on how it is set
 * up. `named` is true if the user gave the mount point. Returns an exit code. */
static int mount_start(struct launch *launch, const struct setup *setup, bool named)
{
	const bool unit = service_is_possible(launch->point);
	int code;

	if (setup->kind == SETUP_FSTAB)
		return fstab_start(launch, setup);
	if (unit && service_is_edited(launch->point))
		return options_refuse(launch, "its unit") == CODE_OK && service_start(launch->point)
			? CODE_OK
			: CODE_ERROR;
	if (unit && setup->kind == SETUP_ENABLED && !launch->wanted)
		return enabled_start(launch);
	if ((code = launch_prepare(launch)) != CODE_OK)
		return code;
	if (!named && shuts_out(launch))
		return CODE_ERROR;
	if (!unit || !service_suits(launch))
		return own_unit_launch(
			launch, launch->boot || boot_is_noted(launch->point, launch->options));
	return service_launch(launch) ? CODE_OK : CODE_ERROR;
}

/* Warns that other machines have separate locks, if the user's home is on a network file system and the user's own
 * mount is not in a cluster. A unit in a shared home mounts on each machine, and loktfs's own warning then reaches only
 * the journal. Prints nothing unless standard output is a terminal. */
static void shared_home_warn(const char *point)
{
	struct mount_line mounted;
	struct mount mount;

	if (!hints_are_wanted() || !isatty(STDOUT_FILENO) || !own_home_is_remote() ||
		!mounts_find(point, &mounted) || mounted.owner != geteuid())
		return;
	strcpy(mount.root, point);
	struct mount_view *status = mount_summary_read(&mount);

	if (status && !status->cluster)
		say("other machines that share your home have separate locks; see A SHARED HOME in loktfs(8)");
	view_free(status);
}

/* Prints where the mount is running, and warns if commands may choose another mount. If the mount was just started, is
 * the only one that commands find, and LOKT_MOUNT is unset, saves it as this user's mount point. Root's private mount
 * is not saved. */
static void outcome_print(const struct launch *launch, bool started)
{
	const char *named = getenv("LOKT_MOUNT");
	char point[PATH_MAX], word[WORD_QUOTED];
	struct mounts mounts;

	own_point_spell(point, launch->point);
	text_clean(point);
	printf("Lokt %s %s at %s\n", started ? "now serves" : "already serves",
		launch->allow_other ? "all users" : "you", point);
	if (*launch->unnamed)
		printf("It keeps these options, which -o does not name: %s\n",
			options_show(launch->unnamed));
	shared_home_warn(launch->point);
	mounts_search(&mounts, is_serving);
	const bool alone = mounts.count == 1 && strcmp(mounts.first.point, launch->point) == 0;

	path_resolve(point, named && *named ? named : launch->point);
	if (!mounts_is_within(point, launch->point) || (!alone && (started || !named)))
		say("commands may use another lokt mount, which may have other locks; to use this one:\t"
		    "export LOKT_MOUNT=%s",
			word_quote(word, launch->point));
	else if (alone && started && !named && (geteuid() != 0 || launch->allow_other))
		setup_note(launch->point);
	if (started && geteuid() == 0 && launch->allow_other && *mounts.others &&
		hints_are_wanted())
		say("users' commands now prefer this mount to their own, whose locks it does not have: %s",
			mounts.others);
}

/* Prints advice if `point` is a plain folder that looks like a mount, such as a restored backup of one. */
static void copy_advise(const char *point)
{
	char advice[REMOUNT_TEXT];

	if (!point_is_copy(point))
		return;
	point_copy_advise(advice, sizeof(advice), point);
	say("%s " POINT_COPY "; %s", point, advice);
}

/* Warns if a new mount is inside the home, where backups would read it, or if it will end at logout. If the user's
 * systemd does not linger, one message covers both problems. With --boot that message is left out, since the error of
 * --boot has already given the same advice. */
static void start_advise(const char *point, bool boot)
{
	const bool in_home = own_point_is_in_home(point), ends = own_unit_ends_at_logout(point);
	char advice[REMOUNT_TEXT];

	if (!own_systemd_is_usable() || own_systemd_lingers()) {
		own_point_advise(advice, sizeof(advice), point);
		if (in_home)
			say(OWN_IN_HOME "; %s", advice);
		return;
	}
	if (boot)
		return;
	own_linger_advise(advice, sizeof(advice), point);
	if (in_home)
		say("the mount is ready, and lasts until %s; "
		    "exclude ~/.local/mnt from backups, %sand keep it for good with:\t%s",
			ends ? "your logout" : "the next reboot",
			own_home_is_remote() ? "" : "or move it out of your home ", advice);
	else if (ends)
		say("the mount is ready, and lasts until your logout; keep it for good with:\t%s",
			advice);
}

/* Returns true if nothing can be mounted here, whatever the options are, as in a container that builds an image. */
static bool fuse_is_unusable(void)
{
	const int device = open("/dev/fuse", O_RDWR | O_CLOEXEC);

	if (device >= 0)
		close(device);
	return device < 0 || prctl(PR_CAPBSET_READ, CAP_SYS_ADMIN, 0, 0, 0) == 0;
}

/* Tells root how to get a mount at boot where systemd is installed but does not run, as while an image is built. It offers no
 * command, because a bare unit would lack the options of -o and the saved ones, and so have other locks. */
static void image_advise(void)
{
	if (geteuid() == 0 && !systemd_runs() && program_is_runnable("systemctl"))
		say("if this is an image that will boot with systemd, use systemctl enable instead, which needs no mount now; "
		    "see \"AT BOOT\" in loktfs(8)");
}

static int mount_provide(struct launch *launch, bool named)
{
	struct mount mount;
	struct setup setup;

	if (launch->state == POINT_SERVING)
		return launch->wanted ? launch_prepare(launch) : CODE_OK;
	if (launch->state == POINT_FAILING) {
		strcpy(mount.root, launch->point);
		mount_failure_say(&mount, launch->err);
		return CODE_ERROR;
	}
	if (setup_find(&setup, launch->point))
		strcpy(launch->point, setup.point);
	if (point_is_copy(launch->point) && access(launch->point, W_OK) != 0)
		return CODE_ERROR; /* copy_advise() prints the reason later */
	return is_refused(launch, &setup, named) ? CODE_ERROR : mount_start(launch, &setup, named);
}

/* Makes the running mount start at boot if --boot asks for that, or if `lokt unmount` has turned it off. In the second case a
 * failure is only a warning. Returns an exit code. */
static int boot_provide(struct launch *launch)
{
	const bool again = boot_note_take(launch->point);

	if (!launch->boot && !again)
		return CODE_OK;
	if (!boot_add(launch))
		return launch->boot ? CODE_ERROR : CODE_OK;
	printf("It comes back after a reboot%s.\n",
		launch->boot ? "" : ", as it did before lokt unmount");
	return CODE_OK;
}

static int mount_run(struct launch *launch, const char *where)
{
	char point[PATH_MAX];
	int code;

	if (geteuid() == 0)
		/* All users must be able to reach root's mount point, and to read the file that records it. */
		umask(022);
	if (where && own_unit_answer(launch, where, &code))
		return code;
	turn_await();
	if (!where && !point_choose(point, launch))
		return CODE_ERROR;
	launch_look(launch, where ? where : point);
	if (launch->state == POINT_EMPTY && !own_point_provide(launch->point))
		return CODE_ERROR;
	const bool started = launch->state != POINT_SERVING;

	code = mount_provide(launch, where);
	const bool provided = code == CODE_OK;

	/* Inside the user's systemd unit, skip the report, which accesses the mount. The user may be unmounting
	 * already, and the access could make the unmount fail with EBUSY. */
	if (code == CODE_OK && own_unit_is_caller())
		return code;
	/* The dead mount has been detached, so save its mount point for the next attempt. */
	if (launch->known && launch->state == POINT_DEAD && !where && code != CODE_OK)
		setup_note(launch->point);
	if (code == CODE_OK) {
		launch_look(launch, strcpy(point, launch->point));
		outcome_print(launch, started);
		code = boot_provide(launch);
	}
	if (code == CODE_ERROR && launch->boot && (provided || (started && fuse_is_unusable())))
		image_advise();
	code = output_end(code);
	if (launch->state != POINT_SERVING)
		copy_advise(launch->point);
	else if (started)
		start_advise(launch->point, launch->boot);
	return code;
}

int mount_main(int argc, char **argv)
{
	static struct launch launch;
	const char *where = NULL;
	const struct flag flags[] = {
		{FLAG("options", FLAG_LIST, &launch.wanted, "OPTIONS",
			 "as for loktfs (default: the previous options)"),
			.letter = 'o'},
		{FLAG("boot", FLAG_ON, &launch.boot, NULL, "also mount it after each reboot")},
		{FLAG("mount", FLAG_TEXT, &where, "DIR",
			"the same as giving DIR without the flag")},
	};
	struct args args = {.command = "mount",
		.synopsis = "[DIR] [-o OPTIONS] [--boot]",
		EXAMPLE("start the service, or check that it is running.", "lokt mount"),
		.about =
			"Starts a lock service of your own at ~" SETUP_OWN_POINT
			", or as root one for\n"
			"all users at " SETUP_POINT
			". It keeps running after you log out, and cron jobs find\n"
			"it. Without DIR it starts nothing if a mount is already available. It is safe\n"
			"to repeat, and it repairs a mount whose daemon has died.\n",
		FLAGS(flags)};
	int code;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	if (args.noperands > 1 || (args.noperands == 1 && !*args.operands[0]))
		return args_refuse(&args, "it takes one DIR; options follow -o, with commas");
	if (args.noperands == 1 && !operand_accept(&args, where, launch.wanted))
		return CODE_USAGE;
	if (args.noperands == 1)
		where = args.operands[0];
	if (!where)
		where = getenv("LOKT_MOUNT");
	return mount_run(&launch, where && *where ? where : NULL);
}
