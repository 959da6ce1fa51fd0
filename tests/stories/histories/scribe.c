/*
 * lokt-scribe: a process of a history that appends to a file in files/ under its lock.
 *
 *	lokt-scribe MOUNT DIARY FINISH SEED
 *
 * It never asks whether it still has the lock, and keeps writing after an error. So only the mount can protect the file.
 */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#include "diary.h"

#define FILE_SECONDS 20 /* all scribes move on to a new file, so that none gets too large */

/* Returns the number of bytes that can be read, or -1. */
static long size_read(int fd)
{
	static char data[1 << 16];
	long size = 0, len;

	while ((len = pread(fd, data, sizeof(data), size)) > 0)
		size += len;
	return len < 0 ? -1 : size;
}

/* Writes a few lines. Now and then it writes slowly for seconds, so that it outlasts a fault. */
static void lines_write(int fd, const char *id)
{
	const bool slow = random() % 8 == 0;
	const long count = 1 + random() % (slow ? 16 : 4);

	for (long i = 0; i < count; i++) {
		char line[64];
		const int len = snprintf(line, sizeof(line), "%s %ld\n", id, i);

		usleep(random() % (slow ? 200000 : 5000));
		diary("write %s", id);
		diary("written %s %s", id, diary_result(write(fd, line, len)));
	}
}

static void turn(int fd, const char *name)
{
	static int turns;
	const struct flock whole = {.l_type = F_WRLCK};
	const int command = random() % 2 ? F_SETLKW : F_OFD_SETLKW;
	char id[24];
	int result;

	snprintf(id, sizeof(id), "%d:%d", getpid(), ++turns);
	diary("open %s %s", id, name);
	result = random() % 2 ? flock(fd, LOCK_EX) : fcntl(fd, command, &whole);
	diary("opened %s %s", id, diary_result(result));
	if (result == 0) {
		diary("size %s %ld", id, size_read(fd));
		lines_write(fd, id);
		diary("close %s", id);
	}
	close(fd);
	if (result == 0)
		diary("closed %s", id);
}

int main(int argc, char **argv)
{
	if (argc != 5 || !diary_open(argv[2])) {
		fprintf(stderr, "usage: lokt-scribe MOUNT DIARY FINISH SEED\n");
		return 64;
	}
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	srandom((unsigned)strtoull(argv[4], NULL, 10));
	diary("born 0 %s", basename(argv[1]));
	while (access(argv[3], F_OK) != 0) {
		char name[64], path[4096];
		int fd;

		snprintf(name, sizeof(name), "files/%ld.%ld", (long)time(NULL) / FILE_SECONDS,
			random() % 3);
		snprintf(path, sizeof(path), "%s/%s", argv[1], name);
		if ((fd = open(path, O_RDWR | O_APPEND | O_CREAT, 0644)) >= 0)
			turn(fd, name);
		usleep(random() % 20000);
		lull_await_end(argv[1]);
	}
	diary("end");
	return 0;
}
