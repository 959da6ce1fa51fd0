/* See recovery.h. */
#include "recovery.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "core/base/word.h"
#include "fs/log/local/runway.h"
#include "fs/store/directory.h"
#include "fs/store/format.h"
#include "fs/store/state_file.h"
#include "fs/store/watermark.h"
#include "fs/system/clock.h"
#include "fs/system/message.h"
#include "fs/system/proc/mountinfo.h"

#define AHEAD_MS 2000               /* of the log before the clock: worth a word */
#define TOKENS_PER_MS 1000          /* more than a mount can grant */
#define TOKENS_BLIND 10000000000ULL /* are skipped if the clock does not say how old a backup is */

/* A log while it is read. */
struct reading {
	struct engine **engine;
	struct chain *chain;
	struct recovery *recovery;
	struct chain_head seen; /* of the log, by somebody: it must have got this far */
	/* The same, by the server before; its `seq` is 0 if there was none. */
	struct chain_head known;
	int64_t wall_ms;           /* of the last line */
	char boot[DETAIL_MAX + 1]; /* of the last line that names one */
	bool rejected;      /* a line was rejected, perhaps after it had changed the engine */
	uint64_t at;        /* where the line that is replayed ends in its file */
	uint64_t server_at; /* the same of the last line that a server has begun with, or 0 */
};

static int part_replay(void *context, const struct record *part)
{
	return engine_replay(context, part);
}

static bool reports_log_damage(const struct record *record)
{
	return record->kind == RECORD_CORRUPT_BREAK &&
		strncmp(record->detail, DETAIL_CONTENTS, strlen(DETAIL_CONTENTS)) != 0;
}

/* What a line says of the daemon that wrote it. */
static void line_note(struct reading *reading, const struct record *record)
{
	struct recovery *recovery = reading->recovery;

	if (record->kind == RECORD_CHECKPOINT) {
		/* it alone has told what another boot makes of the state */
		strcpy(recovery->boot, record->boot);
		recovery->format = record->format;
	}
	if (record->kind == RECORD_CHECKPOINT || record_outlives_machine(record))
		recovery->lasting = reading->chain->head.seq;
	if (reports_log_damage(record)) /* and no checkpoint came after it */
		recovery->damaged = true;
	if (record->kind == RECORD_START || (record->kind == RECORD_RECOVER && !record->detail[0]))
		reading->server_at = reading->at;
	if (record->boot[0])
		strcpy(reading->boot, record->boot);
	if (record->kind == RECORD_CREATE)
		strcpy(recovery->files_boot, reading->boot);
	if (record->mount[0])
		strcpy(recovery->mount, record->mount);
	if (record->kind == RECORD_START || record->kind == RECORD_CHECKPOINT)
		recovery->running = true;
	else if (record->kind == RECORD_STOP)
		recovery->running = false;
	reading->wall_ms = record->wall_ms;
	recovery->lines++;
}

/* Does one line again. OK, or why not. */
static int line_replay(struct reading *reading, const char *line, size_t len)
{
	struct scan scan = {.at = line, .end = line + len};
	struct record record;
	int err;

	record_init(&record, RECORD_KINDS, 0);
	err = record_read(&scan, &record, part_replay, *reading->engine);
	/* To the engine, a timestamp of 0 means "never". So a log line without a timestamp is dated 1 ms after 1970 began. */
	if (record.wall_ms == 0)
		record.wall_ms = 1;
	if (err == OK && (record.kind == RECORD_KINDS || scan.at != scan.end))
		err = ERR_CORRUPT;
	if (err == OK && reading->recovery->lines == 0 && record.kind != RECORD_CHECKPOINT)
		err = ERR_CORRUPT; /* what came before it is missing */
	if (err == OK)
		err = engine_replay(*reading->engine, &record);
	if (err == OK)
		line_note(reading, &record);
	return err;
}

/* Whether a line is not the one that was seen in its place. */
static bool is_another(const struct chain_head *line, const struct chain_head *seen)
{
	return line->seq == seen->seq && strcmp(line->h, seen->h) != 0;
}

/* Replays the lines of `data`; the bytes up to the first that does not count. */
static size_t lines_replay(struct reading *reading, const char *data, size_t len)
{
	struct chain *chain = reading->chain;
	size_t at = 0;

	while (at < len) {
		const char *line = data + at, *end = memchr(line, '\n', len - at);
		size_t line_len = end ? (size_t)(end - line) : 0;

		if (!end || (at == 0 && chain_adopt(chain, line, line_len) != OK))
			break;
		struct chain_head before = chain->head;

		if (chain_check(chain, line, line_len) != OK)
			break;
		reading->at = at + line_len + 1;
		int err = line_replay(reading, line, line_len);

		if (err != OK) {
			chain->head = before;
			reading->rejected = true;
			reading->recovery->no_memory = err == ERR_NO_MEMORY;
			break;
		}
		if (is_another(&chain->head, &reading->seen) ||
			is_another(&chain->head, &reading->known))
			reading->recovery->another = reading->recovery->damaged = true;
		at += line_len + 1;
	}
	return at;
}

/* Begins the engine and the chain anew; that something was damaged stays so. */
static bool reading_begin(struct reading *reading)
{
	*reading->recovery = (struct recovery){.damaged = reading->recovery->damaged};
	engine_destroy(*reading->engine);
	*reading->engine = engine_create();
	reading->rejected = false;
	reading->server_at = 0;
	chain_init(reading->chain);
	if (*reading->engine)
		return true;
	message(LOG_ERR, "cannot read the log: not enough memory");
	return false;
}

/* Returns true if the rest of the file is what a server left when it crashed. It was writing a line, or padding over lines
 * that it took back. */
static bool torn(const struct reading *reading, const char *boot, const char *rest, size_t len)
{
	const bool unfinished = !memchr(rest, '\n', len) || *rest == SEGMENT_PADDING;

	return reading->recovery->lines > 0 && unfinished &&
		strcmp(reading->recovery->boot, boot) == 0 &&
		reading->seen.seq <= reading->chain->head.seq;
}

/* Returns true if the machine went down under a running daemon, and the rest of the file is what that leaves. That is at most
 * the start of one line, and then only zeros. */
static bool power_failed(
	const struct reading *reading, const char *boot, const char *rest, size_t len)
{
	const struct recovery *recovery = reading->recovery;

	while (len > 0 && rest[len - 1] == '\0')
		len--;
	return recovery->running && !recovery->damaged && reading->known.seq == 0 &&
		strcmp(reading->boot, boot) != 0 && (len == 0 || *rest == '{') &&
		!memchr(rest, '\n', len) && !memchr(rest, '\0', len);
}

/* Returns true if the `good` bytes of the last file have all that was synced. A note from before the last server's first
 * line, or from an earlier file, proves nothing: that server may be of a version that writes no note. */
static bool synced_is_intact(const struct reading *reading, const struct disk *disk, size_t good)
{
	const uint64_t synced = note_synced(disk->dir), start = disk_last(disk)->start;

	return synced > 0 && synced >= start + reading->server_at && synced <= start + good;
}

/* What does not count is about to be set aside: until the log says so, `end` does, or a daemon that came
 * after a death between the two would believe the rest. */
static void damage_remember(struct reading *reading, const struct disk *disk)
{
	const uint64_t seq = reading->chain->head.seq;

	reading->recovery->damaged = true;
	if (reading->seen.seq <= seq) {
		reading->seen.seq = seq + 1;
		memset(reading->seen.h, '0', CHAIN_HEX);
	}
	note_end_write(disk->dir, &reading->seen);
}

/* Returns true if the log lacks lines that were synced for a client. */
static bool falls_short(int dir)
{
	const uint64_t safe = note_safe(dir);
	struct valid_part valid;

	return safe > 0 && recovery_measure(dir, &valid) && valid.seq < safe;
}

/* Stops believing the last segment after its `good` bytes, and leaves it on the disk for the person who decides about it. */
static void damage_keep(struct disk *disk, size_t good)
{
	disk->err = EUCLEAN;
	if (good > 0) {
		damage_leave(disk, disk_last(disk)->start + good);
	} else {
		disk->count--;
		disk_last_open(disk);
	}
}

/* Replays the last segment and sets aside what does not count; `done` if that leaves anything of it. False
 * after a message. */
static bool last_replay(struct reading *reading, struct disk *disk, const char *boot, bool *done)
{
	const struct segment last = disk->segments[disk->count - 1];
	size_t len = 0, good = 0;
	char *data = last.odd ? NULL : segment_load(disk->dir, &last, &len);

	if (!data && !last.odd) {
		message(LOG_ERR,
			"cannot read the end of the log in %s: %s; nothing was changed, check the "
			"disk",
			disk->path, strerror(errno));
		return false;
	}
	if (data)
		good = lines_replay(reading, data, len);
	/* A line that was rejected halfway may have changed the engine already. So start a new engine, and replay only the
	 * lines before the rejected one. */
	if (reading->rejected && good > 0 && !reading->recovery->no_memory) {
		if (!reading_begin(reading)) {
			free(data);
			return false;
		}
		good = lines_replay(reading, data, good);
	}
	if (reading->recovery->no_memory) { /* the log is good: do not set it aside for that */
		message(LOG_ERR, "cannot read the log: not enough memory");
		free(data);
		return false;
	}
	*done = good > 0;
	reading->recovery->unsynced = good > 0 &&
		power_failed(reading, boot, data + good, len - good) &&
		synced_is_intact(reading, disk, good);
	if (data && good == len && good == last.size && len > 0) {
		free(data);
		return true;
	}
	if (data && torn(reading, boot, data + good, len - good)) {
		reading->recovery->torn = true;                    /* nobody has seen it */
	} else if (reading->known.seq && falls_short(disk->dir)) { /* see shortfall.h */
		free(data);
		damage_keep(disk, good);
		return true;
	} else {
		damage_remember(reading, disk);
		if (segment_end(&last) > disk->reached)
			disk->reached = segment_end(&last);
	}
	free(data);
	if (damage_end(disk, last.start + good, reading->recovery->unsynced))
		return true;
	if (good > 0)
		damage_leave(disk, last.start + good);
	return good > 0;
}

/* What the lines that were read do not say. */
static void recovery_finish(const struct reading *reading, uint64_t begun_ns)
{
	struct recovery *recovery = reading->recovery;
	const struct chain_head *head = &reading->chain->head;
	const struct totals totals = engine_totals(*reading->engine);
	const int64_t ahead_ms = reading->wall_ms - clock_now().wall_ms;

	recovery->events = head->seq;
	recovery->leases = totals.leases;
	recovery->holds = totals.holders - totals.leases;
	recovery->freezes = totals.freezes;
	if (reading->seen.seq > head->seq)
		recovery->missing = reading->seen.seq - head->seq;
	if (recovery->missing > 0)
		recovery->damaged = true;
	recovery->ahead_ms = ahead_ms > 0 ? (uint64_t)ahead_ms : 0;
	recovery->last_ms = reading->wall_ms;
	recovery->took_ms = (clock_mono() - begun_ns) / 1000000;
}

bool recover(struct disk *disk, const struct known *known, struct engine **engine,
	struct chain *chain, struct recovery *recovery)
{
	struct reading reading = {
		.engine = engine, .chain = chain, .recovery = recovery, .known = known->head};
	const uint64_t begun_ns = clock_mono();

	if (!note_end_read(disk->dir, &reading.seen)) {
		message(LOG_WARNING, "cannot read %s/" NOTE_END ": %s; check the disk", disk->path,
			strerror(errno));
		disk->damage.blind = true;
	}
	*recovery = (struct recovery){.damaged = disk->damage.blind && known->head.seq == 0};
	if (known->head.seq > reading.seen.seq)
		reading.seen = known->head;
	/* A rejected checkpoint leaves parts of itself in the engine, so each attempt starts with a new one. */
	for (bool done = false; !done;) {
		if (!reading_begin(&reading))
			return false;
		if (disk->count == 0)
			break;
		if (!last_replay(&reading, disk, known->boot, &done))
			return false;
	}
	damage_history(disk, strcmp(recovery->boot, known->boot) != 0);
	recovery_finish(&reading, begun_ns);
	return true;
}

/* The clock in microseconds is above every token, unless an import has put them ahead of it. They then keep their lead. */
uint64_t recovery_token_restored(const struct recovery *recovery, uint64_t next, int64_t wall_ms)
{
	const uint64_t by_clock = wall_ms > 0 ? (uint64_t)wall_ms * TOKENS_PER_MS : 0;

	if (wall_ms < recovery->last_ms)
		next += TOKENS_BLIND;
	else if (recovery->last_ms)
		next += (uint64_t)(wall_ms - recovery->last_ms) * TOKENS_PER_MS;
	return next > by_clock ? next : by_clock;
}

void recovery_text(const struct recovery *recovery, char text[DETAIL_MAX + 1])
{
	int len = snprintf(text, DETAIL_MAX + 1,
		"events=%" PRIu64 ",holds=%" PRIu64 ",leases=%" PRIu64 ",freezes=%" PRIu64
		",read=%" PRIu64 ",ms=%" PRIu64,
		recovery->events, recovery->holds, recovery->leases, recovery->freezes,
		recovery->lines, recovery->took_ms);

	if (recovery->ahead_ms >= AHEAD_MS)
		snprintf(text + len, DETAIL_MAX + 1 - (size_t)len, ",ahead_s=%" PRIu64,
			recovery->ahead_ms / 1000);
}

/* Reads the last segment of a directory. NULL with errno set, 0 if there is none. */
static char *newest_load(int dir, size_t *len)
{
	struct segment *segments = NULL;
	size_t count = 0;
	char *data = NULL;

	if (segments_find(dir, &segments, &count)) {
		errno = 0;
		data = count ? segment_load(dir, &segments[count - 1], len) : NULL;
	}
	free(segments); /* leaves errno as it is, by POSIX of 2024 and glibc */
	return data;
}

/* See recovery_try(); for a log whose format this program reads. */
static bool directory_try(int dir, const char *state, const char *mountpoint, uint64_t written)
{
	struct engine *engine = NULL;
	struct recovery recovery = {0};
	struct chain chain = {0};
	struct reading reading = {.engine = &engine, .chain = &chain, .recovery = &recovery};
	size_t len = 0, good = 0;
	char *data = newest_load(dir, &len);
	bool ok = false;

	if (!data) {
		message(LOG_ERR, "cannot read the log in %s: %s", state,
			errno ? strerror(errno) : "there is none");
	} else if (reading_begin(&reading)) {
		good = lines_replay(&reading, data, len);
		ok = good > 0 && !memchr(data + good, '\n', len - good) &&
			chain.head.seq >= written;
		if (!ok &&
			reading.rejected) /* that line has the right hash, so it is not damaged */
			message(LOG_ERR, "cannot continue the log in %s at seq %" PRIu64 ": %s",
				state, chain.head.seq + 1,
				recovery.no_memory ? "not enough memory"
						   : "this version cannot read that line; use the "
						     "one that wrote it, or a later one");
		else if (!ok)
			message(LOG_ERR,
				"the log in %s is damaged or cut off, so a new server would lose locks, leases or freezes; "
				"check the disk; the running server still has them, unless it has crashed since, "
				"so save them first, and then follow \"A damaged log\" in loktfs(8): lokt export --mount %s >locks.json",
				state, word_quote((char[WORD_QUOTED]){}, mountpoint));
	}
	engine_destroy(engine);
	free(data);
	return ok;
}

/* Returns false after a message if the log has an older format, and the disk is too full for the new file that this takes.
 * The daemon that runs can still grant locks from its last file, but this program could not. */
static bool format_has_room(int dir, const char *state)
{
	uint64_t format = 0;

	if (!format_find(dir, &format) || format >= RECORD_FORMAT || !reserve_needs_last_file(dir))
		return true;
	message(LOG_ERR,
		"this version needs a new log file, but the disk of %s is full or nearly full; "
		"free at least %dM, and upgrade again",
		state, RUNWAY_FREE >> 20);
	return false;
}

bool recovery_try(const char *state, const char *mountpoint, uint64_t written)
{
	int dir = directory_open(state, false);
	const bool ok = dir >= 0 && format_check(dir, state) &&
		directory_try(dir, state, mountpoint, written) && format_has_room(dir, state);

	file_close(&dir);
	return ok;
}

/* Returns true if a process may still have a descriptor of one of these mounts: see mount_id.h. */
static bool mounts_remain(const char *words)
{
	unsigned long long number;
	char device[32];
	int used;

	if (!*words || access("/sys/class/bdi", F_OK) != 0)
		return true;
	while (sscanf(words, " %31[0-9:]/%llu%n", device, &number, &used) == 2) {
		if (number == 0 || mountpoint_number(device) == number)
			return true;
		words += used;
		words += strcspn(words, " ");
	}
	return *words;
}

/* Ends in a replayed engine what a start would end at once. Returns 0 or an errno. */
static int engine_age(struct engine *engine, const struct recovery *recovery)
{
	struct event event = {.kind = EVENT_RECOVER, .now = clock_now()};
	char boot[DETAIL_MAX + 1];
	struct effects *fx;

	if (!clock_boot_id(boot) || !(fx = malloc(sizeof(*fx))))
		return errno;
	event.same_boot = strcmp(recovery->boot, boot) == 0;
	event.keep = event.same_boot && mounts_remain(recovery->mount);
	do {
		fx->n_records = fx->n_answers = fx->n_paths = 0;
		engine_step(engine, &event, fx);
		if (event.keep || !engine_recovering(engine))
			event.kind = EVENT_TICK;
	} while (event.kind == EVENT_RECOVER || engine_deadline(engine) <= event.now.mono_ns);
	free(fx);
	return 0;
}

/* The end of the log may be lost in a power failure, but not the note of the tokens. */
static uint64_t token_bound(int dir, const struct engine *engine)
{
	const uint64_t noted = note_tokens(dir);
	struct record record;

	engine_checkpoint(engine, &record);
	return noted > record.next_token ? noted : record.next_token;
}

int recovery_peek(int dir, struct totals *live, uint64_t *token)
{
	struct engine *engine = NULL;
	struct recovery recovery = {0};
	struct chain chain = {0};
	struct reading reading = {.engine = &engine, .chain = &chain, .recovery = &recovery};
	size_t len = 0, good;
	char *data = newest_load(dir, &len);
	int err = data ? ENOMEM : errno;

	*live = (struct totals){0};
	if (data && reading_begin(&reading)) {
		good = lines_replay(&reading, data, len);
		if (good > 0 && !memchr(data + good, '\n', len - good) &&
			recovery.format <= RECORD_FORMAT && chain.head.seq >= note_safe(dir))
			err = engine_age(engine, &recovery);
		else if (!recovery.no_memory)
			err = EBADMSG;
		*live = engine_totals(engine);
		*token = token_bound(dir, engine);
	}
	engine_destroy(engine);
	free(data);
	return err;
}

/* Returns true if `rest` is at most the start of the line that follows `chain`. */
static bool is_cut_short(struct chain chain, const char *rest, size_t len)
{
	if (len == 0)
		return true;
	if (chain.head.seq == 0)
		chain_adopt(&chain, rest, len - 1);
	const bool newline_is_damaged = chain_check(&chain, rest, len - 1) == OK;

	return *rest == '{' && !memchr(rest, '\n', len) && !memchr(rest, '\0', len) &&
		!newline_is_damaged;
}

/* Replays one segment, and updates `valid` from it. Returns 0 or an errno. */
static int segment_survey(
	struct reading *reading, int dir, const struct segment *segment, struct valid_part *valid)
{
	size_t len = 0;
	char *data = segment_load(dir, segment, &len);

	if (!data)
		return errno;
	const size_t good = lines_replay(reading, data, len);

	valid->seq = good > 0 ? reading->chain->head.seq : 0;
	valid->damage_follows |= !is_cut_short(*reading->chain, data + good, len - good);
	free(data);
	return reading->recovery->no_memory ? ENOMEM : 0;
}

/* Goes back to the newest segment that begins with a line that counts, as recover() does. Returns 0 or an errno. */
static int segments_survey(struct reading *reading, int dir, struct valid_part *valid)
{
	struct segment *segments = NULL;
	size_t count = 0;
	int err = segments_find(dir, &segments, &count) ? 0 : errno;

	while (err == 0 && valid->seq == 0 && count-- > 0) {
		if (segments[count].odd)
			valid->damage_follows = true;
		else if (reading_begin(reading))
			err = segment_survey(reading, dir, &segments[count], valid);
		else
			err = ENOMEM;
	}
	free(segments);
	return err;
}

bool recovery_measure(int dir, struct valid_part *valid)
{
	struct engine *engine = NULL;
	struct recovery recovery = {0};
	struct chain chain = {0};
	struct reading reading = {.engine = &engine, .chain = &chain, .recovery = &recovery};

	*valid = (struct valid_part){0};
	const int err = segments_survey(&reading, dir, valid);
	const uint64_t next = valid->seq > 0 ? token_bound(dir, engine) : note_tokens(dir);

	recovery.last_ms = reading.wall_ms;
	valid->token = recovery_token_restored(&recovery, next, clock_now().wall_ms);
	engine_destroy(engine);
	errno = err;
	return err == 0;
}
