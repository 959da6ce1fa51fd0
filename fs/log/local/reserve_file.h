/* Creates, extends and opens the files that set space aside for the log. reserve.h says when they are used. */
#ifndef FS_RESERVE_FILE_H
#define FS_RESERVE_FILE_H

#include <stdbool.h>
#include <stdint.h>

/* There are two reserve files, so that the log can alternate between them if it has no older file to reuse. */
#define RESERVE_FILES 2

struct disk;

extern const char *const reserve_names[RESERVE_FILES];

/* Allocates a range of a file with fallocate(2). Returns 0, an errno that means a full disk, or EOPNOTSUPP if the file
 * system lacks this mode. Other errors are left for a later write to report. On a full disk XFS refuses even a range
 * that is already allocated, so callers leave that part out. */
int reserve_allocate(int fd, int mode, uint64_t from, uint64_t to);

/* Creates a reserve file, or extends it to `size`. Without fallocate(2) it writes padding instead, unless that would
 * leave the disk low on space. Returns as reserve_allocate() does. */
int reserve_file_extend(const struct disk *disk, const char *name, uint64_t size);

/* Makes both reserve files at least this long. A file that cannot be written is tried again when the margin is renewed. */
int reserve_files_extend(struct disk *disk, uint64_t each);

/* Returns true if the disk is too full for a rename. It tries one that changes nothing: two empty files exchange their names. */
bool reserve_rename_fails(const struct disk *disk);

/* Opens a file that has `need` bytes allocated, and sets its `length`. A file with a second name may be part of a backup, and
 * is left alone. Returns -1 if the file is of no use. */
int reserve_candidate_open(const struct disk *disk, const char *name, bool is_reserve,
	uint64_t need, uint64_t *length);

#endif
