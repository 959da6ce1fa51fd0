/* See shortfall.h. */
#include "shortfall.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "core/base/word.h"
#include "fs/store/state_file.h"
#include "fs/store/watermark.h"
#include "fs/system/message.h"
#include "recovery.h"

enum admission { ADMISSION_REFUSED, ADMISSION_FREE, ADMISSION_BY_CONSENT };

/* Returns the path of the consent in `state`, quoted for a shell. */
static const char *consent_quote(char quoted[WORD_QUOTED], const char *state)
{
	char path[PATH_MAX + sizeof(SHORTFALL_CONSENT)];

	snprintf(path, sizeof(path), "%s/" SHORTFALL_CONSENT, state);
	return word_quote(quoted, path);
}

void shortfall_tell(const char *state)
{
	char quoted[WORD_QUOTED];

	message(LOG_ERR,
		"the log in %s lacks entries that were synced, so leases, freezes, declarations or files may be lost, "
		"and this mount grants no more locks; check the disk; if you have a backup, restore it as in loktfs(8); "
		"to give up the lost entries, unmount, run this%s and mount again: touch %s",
		state, geteuid() == 0 ? " as root" : "", consent_quote(quoted, state));
}

static void refusal_tell(const char *state, const struct valid_part *valid, uint64_t safe)
{
	const char *fault = "ends", *advice = "if it is a backup, mount with the option restored";
	char quoted[WORD_QUOTED];

	if (valid->damage_follows) {
		fault = "is damaged";
		advice = "if you have a backup, restore it as in loktfs(8)";
	}
	message(LOG_ERR,
		"the log in %s %s after entry %" PRIu64 ", but was synced up to entry %" PRIu64
		", so leases, freezes, declarations or files may be lost; "
		"nothing was changed, check the disk; %s; "
		"to give up the lost entries, run this%s and mount again: touch %s",
		state, fault, valid->seq, safe, advice, geteuid() == 0 ? " as root" : "",
		consent_quote(quoted, state));
}

/* Decides, after a message if it refuses. Fills in `valid` if the consent is needed. */
static enum admission log_judge(int dir, const char *state, bool restored, struct valid_part *valid)
{
	const uint64_t safe = note_safe(dir);

	if (safe == 0)
		return ADMISSION_FREE;
	if (!recovery_measure(dir, valid)) {
		message(LOG_ERR,
			"cannot read the log in %s: %s; nothing was changed, check the disk", state,
			strerror(errno));
		return ADMISSION_REFUSED;
	}
	if (valid->seq >= safe || (restored && !valid->damage_follows))
		return ADMISSION_FREE;
	if (fstatat(dir, SHORTFALL_CONSENT, &(struct stat){0}, AT_SYMLINK_NOFOLLOW) == 0)
		return ADMISSION_BY_CONSENT;
	refusal_tell(state, valid, safe);
	return ADMISSION_REFUSED;
}

/* Uses up the consent, and makes the tokens jump as after a restore. The file "tokens" is not enough, because a stale mirror
 * has an old one. Returns false after a message. */
static bool loss_accept(int dir, const char *state, const struct valid_part *valid)
{
	enum loss earlier;
	uint64_t least = 0;
	int err;

	if (!note_loss(dir, &earlier, &least) || unlinkat(dir, SHORTFALL_CONSENT, 0) != 0)
		err = errno;
	else
		err = note_loss_write(
			dir, LOSS_DAMAGED, MAX(valid->token, earlier == LOSS_NONE ? 0 : least));
	if (err != 0)
		message(LOG_ERR,
			"cannot give up the lost entries of the log in %s: %s; check the disk",
			state, strerror(err));
	else
		message(LOG_WARNING, "the entries after %" PRIu64 " of the log in %s are given up",
			valid->seq, state);
	return err == 0;
}

/* A directory that cannot be opened has no note. disk_open() makes it, or reports the error. */
bool shortfall_check(const char *state, bool restored)
{
	int dir = open(state, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	struct valid_part valid;
	const enum admission admission = log_judge(dir, state, restored, &valid);

	file_close(&dir);
	return admission != ADMISSION_REFUSED;
}

bool shortfall_settle(const char *state, bool restored)
{
	int dir = open(state, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	struct valid_part valid;
	const enum admission admission = log_judge(dir, state, restored, &valid);
	bool ok = admission == ADMISSION_FREE;

	if (admission == ADMISSION_BY_CONSENT)
		ok = loss_accept(dir, state, &valid);
	else if (ok && unlinkat(dir, SHORTFALL_CONSENT, 0) == 0)
		fsync(dir); /* or it could come back with the next damage */
	file_close(&dir);
	return ok;
}
