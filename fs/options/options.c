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
#include "core/base/password.h"
#include "core/base/word.h"
#include "foreign.h"
#include "fs/store/directory.h"
#include "fs/system/message.h"
#include "mount_options.h"
#include "option_def.h"

#define LETTERS "fdhVo:"

static const struct option longs[] = {{"foreground", no_argument, NULL, 'f'},
	{"debug", no_argument, NULL, 'd'}, {"help", no_argument, NULL, 'h'},
	{"version", no_argument, NULL, 'V'}, {"upgrade", no_argument, NULL, 'U'},
	{"state", required_argument, NULL, 's'}, {"admins", required_argument, NULL, 'a'},
	{"base", required_argument, NULL, 'b'}, {"options", no_argument, NULL, 'R'}, {0}};

static const char usage[] =
	"usage: loktfs [-f] [-d] [-o OPTIONS] [SOURCE] MOUNTPOINT\n"
	"       loktfs --upgrade MOUNTPOINT\n"
	"       loktfs --options [-o OPTIONS] MOUNTPOINT\n\n"
	"Mounts a lock service, and keeps running in the background. SOURCE is ignored.\n\n"
	"  -f, --foreground  stay in the foreground\n"
	"  -d, --debug       stay in the foreground and print every request\n"
	"      --upgrade     replace a mount's loktfs with this one, while it is in use\n"
	"      --options     print the options last used at MOUNTPOINT\n"
	"  -h, --help        print this help\n"
	"  -V, --version     print the version\n"
	"  -o OPTIONS        mount options, separated by commas\n\n";

void options_help(void)
{
	char left[32];

	fputs(usage, stdout);
	for (const struct option_def *def = option_defs; def < option_defs_end; def++) {
		if (!def->help)
			continue;
		if (def->word) {
			snprintf(left, sizeof(left), def->value ? "%s=%s" : "%s", def->word,
				def->value);
			printf("  %-21s ", left);
		}
		printf(def->preset ? "%s (%s)\n" : "%s\n", def->help, def->preset);
	}
	puts("\nDUR is 500ms, 90s, 10m, 1h30m, 2d or a number of seconds, up to 30 days.\n"
	     "SIZE is a number of bytes, or has K, M or G.\n"
	     "Most options of mount(8) are accepted. To unmount: fusermount3 -u MOUNTPOINT");
}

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

/* Refuses what only a mistake leaves in the place of SOURCE and MOUNTPOINT. `list` is the value of the -o just before them, or
 * NULL. Returns 0, or an exit code after a message. */
static int operands_check(struct options *options, const char *list, char **operands, int count)
{
	const char *user = options->uplink.client.user;
	char shown[PASSWORD_HIDE_ROOM];

	if (count == 2 && mount_options_continue(list, operands[0])) {
		/* After user=NAME:PASSWORD the word may be the rest of the password. */
		message(LOG_ERR,
			"cannot use '%s': it continues the options; write them with commas, "
			"without spaces, and a folder as ./NAME",
			user && strchr(user, ':') ? "***" : password_hide(operands[0], shown));
		return OPTIONS_USAGE;
	}
	if (mount_option_is(operands[count - 1]) && access(operands[count - 1], F_OK) != 0 &&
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

bool options_spelling_check(int argc, char **argv)
{
	int named = -1;

	opterr = 0;
	/* The dash keeps getopt_long() from reordering the arguments. */
	for (; getopt_long(argc, argv, "-" LETTERS, longs, &named) != -1; named = -1) {
		const char *text = argv[optind - 1] == optarg ? argv[optind - 2] : argv[optind - 1];

		if (named >= 0 && !word_is_flag(text, longs[named].name)) {
			message(LOG_ERR,
				"flags cannot be abbreviated; instead of '%.*s', write --%s",
				(int)strcspn(text, "="), text, longs[named].name);
			return false;
		}
	}
	optind = 0;
	return true;
}

int options_parse(struct options *options, int argc, char **argv)
{
	const char *list = NULL, *next = NULL; /* an -o, and the operand after it */
	int c, code;

	*options = (struct options){0};
	settings_init(&options->settings);
	for (const struct option_def *def = option_defs; def < option_defs_end; def++)
		if (def->preset)
			def->parse(def, def->preset, options);
	opterr = 0;
	while ((c = getopt_long(argc, argv, LETTERS, longs, NULL)) != -1) {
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
			if (!next && optind < argc && *argv[optind] != '-')
				list = optarg, next = argv[optind];
			break;
		default: return flag_refuse(argv[optind - 1]);
		}
	}
	if (argc - optind < 1 || argc - optind > 2) {
		message(LOG_ERR, "%s; usage:\tloktfs [-f] [-d] [-o OPTIONS] [SOURCE] MOUNTPOINT",
			argc == optind ? "missing MOUNTPOINT" : "too many arguments");
		return OPTIONS_USAGE;
	}
	code = operands_check(
		options, next == argv[optind] ? list : NULL, argv + optind, argc - optind);
	if (code != 0)
		return code;
	if (!cluster_options_check(options))
		return OPTIONS_USAGE;
	options->flags = argv + 1;
	options->n_flags = optind - 1;
	return paths_settle(options, argv[argc - 1]);
}

void options_conceal(struct options *options)
{
	for (int i = 0; i < options->n_flags; i++) {
		size_t len;
		const char *password = password_find(options->flags[i], &len);
		char *const copy = password ? strdup(options->flags[i]) : NULL;

		if (!copy)
			continue;
		for (; password; password = password_find(password + len, &len))
			memset((char *)password, '*', len);
		options->flags[i] = copy;
	}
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
	for (const struct option_def *def = option_defs; def < option_defs_end; def++) {
		if (def->owned) { /* two rows may share a member */
			char **text = option_def_member(def, options);

			free(*text);
			*text = NULL;
		}
	}
	for (unsigned i = 0; i < options->uplink.client.members; i++)
		free(options->uplink.client.etcd[i]);
	free(options->uplink.base);
	free(options->mountpoint);
	free(options->fuse);
	free(options->idle);
	free(options->given);
	*options = (struct options){0};
}
