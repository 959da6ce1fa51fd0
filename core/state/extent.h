/* Keeps the extent of a hold on a file: the locked byte ranges, and the open files through which they were locked.
 *
 * A hold counts once against its user's LIMIT_HOLDS. Each further range and each further open file counts once more.
 *
 * The engine logs events in batches. If a batch cannot be logged, the engine undoes the locks that it added to existing
 * holds (conversions), but keeps its unlocks. So until the batch ends, such a hold has a second set of ranges to return
 * to, the fallback. */
#ifndef CORE_EXTENT_H
#define CORE_EXTENT_H

#include "core/base/err.h"
#include "core/base/list.h"
#include "range.h"

struct claim;

struct extent {
	/* The byte ranges that the hold has locked. The set is empty until the lock is granted. The set is also empty
	 * after extent_undo() if the batch unlocked all the ranges that the hold had before its conversion. */
	struct range_set ranges;
	/* The ranges to restore if the current batch of events cannot be logged. */
	struct range_set fallback;
	/* Link in the list engine::converted, while the hold has a fallback. */
	struct list converted;
	/* While the claim waits: link in the list of waiters that the same held range blocks, see index_block(). */
	struct list blocked;
	/* The bytes that the last request newly locked or made exclusive, kept in case that request is withdrawn. Each
	 * range's mode encodes the earlier state: MODE_SHARED means shared, and MODE_EXCLUSIVE means not locked. */
	struct range_set gain;
	/* The id of the last request, which newly locked the bytes in `gain` or made them exclusive. */
	uint64_t gained_by;
	uint64_t *handles; /* heap array of the hold's open files, except locker::handle */
	uint32_t n_handles, fallback_handles;
	uint32_t extra; /* ranges and open files beyond the first; counts towards LIMIT_HOLDS */
};

/* A request to lock or unlock one byte range of a hold. */
struct range_change {
	struct range range;
	bool locks;      /* true to lock the range, false to unlock the range */
	uint64_t handle; /* an open file to add to the hold, or 0 for none */
	/* True if the change ignores limits and cannot be undone, as in a log replay or a withdrawal. */
	bool final;
};

/* extent_init() prepares the empty extent of a new claim on a file. extent_grant() stores the requested range when the
 * claim is granted. extent_finish() frees the extent when the claim ends. */
void extent_init(struct claim *claim);
void extent_grant(struct engine *engine, struct claim *claim);
void extent_finish(struct engine *engine, struct claim *claim);

/* Removes all ranges from a hold that is being restored. Later log records supply the hold's real ranges. */
void extent_clear(struct engine *engine, struct claim *hold);

/* Returns true if the hold has locked bytes through the open file `handle`. */
bool extent_has_handle(const struct claim *hold, uint64_t handle);

/* Records that the hold has also locked bytes through the open file `handle`. Returns false if there is no memory. */
bool extent_add_handle(struct engine *engine, struct claim *hold, uint64_t handle);

/* Returns true if applying `change` would alter the hold's ranges or add an open file. */
bool extent_differs(const struct claim *hold, const struct range_change *change);

/* Applies `change` to the hold's ranges. The hold's mode becomes exclusive if any range is exclusive, else shared.
 * Returns OK, ERR_LIMIT or ERR_NO_MEMORY. After an error the hold is unchanged. */
enum err extent_change_ranges(
	struct engine *engine, struct claim *hold, const struct range_change *change);

/* Undoes the locks that the current batch of events has added to `hold`, by restoring extent::fallback. */
void extent_undo(struct engine *engine, struct claim *hold);

/* Frees extent::fallback of all holds. Call this once the current batch of events can no longer be undone. */
void extents_commit(struct engine *engine);

#endif
