/* Opens the log when a server starts, makes it ready for appending, and closes it at the end. See journal.h. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <syslog.h>

#include "copier.h"
#include "core/base/timer.h"
#include "fs/store/member.h"
#include "fs/store/state_file.h"
#include "fs/store/watermark.h"
#include "fs/system/clock.h"
#include "fs/system/message.h"
#include "journal.h"

void journal_host_name(char name[65])
{
	struct utsname system;

	strcpy(name, "localhost");
	if (uname(&system) == 0 && system.nodename[0])
		snprintf(name, 65, "%.64s", system.nodename);
}

bool journal_open(
	struct journal *journal, const char *state, int lock, uint64_t keep, struct seen *seen)
{
	const struct known known = {.boot = journal->boot, .head = seen_head(seen)};
	struct member member;

	*journal = (struct journal){.retry_ns = NEVER, .seen = seen};
	journal_host_name(journal->host);
	if (!clock_boot_id(journal->boot)) {
		message(LOG_ERR, "cannot read the boot id: %s; check that /proc is mounted",
			strerror(errno));
		return false;
	}
	if (!disk_open(&journal->disk, state, lock, known.head.seq ? &known.head : NULL, keep))
		return false;
	const int err = member_read(journal->disk.dir, &member);

	if (err != 0 && err != EBADMSG && file_unreadable(err)) {
		message(LOG_ERR, "cannot read %s/cluster: %s; check the disk", state,
			strerror(err));
	} else if (err == 0) {
		message(LOG_ERR,
			"cannot use %s alone: it belongs to a host of a cluster; mount with cluster=%s; "
			"to leave the cluster, run lokt export there, and lokt import on a mount with another state=",
			state, member.name);
	} else if (!note_loss(journal->disk.dir, &journal->loss, &journal->least_token)) {
		message(LOG_ERR, "cannot read %s/" LOSS_NOTE ": %s; check the disk", state,
			strerror(errno));
	} else if (recover(&journal->disk, &known, &journal->engine, &journal->chain,
			   &journal->found)) {
		journal->outdated =
			journal->disk.count > 0 && journal->found.format < RECORD_FORMAT;
		const bool is_short = note_safe(journal->disk.dir) > journal->chain.head.seq;

		journal->shortfall = is_short && known.head.seq;
		journal->found.damaged |= is_short;
		/* A new mount goes on without the lost lines, so the next start must not miss them. */
		if (is_short && !journal->shortfall)
			note_safe_remove(journal->disk.dir);
		return true;
	}
	disk_close(&journal->disk);
	engine_destroy(journal->engine);
	journal->engine = NULL;
	return false;
}

void journal_close(struct journal *journal)
{
	if (journal->copier)
		copier_close(journal);
	if (journal->disk.path)
		disk_close(&journal->disk);
	text_finish(&journal->batch);
	free(journal->owed);
	*journal = (struct journal){0};
}

/* Begins a new file if there is no log, and in two more cases. If the last file has an older format, it must stay
 * readable for older programs. If its end was quarantined, readers may have read that end, and no offset may be used
 * twice. After a reboot both cases are put off, because the state does not know the new boot's clocks yet. */
int journal_begin(struct journal *journal, bool again, bool same_boot)
{
	struct disk *disk = &journal->disk;
	uint64_t reached = disk->reached;
	int err = disk->state == DISK_TORN ? disk->err : ENOENT;

	if (journal->shortfall)
		return EUCLEAN;
	journal_pay(journal, false);
	if (journal->n_owed > 0)
		return EIO;
	if (again && seen_end(journal->seen) > reached)
		reached = seen_end(journal->seen);
	if (disk->count > 0 && (!same_boot || (!disk_skip(disk, reached) && !journal->outdated)))
		return 0;
	if (disk->count == 0)
		disk_skip(disk, reached);
	if (disk->state == DISK_WHOLE)
		err = journal_rotate(journal, disk->count == 0 || journal->found.damaged);
	if (err != 0)
		disk->state = DISK_GONE;
	return err;
}
