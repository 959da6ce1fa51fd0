/* lokt export: prints a mount's lasting state as JSON. That is its leases, cooldowns, freezes, watches, declarations and
 * files, and the next token that it would grant. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/args.h"
#include "base/commands.h"
#include "base/output.h"
#include "base/str.h"
#include "client/view/view.h"
#include "transfer_mount.h"
#include "tree.h"

#define SUM_ROOM 80 /* the bytes reserved for the last member, "sha256" */

static int inode_compare(const void *x, const void *y)
{
	const struct file *a = x, *b = y;

	if (a->stat.st_ino != b->stat.st_ino)
		return a->stat.st_ino < b->stat.st_ino ? -1 : 1;
	return strcmp(a->path, b->path);
}

/* Finds the files that share an inode, and turns all but the first into hard links to that first file. Then sorts the
 * archive. */
static void links_find(struct archive *archive)
{
	const struct file *first = archive->files.at;

	if (archive->files.count)
		qsort(archive->files.at, archive->files.count, sizeof(struct file), inode_compare);
	for (size_t i = 1; i < archive->files.count; i++) {
		struct file *file = &archive->files.at[i];

		if (file->stat.st_ino != first->stat.st_ino || file->kind == FILE_FOLDER) {
			first = file;
			continue;
		}
		file->kind = FILE_HARDLINK;
		file->data.len = 0;
		text_put(&file->data, first->path);
		text_end(&file->data);
	}
	archive_sort(archive);
}

/* Reads the mount's state into the archive. The status is read after the files, so that the exported next token is
 * above any token stored in a file. Returns false after a message. */
static bool archive_fill(struct transfer_mount *transfer, struct archive *archive)
{
	if (!tree_list(transfer->files, archive, true) || !transfer_mount_read(transfer) ||
		!transfer_mount_declarations(transfer, archive))
		return false;
	links_find(archive);
	transfer_mount_terms(transfer, archive);
	transfer_mount_watches(transfer, archive);
	archive->next_token = transfer->status->log.next_token;
	archive->exported_ms = transfer->status->now_ms;
	return true;
}

/* Writes the archive to `text` as JSON, and adds the checksum. Returns false after a message. */
static bool archive_seal(const struct archive *archive, struct text *text)
{
	char sum[65];
	cJSON *json;

	archive_write(archive, text);
	text_put(text, "}");
	text_end(text);
	if (text->len > ARCHIVE_BYTES - SUM_ROOM || archive_items(archive) > ARCHIVE_ITEMS) {
		say("cannot export: an export has at most 1 GiB and %d items; "
		    "copy the largest folders of files/ with cp -a, and remove them",
			ARCHIVE_ITEMS);
		return false;
	}
	if (!(json = cJSON_Parse(text->data))) {
		say("cannot export: not enough memory");
		return false;
	}
	json_sum(json, sum);
	cJSON_Delete(json);
	text->len--;
	text_printf(text, ",\n\"sha256\":\"%s\"}\n", sum);
	text_end(text);
	return true;
}

/* Writes the export to standard output, and returns an exit code. An empty output file is first made private, since the
 * export contains all users' private files. A file is also synced, since it may soon be the only copy. */
static int text_print(const struct text *text)
{
	struct stat st;
	const bool file = fstat(STDOUT_FILENO, &st) == 0 && S_ISREG(st.st_mode);

	if (file && st.st_size == 0)
		fchmod(STDOUT_FILENO, st.st_mode & S_IRWXU);
	if (fwrite(text->data, 1, text->len, stdout) == text->len && fflush(stdout) == 0 &&
		(!file || fsync(STDOUT_FILENO) == 0 || errno == EINVAL))
		return CODE_OK;
	say("cannot write the export: %s; it is incomplete", strerror(errno));
	clearerr(stdout);
	return CODE_ERROR;
}

/* Returns false after a message if the mount has lost a part of its state. Call it after reading that state, since the server
 * may crash meanwhile. */
static bool state_is_whole(const struct transfer_mount *transfer)
{
	if (!mount_is_damaged(&transfer->mount))
		return true;
	say("cannot export: the mount's log is damaged, so leases, freezes, declarations or files may be missing; "
	    "for the way out:\t%s doctor",
		advice_lokt());
	return false;
}

static void holds_warn(const struct transfer_mount *transfer)
{
	const struct totals *totals = &transfer->status->totals;
	const int64_t holds = totals->holders - totals->leases;

	if (holds > 0)
		say("%" PRId64 " open hold%s not exported; "
		    "let such jobs end before another mount grants their locks; to list them:\t%s status",
			holds, holds == 1 ? " is" : "s are", advice_lokt());
}

static void wants_warn(const struct transfer_mount *transfer)
{
	bool wants = false;

	view_each(record, transfer->jobs, jobs)
		wants |= record->wants_watch;
	if (wants)
		say("the jobs that max_jobs has left without a watch are not exported; "
		    "to list them:\t%s jobs --trouble",
			advice_lokt());
}

int export_main(int argc, char **argv)
{
	const char *where = NULL;
	const struct flag flags[] = {FLAG_MOUNT(&where)};
	struct args args = {.command = "export",
		.synopsis = ">FILE",
		EXAMPLE("save the state of the mount.", "lokt export >locks.json"),
		.about =
			"Writes the state of the mount as JSON, as a backup or for lokt import on another\n"
			"mount. You must be an admin of the mount.\n\n"
			"The state includes leases (lokt lock), freezes (lokt freeze), declarations\n"
			"(lokt declare), watches (--overdue-after), cooldowns (--every), the directory\n"
			"files/ and the next fencing token.\n",
		FLAGS(flags)};
	struct archive archive = {0};
	struct text text = {0};
	struct transfer_mount transfer;
	int code;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	if (args.noperands > 1 || (args.noperands == 1 && strcmp(args.operands[0], "-") != 0))
		return args_refuse(&args, "%s",
			offer("it takes no file name; redirect its output instead:\t%s export >FILE",
				advice_lokt()));
	if (isatty(STDOUT_FILENO))
		return args_refuse(&args, "%s",
			offer("standard output is a terminal; redirect it to a file:\t%s export >FILE",
				advice_lokt()));
	if ((code = transfer_mount_open(&transfer, "export", where)) == CODE_OK)
		code = archive_fill(&transfer, &archive) && state_is_whole(&transfer) &&
				archive_seal(&archive, &text)
			? text_print(&text)
			: CODE_ERROR;
	if (code == CODE_OK) {
		holds_warn(&transfer);
		wants_warn(&transfer);
	}
	text_finish(&text);
	archive_finish(&archive);
	transfer_mount_close(&transfer);
	return code;
}
