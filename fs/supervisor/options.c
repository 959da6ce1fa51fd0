/* See options.h. */
#include "options.h"

#include <fcntl.h>
#include <getopt.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "cluster_options.h"
#include "foreign.h"
#include "fs/store/directory.h"
#include "fs/system/message.h"
#include "mount_options.h"

const char options_usage[] =
	"usage: loktfs [-f] [-d] [-o OPTIONS] [SOURCE] MOUNTPOINT\n"
	"       loktfs --upgrade MOUNTPOINT\n"
	"       loktfs --options [-o OPTIONS] MOUNTPOINT\n"
	"\n"
	"Mounts a lock service and serves it in the background. SOURCE is ignored.\n"
	"\n"
	"  -f, --foreground  stay in the foreground\n"
	"  -d, --debug       stay in the foreground and print every request\n"
	"      --upgrade     replace the loktfs of a mount with this one, while it is in use\n"
	"      --options     print the options with which it was last mounted there\n"
	"  -h, --help        print this help\n"
	"  -V, --version     print the version\n"
	"  -o OPTIONS        mount options, separated by commas\n"
	"\n"
	"Mount options, with their defaults:\n"
	"  state=DIR             directory of the log (/var/lib/lokt for root, else\n"
	"                        $XDG_STATE_HOME/lokt or ~/.local/state/lokt)\n"
	"  restored              the state directory was copied back: tokens jump ahead\n"
	"  allow_other           let other users use the mount\n"
	"  allow_root            let root use the mount too, but no other user\n"
	"  admins=GROUP          let this group break and freeze the locks of all users\n"
	"  ttl=DUR               TTL of a lock that sets none (none)\n"
	"  timeout=DUR           longest wait for a lock that sets none (none)\n"
	"  lease_ttl=DUR         TTL of a lease that sets none (15m)\n"
	"  freeze_ttl=DUR        length of a freeze that sets none (15m)\n"
	"  deadlock_timeout=DUR  wait before the search for a deadlock, or none (500ms)\n"
	"  audit_max=SIZE        history to keep, 32K or more (256M)\n"
	"  host=NAME             name of this host in status and audit (that of the machine)\n"
	"  fsname=NAME           source in the list of mounts (lokt)\n"
	"  no_resend             for tests: act as on Linux before 6.9\n"
	"\n"
	"Many hosts:\n"
	"  cluster=NAME          share this mount with all hosts that give this name\n"
	"  etcd=URL              a member of etcd, as https://HOST:2379; give each member\n"
	"  ca=FILE               certificate that signed etcd's (those of the system)\n"
	"  cert=FILE,key=FILE    this host's certificate and key\n"
	"  user=NAME             user in etcd, with password_file=FILE\n"
	"  bg                    mount even if etcd is away, on a host that has joined before\n"
	"  ephemeral             remove this host's files in run/ when it leaves or dies\n"
	"  ranges                allow locks on parts of files, and refuse shared mappings\n"
	"  session_ttl=DUR       a silent host's locks are free after this, 1s to 1h (10s)\n"
	"  etcd_quota=SIZE       etcd's --quota-backend-bytes, before version 3.6 (2G)\n"
	"  compact=BOOL          drop etcd's old revisions; no is for a shared etcd (yes)\n"
	"\n"
	"Limits for each user; N/TOTAL also limits all users together (4 times N):\n"
	"  max_holds=N           holds other than leases, each byte range as one (16384)\n"
	"  max_waiters=N         waiters for locks, leases and locks on files (16384)\n"
	"  max_leases=N          leases and cooldowns (1024)\n"
	"  max_freezes=N         freezes (1024)\n"
	"  max_names=N           names in holds, waits and cooldowns (32768)\n"
	"  max_readers=N         open readers of audit (64)\n"
	"  max_views=N           KiB of open status files and directories (65536)\n"
	"  max_files=N           files and hard links in run/ and files/ (16384)\n"
	"  max_space=SIZE        their contents (16M)\n"
	"  max_file_size=SIZE    the size of one file; takes no /TOTAL (1M)\n"
	"In a cluster the limits and deadlock_timeout apply to all hosts.\n"
	"\n"
	"DUR is 500ms, 90s, 10m, 1h30m, 2d or a number of seconds, up to 30 days.\n"
	"SIZE is a number of bytes, or has K, M or G.\n"
	"Most options of mount(8) are accepted. To unmount: fusermount3 -u MOUNTPOINT\n";

/* The number of the group that the process before us found: it may not be found any more. */
static bool admins_handed_on(const char *number, struct options *options)
{
	char *end;

	options->admins = (uint32_t)strtoul(number, &end, 10);
	options->has_admins = options->admins_handed_on = end != number && !*end;
	return options->has_admins;
}

/* `path` from the root: the daemon leaves the directory it was started in. */
static char *absolute(const char *path)
{
	char *cwd, *whole = NULL;

	if (*path == '/')
		return strdup(path);
	cwd = getcwd(NULL, 0);
	if (cwd && asprintf(&whole, "%s/%s", cwd, path) < 0)
		whole = NULL;
	free(cwd);
	return whole;
}

static int paths_settle(struct options *options, const char *mountpoint)
{
	char *state = options->state ? options->state : directory_default();

	options->state_given = options->state != NULL;
	options->state = state ? absolute(state) : NULL;
	free(state);
	options->mountpoint = absolute(mountpoint);
	if (options->state && options->mountpoint)
		return 0;
	message(LOG_ERR, "no state directory; give -o state=DIR, or set HOME");
	return 1;
}

/* Refuses what only a mistake leaves in the place of SOURCE and MOUNTPOINT. Returns 0, or an exit
 * code after a message. */
static int operands_check(struct options *options, char **operands, int count)
{
	char shown[PASSWORD_HIDE_ROOM];

	if (count == 2 && mount_option_is(operands[0])) {
		message(LOG_ERR, "separate options with commas, without spaces: -o ...,%s",
			password_hide(operands[0], shown));
		return OPTIONS_USAGE;
	}
	if (mount_option_is(operands[count - 1]) &&
		password_hide(operands[count - 1], shown) == shown) {
		message(LOG_ERR, "missing MOUNTPOINT: '%s' is an option; put it after -o", shown);
		return OPTIONS_USAGE;
	}
	/* mount.fuse3(8) has mounted by itself, which it does for this option alone. */
	if (strncmp(operands[count - 1], "/dev/fd/", 8) == 0)
		return mount_options_parse(options, "drop_privileges");
	return 0;
}

/* etcdctl takes as flags what are mount options here. Returns an exit code after a message. */
static int flag_refuse(const char *flag)
{
	char option[64], shown[PASSWORD_HIDE_ROOM];
	const char *why;

	snprintf(option, sizeof(option), "%.60s=", flag + strspn(flag, "-"));
	if (*flag == '-' && foreign_find(option, &why) == FOREIGN_REFUSED)
		message(LOG_ERR, "cannot use the flag '%.*s' (mount options follow -o): %s",
			(int)strcspn(flag, "="), flag, why);
	else
		message(LOG_ERR, "unknown or incomplete flag '%s'; see loktfs --help",
			password_hide(flag, shown));
	return OPTIONS_USAGE;
}

int options_parse(struct options *options, int argc, char **argv)
{
	static const struct option longs[] = {{"foreground", no_argument, NULL, 'f'},
		{"debug", no_argument, NULL, 'd'}, {"help", no_argument, NULL, 'h'},
		{"version", no_argument, NULL, 'V'}, {"upgrade", no_argument, NULL, 'U'},
		{"state", required_argument, NULL, 's'}, {"admins", required_argument, NULL, 'a'},
		{"base", required_argument, NULL, 'b'}, {"options", no_argument, NULL, 'R'}, {0}};
	int c, code;

	*options = (struct options){0};
	mount_options_default(options);
	opterr = 0;
	while ((c = getopt_long(argc, argv, "fdhVo:", longs, NULL)) != -1) {
		switch (c) {
		case 'd': options->debug = true; /* fall through */
		case 'f': options->foreground = true; break;
		case 'U': options->upgrade = true; break;
		case 'R': options->recall = true; break;
		case 'h': options->help = true; return 0;
		case 'V': options->version = true; return 0;
		case 's': /* for ourselves: a path may have a comma in it */
			free(options->state);
			if (!(options->state = strdup(optarg))) {
				message(LOG_ERR, "cannot read the options: not enough memory");
				return EXIT_FAILURE;
			}
			break;
		case 'a': /* for ourselves */
			if (!admins_handed_on(optarg, options))
				return OPTIONS_USAGE;
			break;
		case 'b': /* for ourselves: relative paths in the options start there */
			free(options->uplink.base);
			options->uplink.base = strdup(optarg);
			break;
		case 'o':
			if ((code = mount_options_parse(options, optarg)) != 0)
				return code;
			break;
		default: return flag_refuse(argv[optind - 1]);
		}
	}
	if (argc - optind < 1 || argc - optind > 2) {
		message(LOG_ERR, "%s; usage: loktfs [-f] [-d] [-o OPTIONS] [SOURCE] MOUNTPOINT",
			argc == optind ? "missing MOUNTPOINT" : "too many arguments");
		return OPTIONS_USAGE;
	}
	if ((code = operands_check(options, argv + optind, argc - optind)) != 0)
		return code;
	if (!cluster_options_check(&options->uplink))
		return OPTIONS_USAGE;
	options->flags = argv + 1;
	options->n_flags = optind - 1;
	return paths_settle(options, argv[argc - 1]);
}

void options_resolve(struct options *options)
{
	const int fd = options->mountpoint ? open(options->mountpoint, O_PATH | O_CLOEXEC) : -1;
	char link[32], real[PATH_MAX];
	ssize_t len;

	if (fd < 0)
		return;
	snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
	len = readlink(link, real, sizeof(real));
	close(fd);
	if (len <= 0 || len == sizeof(real) || *real != '/')
		return;
	free(options->mountpoint);
	options->mountpoint = strndup(real, (size_t)len);
}

/* Whether a flag is one that is made anew for each process. */
static bool is_ours(const char *flag)
{
	return strcmp(flag, "--") == 0 || strncmp(flag, "--state=", 8) == 0 ||
		strncmp(flag, "--admins=", 9) == 0 || strncmp(flag, "--base=", 7) == 0;
}

char **options_argv(const struct options *options, const char *role)
{
	char **argv = calloc((size_t)options->n_flags + 8, sizeof(*argv)), *state, *admins;
	char **next = argv;

	if (!argv || asprintf(&state, "--state=%s", options->state) < 0 ||
		asprintf(&admins, "--admins=%" PRIu32, options->admins) < 0)
		return NULL;
	*next++ = strdup("loktfs");
	*next++ = strdup(role);
	if (options->has_admins) /* before the -o that names them */
		*next++ = admins;
	for (int i = 0; i < options->n_flags; i++)
		if (!is_ours(options->flags[i]))
			*next++ = options->flags[i];
	if (options->uplink.base && asprintf(next++, "--base=%s", options->uplink.base) < 0)
		return NULL;
	*next++ = state;
	*next = options->mountpoint;
	return argv;
}

void options_finish(struct options *options)
{
	free(options->state);
	free(options->mountpoint);
	free(options->fuse);
	free(options->idle);
	free(options->given);
	cluster_options_finish(&options->uplink);
	*options = (struct options){0};
}
