/* loktfs: mounts a lock service, and stays behind it. */
#include <commit.h>
#include <commit_time.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <syslog.h>
#include <unistd.h>

#include "fs/serve/server.h"
#include "fs/supervisor/start/background.h"
#include "fs/supervisor/upgrade/control.h"
#include "fs/supervisor/start/notify.h"
#include "fs/options/options.h"
#include "fs/supervisor/comeback/comeback.h"
#include "fs/supervisor/start/rlimits.h"
#include "fs/supervisor/start/spawn.h"
#include "fs/supervisor/supervisor.h"
#include "fs/supervisor/upgrade/upgrade.h"
#include "fs/supervisor/upgrade/upgrade_check.h"
#include "fs/system/prober.h"
#include "fs/system/fuse/fuse.h"
#include "fs/system/message.h"

/* One of the two processes, started by the other. The exit code. */
static int role_play(const char *role, int argc, char **argv)
{
	struct options options;
	struct kept kept;
	int code = options_parse(&options, argc, argv);

	kept_take(&kept);
	if (code != 0)
		return code;
	options_conceal(&options);
	if (strcmp(role, ROLE_SERVE) == 0) {
		options.commit = LOKT_COMMIT;
		options.commit_time = LOKT_COMMIT_TIME;
		code = serve(&options, &kept);
	} else if (strcmp(role, ROLE_TRY) == 0) {
		code = upgrade_tried(&options, kept.carry);
	} else {
		notify_init();
		if (!options.foreground)
			background_leave();
		code = supervise_on(&options, &kept);
	}
	options_finish(&options);
	return code;
}

/* Mounts, and stays behind the mount. The exit code. */
static int mount_begin(struct options *options)
{
	int launcher = -1;

	/* Nothing of the caller's: a lock of another mount would stay held. */
	closefrom(3);
	notify_init();
	if (!rlimits_suffice())
		return EXIT_FAILURE;
	if (!options->foreground && (launcher = background_begin()) < 0) {
		message(LOG_ERR, "cannot run in the background: %s; try loktfs -f",
			strerror(errno));
		return EXIT_FAILURE;
	}
	return supervise(options, launcher);
}

/* What a user asked for. The exit code. */
static int begin(int argc, char **argv)
{
	struct options options;
	int code = options_parse(&options, argc, argv);

	if (code == 0 && options.idle && !options.recall)
		message(LOG_WARNING,
			"options without effect: %s; to let others use the mount, give allow_other "
			"or admins=GROUP",
			options.idle);
	if (code == 0) {
		options_conceal(&options);
		options_resolve(&options);
	}
	if (code == 0 && options.help) {
		options_help();
	} else if (code == 0 && options.version) {
		printf("loktfs %s (%s, libfuse %s)\n", LOKT_VERSION, LOKT_COMMIT,
			fuse_pkgversion());
	} else if (code == 0 && options.upgrade) {
		code = control_upgrade(&options);
	} else if (code == 0 && options.recall) {
		code = comeback_options_print(&options);
	} else if (code == 0) {
		code = mount_begin(&options);
	}
	options_finish(&options);
	return code;
}

static bool is_role(const char *word)
{
	return strcmp(word, ROLE_SERVE) == 0 || strcmp(word, ROLE_SUPERVISE) == 0 ||
		strcmp(word, ROLE_TRY) == 0;
}

/* What is opened later never stands where messages go. */
static void standard_open(void)
{
	int fd;

	while ((fd = open("/dev/null", O_RDWR)) >= 0)
		if (fd > 2) {
			close(fd);
			return;
		}
}

int main(int argc, char **argv)
{
	standard_open();
	prctl(PR_SET_NAME, "loktfs"); /* also of one that was started by its descriptor */
	signal(SIGXFSZ, SIG_IGN);     /* a file that may not grow is an error as any */
	if (argc == 3 && strcmp(argv[1], ROLE_PROBE) == 0)
		return prober_run(argv[2]);
	if (argc > 1 && is_role(argv[1]))
		return role_play(argv[1], argc - 1, argv + 1);
	return options_spelling_check(argc, argv) ? begin(argc, argv) : OPTIONS_USAGE;
}
