/* Checks that an import would not take any user over the mount's limits. See transfer_mount.h. */
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/output.h"
#include "base/user.h"
#include "client/view/view.h"
#include "transfer_mount.h"
#include "tree.h"

/* An amount that counts towards a limit. */
struct charge {
	const char *limit; /* the name of the mount option, such as "max_files" */
	int64_t uid;
	/* For a file that the mount has, its inode, so that the contents of hard links count once. Otherwise 0. */
	uint64_t inode;
	uint64_t amount;
	bool imported;
	bool beyond_total; /* counts towards its user's limit, but not the total for all users */
};

struct charge_list {
	ARRAY(struct charge);
};

static void charge(
	struct charge_list *charges, struct charge base, const char *limit, uint64_t amount)
{
	base.limit = limit;
	base.amount = amount;
	array_push(charges, base);
}

static void terms_charge(struct charge_list *charges, const struct archive *archive, bool imported)
{
	array_each(term, &archive->terms) {
		const struct charge base = {.uid = term->uid, .imported = imported};

		if (term->skipped || term->present)
			continue;
		charge(charges, base, term->kind == TERM_FREEZE ? "max_freezes" : "max_leases", 1);
		if (term->kind != TERM_FREEZE)
			charge(charges, base, "max_names", names_count(term->names));
	}
}

/* Charges the archive's watches to max_jobs. Unwatched job records are not counted, since the mount drops them to make
 * room for a watch. */
static void watches_charge(
	struct charge_list *charges, const struct archive *archive, bool imported)
{
	array_each(watch, &archive->watches) {
		const struct charge base = {.uid = watch->uid,
			.imported = imported,
			.beyond_total = imported && watch->uid == 0};

		if (!watch->present_ms)
			charge(charges, base, "max_jobs", 1);
	}
}

/* Returns the uid to which a file is charged. For a hard link, that is the owner of its target. */
static int64_t owner_of(const struct archive *archive, const struct file *file)
{
	const struct file *target =
		file->kind == FILE_HARDLINK ? archive_find(archive, file->data.data) : NULL;

	return (target ? target : file)->stat.st_uid;
}

/* Charges the archive's files to max_files and max_space. A file for another user belongs to the importer until its
 * owner is changed. So the importer is charged for one extra file, and for the longest target among the symbolic links
 * for other users. */
static void files_charge(struct charge_list *charges, const struct archive *archive, bool imported)
{
	uint64_t lent_files = 0, lent_kib = 0;

	array_each(file, &archive->files) {
		const struct charge base = {
			.uid = file->stat.st_uid, .inode = file->stat.st_ino, .imported = imported};
		const uint64_t kib =
			((imported ? file->data.len : (uint64_t)file->stat.st_size) + 1023) / 1024;

		if (file->present)
			continue;
		charge(charges,
			(struct charge){.uid = owner_of(archive, file), .imported = imported},
			"max_files", 1);
		if (file->kind == FILE_HARDLINK)
			continue;
		charge(charges, base, "max_space", kib);
		if (imported && base.uid != geteuid())
			lent_files = 1;
		if (imported && base.uid != geteuid() && file->kind == FILE_SYMLINK &&
			lent_kib < kib)
			lent_kib = kib;
	}
	charge(charges, (struct charge){.uid = geteuid(), .imported = true}, "max_files",
		lent_files);
	charge(charges, (struct charge){.uid = geteuid(), .imported = true}, "max_space", lent_kib);
}

/* Charges the declarations that are created before the files, since they leave less room for those. */
static void pools_charge(struct charge_list *charges, const struct transfer_mount *transfer,
	const struct archive *archive)
{
	array_each(file, &archive->declarations) {
		if (!declaration_shapes_pool(archive, &file->terms) ||
			transfer_mount_declared(transfer, file->terms.pattern))
			continue;
		charge(charges, (struct charge){.uid = file->uid}, "max_files", 1);
		charge(charges, (struct charge){.uid = file->uid}, "max_space", file->len > 0);
	}
}

static void claims_charge(struct charge_list *charges, const struct party *claims)
{
	view_each_in(claim, claims) {
		if (!party_has_lease(claim))
			charge(charges, (struct charge){.uid = claim->by.uid}, "max_names", 1);
	}
}

static void transfer_mount_charge(
	struct charge_list *charges, const struct transfer_mount *transfer, bool files)
{
	const int run =
		files ? openat(transfer->files, "../run", O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
	struct archive has = {0};

	view_each(lock, transfer->status, locks) {
		claims_charge(charges, lock->holders);
		claims_charge(charges, lock->waiters);
	}
	view_each(job, transfer->jobs, jobs)
		if (job->declared) /* a declared job counts for no user */
			charge(charges, (struct charge){.uid = UINT32_MAX}, "max_jobs", 1);
	transfer_mount_terms(transfer, &has);
	transfer_mount_watches(transfer, &has);
	if (run >= 0) {
		tree_list(transfer->files, &has, false);
		tree_list(run, &has, false);
		tree_list(transfer->declared, &has, false);
		close(run);
	}
	terms_charge(charges, &has, false);
	watches_charge(charges, &has, false);
	files_charge(charges, &has, false);
	archive_finish(&has);
}

static int charge_compare(const void *x, const void *y)
{
	const struct charge *a = x, *b = y;
	const int order = strcmp(a->limit, b->limit);

	if (order || a->uid != b->uid)
		return order ? order : a->uid < b->uid ? -1 : 1;
	return (a->inode > b->inode) - (a->inode < b->inode);
}

/* Returns false, after a message, if the import adds to `sum` and the result exceeds its limit. The uid -1 stands for
 * all users together. */
static bool sum_check(const struct mount_view *status, const struct charge *sum)
{
	const char *limits = status_limit(status, sum->limit), *total = strchr(limits, '/');
	const char *unit = strcmp(sum->limit, "max_space") == 0 ? "K" : "";
	const uint64_t most =
		total ? strtoull(sum->uid < 0 ? total + 1 : limits, NULL, 10) : UINT64_MAX;
	char user[USER_TEXT] = "all users together";

	if (!sum->imported || sum->amount <= most)
		return true;
	if (sum->uid >= 0)
		user_spell(user, sum->uid);
	say("nothing was imported: %s would need %s=%" PRIu64 "%s, and the limit is %" PRIu64
	    "%s; mount with a higher one",
		user, sum->limit, sum->amount, unit, most, unit);
	return false;
}

/* Adds up the sorted charges for each limit, per user if `each` is true, and otherwise for all users together. Returns
 * false, after a message, if the import would exceed a limit. */
static bool charge_list_check(
	const struct charge_list *charges, const struct mount_view *status, bool each)
{
	for (size_t i = 0; i < charges->count;) {
		struct charge sum = {
			.limit = charges->at[i].limit, .uid = each ? charges->at[i].uid : -1};

		for (; i < charges->count && strcmp(charges->at[i].limit, sum.limit) == 0 &&
			(!each || charges->at[i].uid == sum.uid);
			i++) {
			const struct charge *one = &charges->at[i];

			if (one->beyond_total && !each)
				continue;
			if (!one->inode || i == 0 || charge_compare(one - 1, one) != 0)
				sum.amount += one->amount;
			sum.imported |= one->imported && one->amount;
		}
		if (!sum_check(status, &sum))
			return false;
	}
	return true;
}

static bool sizes_check(const struct archive *archive, const struct mount_view *status)
{
	const int64_t most = status->log.max_file_size;

	array_each(file, &archive->files) {
		if (file->present || file->kind != FILE_PLAIN || (int64_t)file->data.len <= most)
			continue;
		say("nothing was imported: files/%.256s has %zu bytes, and max_file_size is %" PRId64
		    "; mount with a higher one",
			file->path, file->data.len, most);
		return false;
	}
	return true;
}

bool limits_check(const struct transfer_mount *transfer, const struct archive *archive)
{
	const struct mount_view *status = transfer->status;
	struct charge_list charges = {0};
	bool ok;

	transfer_mount_charge(&charges, transfer, archive->files.count > 0);
	terms_charge(&charges, archive, true);
	watches_charge(&charges, archive, true);
	pools_charge(&charges, transfer, archive);
	files_charge(&charges, archive, true);
	qsort(charges.at, charges.count, sizeof(struct charge), charge_compare);
	ok = sizes_check(archive, status) && charge_list_check(&charges, status, true) &&
		charge_list_check(&charges, status, false);
	free(charges.at);
	return ok;
}
