/* See state_loss.h. */
#include "state_loss.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "core/base/mount_advice.h"
#include "fs/log/recovery.h"
#include "fs/store/directory.h"
#include "fs/store/segment.h"
#include "fs/store/state_file.h"
#include "fs/store/watermark.h"
#include "fs/system/clock.h"
#include "fs/system/message.h"
#include "progress.h"
#include "served.h"

#define TAIL (CHAIN_HEX + 3) /* a line ends with its hash, a quote, a brace and a newline */

/* Returns true if the file has other bytes where the noted line ended. What cannot be read is left to recovery. */
static bool line_differs(int dir, const struct segment *segment, const struct progress *noted)
{
	int fd = segment_open(dir, segment, O_RDONLY);
	char tail[TAIL];
	const bool differs = fd >= 0 &&
		file_read(fd, tail, TAIL, (off_t)(noted->end - TAIL - segment->start)) == TAIL &&
		memcmp(tail, noted->line.h, CHAIN_HEX) != 0;

	file_close(&fd);
	return differs;
}

/* Compares a log with the note. If the directory's own note of the log's end knows of the line, missing lines are damage,
 * which recovery reports. */
static enum loss log_compare(
	int dir, struct segment *segments, size_t count, const struct progress *noted)
{
	const struct chain_head end = note_end(dir);
	const struct segment *segment =
		noted->end >= TAIL ? segments_at(segments, count, noted->end - TAIL) : NULL;

	if (end.seq == noted->line.seq)
		return strcmp(end.h, noted->line.h) == 0 ? LOSS_NONE : LOSS_REPLACED;
	if (segment && segment_end(segment) >= noted->end)
		return line_differs(dir, segment, noted) ? LOSS_REPLACED : LOSS_NONE;
	if (!segment && end.seq == 0) /* the log begins behind the line, which was trimmed */
		return LOSS_NONE;
	return end.seq < noted->line.seq ? LOSS_OUTDATED : LOSS_NONE;
}

/* `noted` is NULL if only the directory's path was noted, as by version 0.2.0. Returns false, with errno set, if the
 * directory cannot be listed. */
static bool loss_find(int dir, const struct progress *noted, enum loss *loss)
{
	struct segment *segments = NULL;
	size_t count = 0;
	const bool listed = segments_find(dir, &segments, &count);

	if (listed && count == 0 && note_end(dir).seq == 0)
		*loss = LOSS_EMPTY;
	else if (listed && noted)
		*loss = log_compare(dir, segments, count, noted);
	free(segments);
	return listed;
}

static bool loss_report(
	const struct options *options, int dir, enum loss loss, const struct progress *noted)
{
	const uint64_t token = recovery_token_restored(
		&(struct recovery){.last_ms = noted->wall_ms}, noted->tokens, clock_now().wall_ms);
	const int err = note_loss_write(dir, loss, token);

	if (err != 0)
		message(LOG_ERR,
			"cannot mount at %s: its state directory %s %s, and tokens cannot be made to jump: %s; "
			"restore the directory, or make it writable",
			options->mountpoint, options->state, loss_cause(loss), strerror(err));
	else
		message(LOG_WARNING,
			"%s" WAS_SERVED "before, but its state directory %s %s: "
			"earlier holds, leases, freezes and files may be lost, and tokens jump to %" PRIu64
			"; %s",
			options->mountpoint, options->state, loss_cause(loss), token,
			loss_advice(loss));
	return err == 0;
}

bool state_loss_check(const struct options *options, bool made)
{
	struct progress noted = {0};
	const bool known = progress_read(options, &noted);
	enum loss loss = LOSS_NONE;
	bool ok;
	int dir;

	if (options->uplink.cluster || (known ? noted.line.seq == 0 : !served_by_own(options)))
		return true;
	if ((dir = directory_open(options->state, false)) < 0)
		return false;
	if (!(ok = loss_find(dir, known ? &noted : NULL, &loss)))
		message(LOG_ERR, "cannot list the log in %s: %s", options->state, strerror(errno));
	if (loss == LOSS_EMPTY && made)
		loss = LOSS_MISSING;
	if (options->restored && (loss == LOSS_OUTDATED || loss == LOSS_REPLACED))
		loss = LOSS_NONE; /* the operator knows, and the option makes tokens jump */
	if (loss != LOSS_NONE)
		ok = loss_report(options, dir, loss, &noted);
	file_close(&dir);
	return ok;
}
