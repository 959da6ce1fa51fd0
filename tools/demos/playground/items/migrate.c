/* See migrate.h. The new database log begins with a snapshot of each of the 16 logs of Lokt 0.1.0. */
#include "migrate.h"

#include <errno.h>
#include <ftw.h>
#include <stdio.h>

#include "table.h"

#define SHARDS 16

static void shard_init(struct logfile *shard, const struct logfile *log, unsigned number)
{
	char folder[8];

	snprintf(folder, sizeof(folder), "/%02x", number);
	logfile_init(shard, log->mount, folder);
}

static void line_apply(void *table, const char *line, const cJSON *json)
{
	(void)line;
	table_apply(table, json);
}

static int shard_copy(struct logfile *shard, struct text *snapshots)
{
	struct table table = {.room = TABLE_ROOM / SHARDS};
	int err = logfile_open(shard, LOGFILE_FIRST);

	if (err != 0)
		return err == ENOENT ? 0 : err;
	err = logfile_read(shard, line_apply, &table);
	table_snapshot(&table, snapshots);
	table_clear(&table);
	logfile_close(shard);
	return snapshots->failed ? ENOMEM : err;
}

static int entry_remove(const char *path, const struct stat *st, int type, struct FTW *place)
{
	(void)st, (void)type, (void)place;
	return remove(path) == 0 || errno == ENOENT ? 0 : -1;
}

/* Another node may remove the old logs while this node reads them. That is harmless: the new log exists by then, and
 * logfile_create() does not overwrite it. */
int migrate(const struct logfile *log)
{
	struct text snapshots = {0};
	struct logfile shard;
	int err = 0;

	for (unsigned i = 0; err == 0 && i < SHARDS; i++) {
		shard_init(&shard, log, i);
		err = shard_copy(&shard, &snapshots);
	}
	if (err == 0)
		err = logfile_create(log, &snapshots);
	text_finish(&snapshots);
	return err;
}

int migrate_tidy(const struct logfile *log)
{
	struct logfile shard;

	for (unsigned i = 0; i < SHARDS; i++) {
		shard_init(&shard, log, i);
		if (nftw(shard.folder, entry_remove, 2, FTW_DEPTH | FTW_PHYS) != 0 &&
			errno != ENOENT)
			return errno;
	}
	return 0;
}
