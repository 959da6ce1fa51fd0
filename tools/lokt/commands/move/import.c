/* lokt import: adds what `lokt export` has saved to a mount. It checks everything before it changes anything, and an
 * interrupted import can be run again. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/args.h"
#include "base/commands.h"
#include "base/output.h"
#include "base/user.h"
#include "base/str.h"
#include "client/mount/caller.h"
#include "client/records.h"
#include "client/view/view.h"
#include "explain/frozen.h"
#include "transfer_mount.h"
#include "tree.h"

/* How far an import raises the next token beyond the export's. The exported mount may grant more tokens after the
 * export, and a restore of its etcd skips up to two thirds of this margin. */
#define TOKEN_MARGIN 3000000000000
#define TOKENS_PER_MS 1000 /* more than a mount can grant */

/* Returns the next token that the mount should grant after the import. It grows with the export's age, so that a later
 * import of the same file jumps further than an earlier one. */
static int64_t token_after(const struct transfer_mount *transfer, const struct archive *archive)
{
	const int64_t age_ms = transfer->status->now_ms - archive->exported_ms;

	return archive->next_token + TOKEN_MARGIN + (age_ms > 0 ? age_ms * TOKENS_PER_MS : 0);
}

/* Closes the JSON object in `line`, writes it to the mount's file "renew", and frees it. Returns false after a message,
 * in which `what` names the item. */
static bool line_send(const struct transfer_mount *transfer, struct text *line, const char *what)
{
	char *why;
	int err;

	text_put(line, "}");
	text_end(line);
	err = write(transfer->renew, line->data, line->len) < 0 ? errno : 0;
	text_finish(line);
	if (!err)
		return true;
	why = mount_why(&transfer->mount);
	say("cannot import %s: %s", what,
		why && strncmp(why, "renew: ", 7) == 0 ? why + 7 : strerror(err));
	free(why);
	return false;
}

static bool tokens_send(const struct transfer_mount *transfer, int64_t token)
{
	struct text line = {0};

	if (token > ARCHIVE_NUMBER_MAX) {
		say("nothing was imported: tokens would exceed 2^53; "
		    "check next_token and exported_ts in the export, and this machine's clock");
		return false;
	}
	text_printf(&line, "{\"event\":\"token-jump\",\"next_token\":%" PRId64, token);
	return line_send(transfer, &line, "anything");
}

static bool term_send(const struct transfer_mount *transfer, const struct term *term)
{
	static const char *const events[] = {"freeze", "import", "cooldown-import"};
	char what[SPEC_MAX + 32];
	struct text line = {0};

	text_printf(&line, "{\"event\":\"%s\"", events[term->kind]);
	if (term->kind == TERM_FREEZE)
		text_key_string(&line, "name", term->names);
	else
		term_write_grant(term, &line);
	if (*term->label)
		text_key_string(&line, "label", term->label);
	if (term->spares)
		text_key_u64(&line, "spares", 1);
	text_key_string(&line, "owner", term->owner);
	text_key_u64(&line, "uid", term->uid);
	text_key_u64(
		&line, term->kind == TERM_COOLDOWN ? "every_ms" : "ttl_ms", (uint64_t)term->ttl_ms);
	text_key_time(
		&line, "since", term->since_ms ? term->since_ms : term->until_ms - term->ttl_ms);
	text_key_time(&line, "expires_at", term->until_ms);
	text_key_string(&line, "detail", term->reason);
	snprintf(what, sizeof(what), "the %s %s", term_words[term->kind], term->names);
	return line_send(transfer, &line, what);
}

/* Warns if the mount has given an imported lease a different token from the one in the export. */
static void token_check(const struct transfer_mount *transfer, const struct term *term)
{
	const char *names = term->names;
	char name[NAME_MAX_LEN + 1];
	struct lock_view *status =
		names_next(&names, name) ? lock_status(&transfer->mount, name) : NULL;

	view_each(holder, status, holders)
		if (party_has_lease(holder) && strcmp(holder->by.owner, term->owner) == 0 &&
			holder->by.uid == term->uid && holder->token != term->token)
			say("the lease %s of %s now has the token %" PRId64
			    ", since another hold here has the token %" PRId64,
				term->names, term->owner, holder->token, term->token);
	view_free(status);
}

static bool terms_send(const struct transfer_mount *transfer, const struct archive *archive)
{
	const int64_t used = transfer->status->log.next_token;

	array_each(term, &archive->terms) {
		if (term->skipped || (term->present && term->kind == TERM_COOLDOWN))
			continue;
		if (!term_send(transfer, term))
			return false;
		if (term->kind == TERM_LEASE && !term->present && term->token < used)
			token_check(transfer, term);
	}
	return true;
}

/* Sends watches to the mount. Returns false after a message. A watch that the mount has already is sent only if it
 * carries a failed or overdue state: the mount takes that state, and keeps its own --overdue-after. */
static bool watches_send(
	const struct transfer_mount *transfer, const struct watch *watches, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		const struct watch *watch = &watches[i];
		char what[NAME_MAX_LEN + 32];
		struct text line = {0};

		if (watch->present_ms && !watch_trouble_is_set(&watch->trouble))
			continue;
		text_put(&line, "{\"event\":\"watch\"");
		watch_write(watch, &line);
		snprintf(what, sizeof(what), "the watch %s", watch->name);
		if (!line_send(transfer, &line, what))
			return false;
	}
	return true;
}

static void watch_report(const struct watch *watch)
{
	char user[USER_TEXT];

	if (!watch_is_skipped(watch))
		return;
	user_spell(user, watch->uid);
	say("the watch %s of %s is left out: the mount has one of its own", watch->name, user);
}

static void all_frozen_say(const struct term *term, const struct mount *mount)
{
	const struct freeze_view freeze = {
		.name = term->names, .label = term->label, .by.uid = term->uid};
	struct caller caller;

	caller_find(&caller, mount, NULL);
	say("the whole mount is frozen; lift that with:\t%s unfreeze %s%s", advice_lokt(),
		freeze_operands(&freeze), freeze_force(&freeze, &caller));
}

static void import_report(const struct archive *archive, const struct mount *mount)
{
	char counts[128];

	array_each(term, &archive->terms) {
		if (term->skipped)
			say("the %s %s of %s is left out: %s", term_words[term->kind], term->names,
				term->owner,
				term->present ? "the mount has one of its own"
					      : "it has run out since the export");
		else if (strcmp(term->names, "@all") == 0)
			all_frozen_say(term, mount);
	}
	for (size_t i = 0; i < archive->watches.count; i++)
		watch_report(&archive->watches.at[i]);
	counts_spell(counts, archive);
	printf("imported %s\n", counts);
}

static int import_run(const struct transfer_mount *transfer, struct archive *archive)
{
	const int code = conflicts_find(transfer, archive);

	if (code != CODE_OK)
		return code;
	if (!tokens_send(transfer, token_after(transfer, archive)))
		return CODE_ERROR;
	/* A lease needs its pool. The slots come last, so that no job gets one before its freeze or lease has arrived. */
	if (!declarations_put(transfer, archive, true) || !terms_send(transfer, archive) ||
		!watches_send(transfer, archive->watches.at, archive->watches.count) ||
		!tree_put(transfer->files, archive) ||
		!declarations_put(transfer, archive, false) ||
		!watches_send(
			transfer, archive->declared_watches.at, archive->declared_watches.count)) {
		say("the import is incomplete; remove the cause, and run it again");
		return CODE_ERROR;
	}
	import_report(archive, &transfer->mount);
	return output_end(CODE_OK);
}

static bool path_read(struct archive *archive, const char *path)
{
	const bool input = strcmp(path, "-") == 0;
	const int fd = input ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC);
	bool ok;

	if (fd < 0) {
		say("cannot read %s: %s", path, strerror(errno));
		return false;
	}
	ok = archive_read(archive, fd, input ? "standard input" : path);
	if (!input)
		close(fd);
	return ok;
}

int import_main(int argc, char **argv)
{
	const char *where = NULL;
	const struct flag flags[] = {FLAG_MOUNT(&where)};
	struct args args = {.command = "import",
		.synopsis = "FILE|-",
		EXAMPLE("load what lokt export has saved.", "lokt import locks.json"),
		.about =
			"Adds what lokt export has saved to this mount: leases, freezes, declarations,\n"
			"watches, cooldowns and files (see lokt export --help). The mount's fencing\n"
			"tokens jump ahead, so that none is issued twice. You must be an admin.\n\n"
			"If FILE is damaged, or conflicts with the mount's state, nothing is changed.\n"
			"If an import is interrupted, you can repeat it.\n",
		FLAGS(flags)};
	struct archive archive = {0};
	struct transfer_mount transfer;
	int code;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	if (args.noperands != 1)
		return args_refuse(&args, "give one FILE, or - for standard input");
	if (strcmp(args.operands[0], "-") == 0 && isatty(STDIN_FILENO))
		return args_refuse(&args, "%s",
			offer("standard input is a terminal; give it a file:\t%s import FILE",
				advice_lokt()));
	if ((code = transfer_mount_open(&transfer, "import", where)) == CODE_OK)
		code = path_read(&archive, args.operands[0]) && transfer_mount_read(&transfer)
			? import_run(&transfer, &archive)
			: CODE_ERROR;
	archive_finish(&archive);
	transfer_mount_close(&transfer);
	return code;
}
