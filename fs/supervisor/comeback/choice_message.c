/* See choice_message.h. */
#include "choice_message.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "core/base/mount_advice.h"
#include "core/base/word.h"
#include "fs/log/shortfall.h"
#include "fs/store/state_file.h"
#include "fs/system/message.h"
#include "note_places.h"
#include "notes_write.h"

#define WHY 256

bool choice_message_options(
	const struct options *options, const char *state, const struct text *saved)
{
	struct text text = {.failed = saved->failed};

	text_put(&text, "state=");
	text_put(&text, state);
	notes_spell_options(options, &text);
	if (saved->len)
		text_add(&text, saved->data, saved->len);
	text_put(&text, options->restored ? ",restored\n" : "\n");
	const bool printed = !strchr(state, ',') && !text.failed &&
		file_write(STDOUT_FILENO, text.data, text.len) == 0;

	if (!printed)
		message(LOG_ERR, "cannot print the options of %s%s", options->mountpoint,
			strchr(state, ',') ? ": its state directory has a comma; give -o state=DIR"
					   : "");
	text_finish(&text);
	return printed;
}

/* Writes into `why` the part of a message that follows the directory's path, such as "which has no locks". */
static void finding_write(const struct candidate_dir *found, char why[WHY])
{
	const struct remaining_locks *remaining = &found->remaining;
	const struct totals *live = &remaining->live;

	if (*found->state.cluster)
		strcpy(why, "as a host of a cluster");
	else if (remaining->kind == REMAINING_SHUT)
		snprintf(why, WHY, "which cannot be read (%s)", strerror(remaining->err));
	else if (remaining->kind == REMAINING_IN_USE)
		strcpy(why, "which a daemon still uses");
	else if (remaining->err != 0)
		snprintf(why, WHY, "whose log may have locks and cannot be read (%s)",
			remaining->err == EBADMSG ? "damaged, or of a newer format"
						  : strerror(remaining->err));
	else if (live->holders + live->freezes == 0)
		strcpy(why, "which has no locks");
	else
		snprintf(why, WHY,
			"which still has locks (holds %" PRIu64 ", leases %" PRIu64
			", freezes %" PRIu64 ")",
			live->holders - live->leases, live->leases, live->freezes);
}

void choice_message_abandoned(
	const struct options *options, const struct candidate_dir *found, bool refused)
{
	static char words[5][WORD_QUOTED], command[3 * WORD_QUOTED + 64];
	const char *state = word_quote(words[0], found->state.path);
	const char *mountpoint = word_quote(words[1], options->mountpoint);
	const char *ours = strcmp(found->state.path, options->state) == 0
		? "DIR"
		: word_quote(words[2], options->state);
	const char *unit = place_of_unit(found->state.path, options->mountpoint);
	char finding[WHY];

	finding_write(found, finding);
	if (unit)
		snprintf(command, sizeof(command),
			"lokt mount %s as root, or systemctl restart loktfs@%s", mountpoint,
			word_quote(words[3], unit));
	else if (*found->state.cluster)
		snprintf(command, sizeof(command),
			"that cluster's options, as in loktfs -o cluster=%s,etcd=URL,state=%s %s",
			word_quote(words[4], found->state.cluster), state, mountpoint);
	else
		snprintf(command, sizeof(command), "loktfs -o state=%s %s", state, mountpoint);
	if (refused)
		message(LOG_ERR,
			CANNOT_MOUNT
			"at %s without state=: it was served from %s, %s; "
			"mount it with %s, or give -o state=%s to start without those locks",
			mountpoint, state, finding, command, ours);
	else
		message(LOG_WARNING,
			"%s" WAS_SERVED
			"from %s, %s; now using %s%s; to go back, unmount and mount it with %s",
			mountpoint, state, finding, ours,
			*found->state.cluster ? "" : ", with other tokens and files", command);
}

#define SERVICE_LEFT                                                                               \
	"%s" WAS_SERVED "from %s%s, %s" NOW_USES "%s, and may lack the earlier locks and tokens; " \
	"to go back, run %s%s,%s and run as that directory's owner:\tlokt mount %s -o state=%s"

void choice_message_service_left(const struct options *options, struct choice_verdict verdict,
	const struct candidate_dir *found)
{
	static char words[4][WORD_QUOTED];
	const char *unit = place_own_unit(options->mountpoint);
	const struct former_state *left = verdict.left;
	char why[WHY] = "but that directory is missing or empty";

	if (!left->empty && left->cluster)
		strcpy(why, "which this mount does not join");
	else if (!left->empty)
		finding_write(found, why);
	word_quote(words[0], options->mountpoint);
	word_quote(words[1], left->path);
	word_quote(words[2], verdict.state);
	const char *role = left->cluster ? " as a host of a cluster" : "";
	const char *disk = left->empty ? " mount the missing disk," : "";

	if (unit)
		message(LOG_WARNING,
			SERVICE_LEFT
			";\vif you have edited the unit, add that state= and any cluster's options to its OPTIONS instead",
			words[0], words[1], role, why, words[2], "systemctl stop loktfs@",
			word_quote(words[3], unit), disk, words[0], words[1]);
	else
		message(LOG_WARNING, SERVICE_LEFT, words[0], words[1], role, why, words[2],
			"lokt unmount ", words[0], disk, words[0], words[1]);
}

void choice_message_unit_lacks_state(
	const struct options *options, const struct candidate_dir *found)
{
	static char words[3][WORD_QUOTED];
	char why[WHY];

	finding_write(found, why);
	word_quote(words[0], options->mountpoint);
	word_quote(words[1], found->state.path);
	message(LOG_ERR,
		CANNOT_MOUNT
		"at %s: its systemd unit has no state= of its own, but it was served from %s, %s; "
		"to start without those locks, give it state=%s; "
		"to keep them, put the earlier state= into the unit's OPTIONS if you have edited it, "
		"and otherwise run:\tlokt mount %s -o state=%s",
		words[0], words[1], why, word_quote(words[2], options->state), words[0], words[1]);
}

#define CONSENT_COMMAND (2 * WORD_QUOTED + 64)

/* Writes and returns the shell command that lets a mount with the directory `state` start without its disk. */
static const char *consent_command(char out[CONSENT_COMMAND], const char *state)
{
	char word[WORD_QUOTED];

	word_quote(word, state);
	snprintf(out, CONSENT_COMMAND, "mkdir -p -m 700 %s && touch %s/" SHORTFALL_CONSENT, word,
		word);
	return out;
}

void choice_message_disk_absent(const struct options *options, const struct progress *last)
{
	static char consent[CONSENT_COMMAND];

	message(LOG_ERR,
		"cannot mount at %s: its state is in %s, but nothing is mounted at %.*s, "
		"so locks that are still leased could be granted again; mount that disk first; "
		"to start without the earlier locks, run this%s and mount again:\t%s",
		options->mountpoint, last->state.path, (int)last->disk, last->state.path,
		geteuid() == 0 ? " as root" : "", consent_command(consent, options->state));
}

static void alone_refuse(const struct options *options, const struct former_state *left)
{
	static char words[2][WORD_QUOTED];

	message(LOG_ERR,
		"cannot mount at %s: it was a host of the cluster %s, and alone it would grant locks that other hosts hold. "
		"Its state directory was %s%s. Give cluster= and etcd= to join again, "
		"or a new directory as state= to leave the cluster",
		word_quote(words[0], options->mountpoint), left->cluster,
		word_quote(words[1], left->path),
		left->host ? ""
			   : ", but the state is gone; if it is on a disk, mount that disk first");
}

void choice_message_absent(
	const struct options *options, const struct former_state *left, bool diskless)
{
	static char words[3][WORD_QUOTED], consent[CONSENT_COMMAND];
	const char *point = word_quote(words[0], options->mountpoint);
	struct text again = {0};

	if (left->cluster) {
		alone_refuse(options, left);
		return;
	}
	text_put(&again, "state=");
	text_put(&again, left->path);
	notes_spell_options(options, &again);
	text_add(&again, "", 1);
	message(LOG_ERR,
		"cannot mount at %s: its state directory %s %s, so locks that are still leased could be granted again; "
		"if it is on a disk, mount that disk first, and if you have moved it, give its new place as state=. "
		"To %s, add the other options and flags that you use%s to this:\t%s%slokt mount %s -o %s",
		point, word_quote(words[1], left->path),
		left->empty ? "is missing or empty"
			    : "has another log than the last mount left there",
		left->empty ? "start without the earlier locks" : "use the log that is there now",
		diskless && geteuid() == 0 ? ", in a shell of root," : "",
		diskless ? consent_command(consent, left->path) : "", diskless ? " && " : "", point,
		word_quote(words[2], again.failed ? "state=DIR" : again.data));
	text_finish(&again);
}

void choice_message_machine_unsure(
	const struct options *options, const struct candidate_dir *found, const char *fresh)
{
	char words[3][WORD_QUOTED];

	word_quote(words[0], options->mountpoint);
	message(LOG_ERR,
		"cannot tell whether the locks of %s are this machine's: they are from %s, in a shared folder; "
		"to claim them:\tlokt mount %s -o state=%s;\vfor separate locks:\tlokt mount %s -o state=%s",
		words[0], found->mark.host, words[0], word_quote(words[1], found->state.path),
		words[0], word_quote(words[2], fresh));
}

void choice_message_taken_over(const struct options *options, const struct machine_mark *mark)
{
	message(LOG_WARNING,
		"the state directory %s was last used on %s, and is now this machine's",
		options->state, mark->host);
}

void choice_message_neighbour(const struct options *options, const struct candidate_dir *found)
{
	char words[2][WORD_QUOTED];

	word_quote(words[0], options->mountpoint);
	message(LOG_WARNING,
		"%s has its own locks at %s; "
		"those of this machine are separate, unless both join a cluster (see lokt-cluster(7)); "
		"if that was this machine, unmount and claim its locks:\tlokt mount %s -o state=%s",
		found->mark.host, words[0], words[0], word_quote(words[1], found->state.path));
}

void choice_message_loss(const struct options *options, enum loss loss, uint64_t token, int err)
{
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
}

void choice_message_unnoted(const struct options *options)
{
	message(LOG_WARNING,
		"cannot note the state directory of %s: %s; always mount it with state=%s",
		options->mountpoint, strerror(errno), options->state);
}
