/* See recall.h. */
#include "recall.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "comeback_facts.h"
#include "core/base/linux.h"
#include "core/base/text.h"
#include "core/base/word.h"
#include "fs/store/directory.h"
#include "fs/store/state_file.h"
#include "fs/system/message.h"
#include "fs/options/option_def.h"
#include "predecessor.h"
#include "served.h"

#define NOTE_MAX (8 * PATH_MAX)

/* Writes the given options as the note has them, each behind a comma. */
static void given_write(const struct options *options, struct text *text)
{
	for (const char *word = options->given; word && *word; word += strspn(word, ",")) {
		const size_t len = strcspn(word, ","), name = strcspn(word, "=,");
		const struct option_def *def = option_def_find(word, name);
		size_t done = 0;

		text_put(text, ",");
		if (options->uplink.base && def && def->path && word[name + 1] != '/') {
			text_add(text, word, done = name + 1);
			text_put(text, options->uplink.base);
			text_put(text, "/");
		}
		text_add(text, word + done, len - done);
		word += len;
	}
}

/* Appends the noted options behind a comma. Returns false if there is no whole note. */
static bool noted_write(const char *state, struct text *text)
{
	int dir = open(state, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	char note[NOTE_MAX + 1];
	const ssize_t len = file_load(dir, DIRECTORY_OPTIONS, note, sizeof(note));
	const bool whole = len > 0 && note[len - 1] == '\n';

	if (whole && len > 1) {
		text_put(text, ",");
		text_add(text, note, (size_t)len - 1);
	}
	file_close(&dir);
	return whole;
}

/* The note is written over itself, and only if it differs, so a full disk does not cost it. */
void recall_note(const struct options *options)
{
	struct text text = {0}, old = {0};
	const bool noted = noted_write(options->state, &old);

	given_write(options, &text);
	const bool same = noted && old.len == text.len &&
		(!text.len || memcmp(old.data, text.data, text.len) == 0);
	int dir = same ? -1 : open(options->state, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	int fd = dir < 0 ? -1 : file_open(dir, DIRECTORY_OPTIONS, O_WRONLY | O_CREAT);
	const size_t comma = text.len > 0;

	text_put(&text, "\n");
	if (fd >= 0 &&
		(text.failed || file_write(fd, text.data + comma, text.len - comma) != 0 ||
			ftruncate(fd, (off_t)(text.len - comma)) != 0 || fsync(fd) != 0))
		unlinkat(dir, DIRECTORY_OPTIONS, 0);
	text_finish(&text);
	text_finish(&old);
	file_close(&fd);
	file_close(&dir);
}

/* A new state directory lies in the default one, and is named as that of the unit. If another machine has served the mount
 * point, the name also depends on this machine. */
static void state_name(const struct options *options, bool second, char state[PATH_MAX])
{
	const struct machine_mark own = mark_own(options->state);
	char name[INSTANCE_MAX + 1], point[PATH_MAX], both[PATH_MAX + 2 * MARK_WORD];

	served_path(options->mountpoint, point);
	snprintf(both, sizeof(both), "%s%s%s", own.key, own.host, point);
	if (second)
		served_name(name, MARK_SECOND, both);
	else if (!instance_escape(name, point))
		served_name(name, "mount.", point);
	snprintf(state, PATH_MAX, "%s/%s", options->state, name);
}

/* Writes the directory to use if a search ends at `latest`. That may be a copy, or a stand-in for a missing directory. */
static void state_confirm(
	const struct options *options, const struct served *latest, char state[PATH_MAX])
{
	const struct comeback_verdict verdict =
		comeback_judge(comeback_facts(options, STATE_BY_SEARCH, latest));

	predecessor_left_warn(options, verdict);
	snprintf(state, PATH_MAX, "%s", verdict.state);
}

/* Returns false, after a message, if the user has to choose. */
static bool state_find(const struct options *options, char state[PATH_MAX])
{
	const struct served *last = options->state_given ? NULL : served_last(options);
	struct served fresh = {.match = MARK_NONE};
	char words[3][WORD_QUOTED];

	if (options->state_given) {
		snprintf(state, PATH_MAX, "%s", options->state);
		return true;
	}
	state_name(options, last != NULL, fresh.state);
	if (!last || last->match > MARK_UNCERTAIN) {
		state_confirm(options, last ? last : &fresh, state);
		return true;
	}
	strcpy(state, fresh.state);
	if (last->match == MARK_OTHER)
		return true;
	word_quote(words[0], options->mountpoint);
	message(LOG_ERR,
		"cannot tell whether the locks of %s are this machine's: they are from %s, in a shared folder; "
		"to claim them: lokt mount %s -o state=%s; for separate locks: lokt mount %s -o state=%s",
		words[0], last->mark.host, words[0], word_quote(words[1], last->state), words[0],
		word_quote(words[2], state));
	return false;
}

int recall_print(const struct options *options)
{
	struct text text = {0};
	char state[PATH_MAX];

	if (!state_find(options, state))
		return EXIT_FAILURE;
	text_put(&text, "state=");
	text_put(&text, state);
	given_write(options, &text);
	const bool noted = !options->given && noted_write(state, &text);

	text_put(&text, options->restored ? ",restored\n" : "\n");
	const bool printed = !strchr(state, ',') && !text.failed &&
		file_write(STDOUT_FILENO, text.data, text.len) == 0;

	if (!printed)
		message(LOG_ERR, "cannot print the options of %s%s", options->mountpoint,
			strchr(state, ',') ? ": its state directory has a comma; give -o state=DIR"
					   : "");
	text_finish(&text);
	return !printed ? EXIT_FAILURE : noted ? EXIT_SUCCESS : RECALL_NONE;
}
