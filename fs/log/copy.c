/* A host's copy of its cluster's audit log. See journal.h. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "core/base/timer.h"
#include "fs/system/clock.h"
#include "fs/system/message.h"
#include "journal.h"

#define GRANT ",\"event\":\"acquire\""
#define TOKEN ",\"token\":"
#define TOKEN_FILES 8 /* are searched for a grant, so that a start stays quick */
/* Between two looks at the directory, and between two tries after a failure. */
#define LOOK_NS 1000000000

/* Checks the lines of a file. Returns the bytes up to the first invalid one. */
static size_t lines_check(struct chain *chain, const char *data, size_t len)
{
	const char *at = data, *end;

	while ((end = memchr(at, '\n', len - (size_t)(at - data)))) {
		const size_t line = (size_t)(end - at);

		if ((at == data && chain_adopt(chain, at, line) != OK) ||
			chain_check(chain, at, line) != OK)
			break;
		at = end + 1;
	}
	return (size_t)(at - data);
}

/* Returns the token of the last valid line that grants one, or 0. */
static uint64_t token_find(const char *data, size_t len)
{
	while (len > 0) {
		const char *before = memrchr(data, '\n', len - 1),
			   *line = before ? before + 1 : data;
		const size_t size = len - (size_t)(line - data);
		const char *token = memmem(line, size, TOKEN, strlen(TOKEN));
		struct chain chain;

		if (token && memmem(line, size, GRANT, strlen(GRANT)) &&
			lines_check(&chain, line, size) == size)
			return strtoull(token + strlen(TOKEN), NULL, 10);
		len -= size;
	}
	return 0;
}

bool journal_open_copy(struct journal *journal, const char *state, int lock, uint64_t keep)
{
	*journal = (struct journal){.retry_ns = NEVER};
	chain_init(&journal->chain);
	return disk_open(&journal->disk, state, lock, NULL, keep);
}

uint64_t journal_copy_token(const struct journal *journal)
{
	const struct disk *disk = &journal->disk;
	uint64_t token = 0;

	for (size_t i = 0; i < disk->count && i < TOKEN_FILES && !token; i++) {
		const struct segment *segment = disk_last(disk) - i;
		size_t len = 0;
		char *data = segment->odd ? NULL : segment_load(disk->dir, segment, &len);

		token = data ? token_find(data, len) : 0;
		free(data);
	}
	return token;
}

void journal_check_copy(struct journal *journal)
{
	struct disk *disk = &journal->disk;

	while (disk->count > 0) {
		const struct segment last = *disk_last(disk);
		size_t len = 0;
		char *data = last.odd ? NULL : segment_load(disk->dir, &last, &len);
		const size_t good = data ? lines_check(&journal->chain, data, len) : 0;

		free(data);
		if (good == 0)
			chain_init(&journal->chain);
		if ((good == 0 || good < last.size) && !damage_end(disk, last.start + good))
			journal->write_err = EIO;
		if (good > 0 || journal->write_err)
			return;
	}
}

/* A gap begins a new file, so that readers are told what they have missed. Returns 0 or an errno. */
static int copy_write(struct journal *journal, const char *lines, size_t len, bool gap)
{
	struct disk *disk = &journal->disk;
	int err = disk_settle(disk, false);

	if (err != 0 || disk->state != DISK_WHOLE) {
		if ((err = disk_mend(disk)) != 0 && err != ESTALE && !no_space(err))
			return err;
		gap = true;
	}
	if (!gap && !disk_full(disk) && reserve_renew(disk) == 0 &&
		!no_space(err = disk_append(disk, lines, len)))
		return err;
	return disk_rotate(disk, lines, len, disk->fd < 0 || disk->state != DISK_WHOLE);
}

void journal_copy(struct journal *journal, const char *lines, size_t len,
	const struct chain_head *head, bool gap)
{
	const uint64_t now_ns = clock_mono_coarse();
	int err;

	journal->chain.head = *head;
	if (now_ns - journal->looked_ns > LOOK_NS && journal->disk.count > 0) {
		journal->looked_ns = now_ns;
		disk_look(&journal->disk);
	}
	if (now_ns < journal->rotate_ns)
		return;
	err = copy_write(journal, lines, len, gap || journal->write_err);
	if (err != 0 && err != journal->write_err)
		message(LOG_ERR,
			"cannot write the log in %s: %s; locks still work, but this host's audit "
			"misses events",
			journal->disk.path, strerror(err));
	journal->write_err = err;
	journal->rotate_ns = err ? now_ns + LOOK_NS : 0;
	journal->sealed++;
}
