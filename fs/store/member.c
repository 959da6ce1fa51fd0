/* See member.h. */
#include "member.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "state_file.h"

#define NAME "cluster"
#define NEXT "cluster.new"
#define LINE_ROOM 192

int member_read(int dir, struct member *member)
{
	char line[LINE_ROOM] = "";
	int fd = file_open(dir, NAME, O_RDONLY);
	const int err = fd < 0 || file_read(fd, line, sizeof(line) - 1, 0) < 0 ? errno : 0;

	file_close(&fd);
	if (err != 0)
		return err;
	const int fields = sscanf(line,
		"%64s %" SCNx64 " %" SCNx64 " %" SCNu32 " %" SCNu32 " %" SCNx64 " %" SCNu64
		" %" SCNx64,
		member->name, &member->cluster, &member->host, &member->epoch, &member->disowned,
		&member->mount, &member->count, &member->etcd);

	if (fields < 8)
		member->mount = member->count = member->etcd = 0;
	return fields < 5 ? EBADMSG : 0;
}

int member_write(int dir, const struct member *member)
{
	char line[LINE_ROOM];
	const int len = snprintf(line, sizeof(line),
		"%s %016" PRIx64 " %016" PRIx64 " %" PRIu32 " %" PRIu32 " %016" PRIx64 " %" PRIu64
		" %016" PRIx64 "\n",
		member->name, member->cluster, member->host, member->epoch, member->disowned,
		member->mount, member->count, member->etcd);
	int fd = file_open(dir, NEXT, O_WRONLY | O_CREAT | O_TRUNC);
	int err = fd < 0 ? errno : file_write(fd, line, (size_t)len);

	if (err == 0 && (fsync(fd) != 0 || renameat(dir, NEXT, dir, NAME) != 0 || fsync(dir) != 0))
		err = errno;
	file_close(&fd);
	return err;
}
