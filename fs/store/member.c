/* See member.h. */
#include "member.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "state_file.h"

#define NAME "cluster"
#define NEXT "cluster.new"
#define LINE_ROOM 192

int member_read(int dir, struct member *member)
{
	char line[LINE_ROOM];

	if (file_load(dir, NAME, line, sizeof(line)) < 0)
		return errno;
	const int fields = sscanf(line,
		"%64s %" SCNx64 " %" SCNx64 " %" SCNu32 " %" SCNu32 " %" SCNx64 " %" SCNu64
		" %" SCNx64,
		member->name, &member->cluster, &member->host, &member->epoch, &member->disowned,
		&member->mount, &member->count, &member->etcd);

	if (fields < 8)
		member->mount = member->count = member->etcd = 0;
	return fields < 5 ? EBADMSG : 0;
}

bool member_exists(int dir)
{
	const int err = errno;
	const bool exists = member_read(dir, &(struct member){0}) == 0;

	errno = err;
	return exists;
}

static void line_make(char line[LINE_ROOM], const struct member *member)
{
	snprintf(line, LINE_ROOM,
		"%s %016" PRIx64 " %016" PRIx64 " %" PRIu32 " %" PRIu32 " %016" PRIx64 " %" PRIu64
		" %016" PRIx64 "\n",
		member->name, member->cluster, member->host, member->epoch, member->disowned,
		member->mount, member->count, member->etcd);
}

int member_write(int dir, const struct member *member)
{
	char line[LINE_ROOM], saved[LINE_ROOM];

	line_make(line, member);
	if (file_load(dir, NAME, saved, sizeof(saved)) >= 0 && strcmp(saved, line) == 0)
		return 0;
	return file_replace(dir, NAME, NEXT, line);
}

int member_remove(int dir)
{
	return unlinkat(dir, NAME, 0) == 0 && fsync(dir) == 0 ? 0 : errno;
}
