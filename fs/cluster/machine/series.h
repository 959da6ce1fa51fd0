/* Keeps track of the deltas (incremental checkpoints), which exist since version 2 of the protocol. This record, the
 * series, is part of the replicated state, so it is the same on all hosts.
 *
 * A delta has all of the state other than the files. For the files, it has only the changes since the last stored
 * delta, which is called its base. So to load a delta, a host also reads its base, the base of that base, and so on.
 * The oldest delta that the host must read is called the floor. To keep this chain short, each delta also stores some
 * of the oldest files again, although they have not changed. */
#ifndef FS_SERIES_H
#define FS_SERIES_H

#include "batch.h"
#include "core/base/chain.h"
#include "core/base/tree.h"

struct machine;
struct node;

/* A changed byte range of the file with this `number`, for the next checkpoint to store. An empty range means that only
 * the file's attributes, names or size have changed. */
struct dirty {
	uint64_t number, from, to;
};

/* Marks a point in the cluster's history. It is used to tell how long ago a file was last stored in full. */
struct stamp {
	uint64_t count; /* number of batches applied up to this point */
	uint64_t cost;  /* bytes of all deltas stored up to this point (series::cost) */
};

/* Records for one file how far back a host must read the deltas to get the whole file. */
struct file_delta_span {
	struct tree_node by_number, by_stamp;
	uint64_t number;
	/* Together, the deltas from this point on contain the whole file. */
	struct stamp stamp;
	/* Cached checksum of the file's first bytes, or NULL. The span owns it, and it is not replicated. */
	struct chain_prefix *summed;
};

/* A delta that has been stored in etcd, as announced by a batch of the kind BATCH_STORED. */
struct stored {
	struct checkpoint_ref mark;
	/* The values of series::floor, series::work and the cluster's time when this delta was computed. */
	uint64_t floor, work, time_ns;
};

struct series {
	ARRAY(struct dirty) ranges; /* the parts of files changed since the last stored delta */
	/* Number of `ranges`, from the first, that the last computed delta includes. These ranges are sorted and
	 * disjoint. */
	size_t sealed;
	/* Estimated bytes of the last computed delta while it is not yet stored in etcd, and 0 once it is. */
	uint64_t pending;
	/* The stored deltas, oldest first. The next delta builds on the last of them. */
	ARRAY(struct stored) stored;
	/* Batch number of the oldest delta that is needed to load the newest one, or 0 before the first delta. */
	uint64_t floor;
	/* Estimated cost of replaying all batches up to the last delta, in bytes of log. */
	uint64_t work;
	uint64_t files; /* estimated bytes of all files when the last delta was computed */
	uint64_t cost;  /* total bytes of all deltas ever stored, plus a fixed overhead for each */
	/* The struct file_delta_span of each file, indexed by file number and by age. The series owns the spans. */
	struct tree by_number, by_stamp;
	struct {
		/* `number` is the file. Its first `left` bytes have yet to be stored again, since the copying starts at
		 * its end. */
		uint64_t number, left;
		struct stamp began;
	} moving; /* an old file that is being stored again, in pieces over several deltas */
};

/* Encodes or decodes `stamp`, depending on whether `pack` writes or reads. */
static inline void stamp_pack(struct pack *pack, struct stamp *stamp)
{
	PACK(pack, stamp->count);
	PACK(pack, stamp->cost);
}

/* file_delta_span.c */

/* file_delta_spans_init() sets up the empty indexes of the per-file records (struct file_delta_span).
 * file_delta_spans_finish() frees all the records. */
void file_delta_spans_init(struct series *series);
void file_delta_spans_finish(struct series *series);

/* file_delta_span_find() returns the record of the file `number`. file_delta_span_oldest() returns the record of the file
 * that was stored in full longest ago. Both return NULL if there is no such record. */
struct file_delta_span *file_delta_span_find(const struct series *series, uint64_t number);
struct file_delta_span *file_delta_span_oldest(const struct series *series);

/* Records that the deltas from `stamp` on contain the whole of the file `number`. Creates the file's struct file_delta_span if
 * needed. Returns false if out of memory. */
bool file_delta_span_stamp(struct series *series, uint64_t number, struct stamp stamp);

/* Frees the struct file_delta_span of the file `number`, if the file has one. */
void file_delta_span_drop(struct series *series, uint64_t number);

/* Computes the checksum of a file's contents into `sum`. If the file has only grown since its last checksum, hashes
 * only the new bytes. */
void file_delta_span_sum(struct machine *machine, const struct node *node, char sum[CHAIN_HEX + 1]);

/* series.c */

/* Estimates how many bytes a checkpoint needs to store all files in full. */
uint64_t files_cost(const struct machine *machine);

/* Records that the bytes `from` up to `to` of the file `number` change, so that the next delta stores them. For a
 * truncation, pass the new size as both. */
void series_touch(struct machine *machine, uint64_t number, uint64_t from, uint64_t to);

/* Marks the files and folders that `record` changes, so that the next delta stores them. Call this before the change is
 * applied. */
void series_note(struct machine *machine, const struct record *record);

/* Returns how many bytes of log may follow the last delta before the next delta is due. */
uint64_t series_distance(const struct machine *machine);

/* Chooses which parts of which files go into the delta that follows the current batch. If `whole` is true, chooses all
 * files in full, so that the delta can be loaded without earlier ones. */
void series_seal(struct machine *machine, bool whole);

/* Records that the delta `mark` is now stored in etcd. Does nothing unless it is the last delta that was computed. */
void series_store(struct machine *machine, const struct checkpoint_ref *mark);

/* Returns the newest stored delta, on which the next delta builds. Returns NULL if none is stored yet. */
const struct stored *series_base(const struct series *series);

/* Two distances back in the cluster's log. A host that has missed audit lines loads the checkpoint that is REACH_OLDER
 * back, and replays the log from there. etcd keeps the log for REACH_KEPT, twice that distance, so that such a load can
 * finish. */
enum reach { REACH_OLDER = 1, REACH_KEPT };

/* Returns the newest stored delta that is at least the distance `reach` back in the cluster's log, or NULL. */
const struct stored *series_behind(const struct machine *machine, enum reach reach);

/* Returns true if etcd is due for a compaction, which the host that stores the latest checkpoint then performs. */
bool series_compacts(const struct machine *machine);

/* delta.c */

/* Appends the first part of a delta to `out`: a header that says which earlier deltas it needs, and the changed files. */
void delta_write(const struct machine *machine, struct text *out);

/* Returns true if `checkpoint` is a delta, and false if it has the format of version 1 of the protocol. */
bool is_delta(struct bytes checkpoint);

/* Returns the mark of the next older delta that a load must read after `delta`. The mark's count is 0 if the load needs
 * no more. `*floor` is the batch number of the oldest delta needed. Pass 0 with the newest delta, and this function
 * sets it. */
struct checkpoint_ref delta_base(struct bytes delta, uint64_t *floor);

/* Restores all files from a chain of deltas into a new machine. `pack` reads the newest delta, and ends up just past
 * that delta's files. `bases` has the older deltas, newest first. */
void deltas_read(struct machine *machine, struct pack *pack, struct bytes bases);

#endif
