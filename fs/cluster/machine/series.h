/* The series of incremental checkpoints, since version 2 of the protocol. The series is part of the replicated state, so
 * it is the same on all hosts.
 *
 * Each checkpoint is a delta. It has the whole state except for the files. Of the files it has only the changes since the
 * last stored delta, which is its base. A load reads a delta and its chain of bases, back to the oldest one that is still
 * needed: the delta's floor. To keep that chain short, a delta also includes some of the files that were stored longest
 * ago, as if they had changed. That raises the floor. */
#ifndef FS_SERIES_H
#define FS_SERIES_H

#include "batch.h"
#include "core/base/chain.h"
#include "core/base/tree.h"

struct machine;
struct node;

/* A range of a file that has changed. An empty one stands for the file's attributes, its names or its end. */
struct dirty {
	uint64_t number, from, to;
};

/* A place in the series. */
struct stamp {
	uint64_t count; /* of a batch */
	uint64_t cost;  /* series::cost at that time */
};

/* The series' note on a file. */
struct trace {
	struct tree_node by_number, by_stamp;
	uint64_t number;
	struct stamp stamp;          /* the deltas from here on have all of the file */
	struct chain_prefix *summed; /* owned, or NULL. It is this host's own and decides nothing */
};

/* A delta that the log reports as stored. */
struct stored {
	struct mark mark;
	uint64_t floor, work, time_ns; /* as when it was computed */
};

struct series {
	ARRAY(struct dirty) ranges; /* all changes since the base */
	size_t sealed;    /* so many of them are in the last delta; they are sorted and disjoint */
	uint64_t pending; /* about the bytes of that delta; 0: it is stored */
	ARRAY(struct stored) stored; /* the oldest first; the last one is the base */
	uint64_t floor; /* the last delta needs none with a lower count; 0: there is none yet */
	uint64_t work;  /* of all batches up to the last delta */
	uint64_t files; /* files_cost() at that delta */
	uint64_t cost;  /* of loading all deltas that were ever stored, in bytes */
	struct tree by_number, by_stamp; /* of struct trace; owned */
	struct {
		uint64_t number, left; /* its first `left` bytes are still to come */
		struct stamp began;
	} moving; /* the file that is being taken along */
};

/* Writes or reads a stamp. */
static inline void stamp_pack(struct pack *pack, struct stamp *stamp)
{
	PACK(pack, stamp->count);
	PACK(pack, stamp->cost);
}

/* trace.c */

/* Make the indexes of traces, and free all traces. */
void traces_init(struct series *series);
void traces_finish(struct series *series);

/* Return the trace of a file, and the one with the lowest stamp. NULL: there is none. */
struct trace *trace_find(const struct series *series, uint64_t number);
struct trace *trace_oldest(const struct series *series);

/* Gives a file a stamp, and a trace if it has none. Returns false if there is no memory. */
bool trace_stamp(struct series *series, uint64_t number, struct stamp stamp);

/* Drops the trace of a file, if it has one. */
void trace_drop(struct series *series, uint64_t number);

/* Writes the checksum of a file's contents. If the file has only grown since the last one, it reads only the new bytes. */
void trace_sum(struct machine *machine, const struct node *node, char sum[CHAIN_HEX + 1]);

/* series.c */

/* Returns about the bytes of all files in a delta. */
uint64_t files_cost(const struct machine *machine);

/* Notes that a range of a file changes. A truncation is an empty range at the new end. */
void series_touch(struct machine *machine, uint64_t number, uint64_t from, uint64_t to);

/* Notes all files that a change affects. Call it before the change is applied. */
void series_note(struct machine *machine, const struct record *record);

/* Returns the work after which the next delta is due. */
uint64_t series_distance(const struct machine *machine);

/* Decides what the delta after this batch has. A whole one needs no other. */
void series_seal(struct machine *machine, bool whole);

/* Applies a BATCH_STORED. It counts only for the last delta. */
void series_store(struct machine *machine, const struct mark *mark);

/* Returns the base of the next delta, or NULL. */
const struct stored *series_base(const struct series *series);

/* How far the log reaches back: for a host that wants its lines, and twice as far, for one that is still loading. */
enum reach { REACH_OLDER = 1, REACH_KEPT };

/* Returns the newest stored delta that lies so far back, or NULL. */
const struct stored *series_behind(const struct machine *machine, enum reach reach);

/* Returns true if the writer of the last checkpoint compacts etcd. */
bool series_compacts(const struct machine *machine);

/* delta.c */

/* Writes the beginning of a delta: its floor, its base and its files. */
void delta_write(const struct machine *machine, struct text *out);

/* Returns true if a checkpoint is a delta. Version 1 of the rules has another format. */
bool is_delta(struct bytes checkpoint);

/* Returns the base that has to be read after a delta, or a mark with the count 0. `*floor` is 0 for the newest delta,
 * which sets it. */
struct mark delta_base(struct bytes delta, uint64_t *floor);

/* Makes the files in a new machine from a series. `pack` reads the newest delta, and is left at the rest of its state.
 * `bases` has the others, the newest first. */
void deltas_read(struct machine *machine, struct pack *pack, struct bytes bases);

#endif
