/* The state directory, in memory. */
#ifndef TESTS_SIM_VDISK_H
#define TESTS_SIM_VDISK_H

#include "world.h"

/* The file of this name, or NULL. */
struct vfile *vfile_find(const char *name);

/* The descriptor that this number is of the server's, or NULL. */
struct vfd *vfd_of(int fd);

/* A new descriptor; its number. */
int vfd_open(enum vfd_kind kind, struct vfd **opened);

/* Tells the judge not to hold against the server what it could not write. */
void log_fails(void);

/* The machine lost its power: what was not synced is there, or not, or torn. */
void vdisk_lose_power(struct dice *dice);

/* Gives a file this name, or none ("") any more. */
void vfile_name(struct vfile *vfile, const char *name);

/* The folder in the state directory. vfile_in_contents() returns true if a file is in it, or was when it was synced. */
#define CONTENTS "contents"
bool vfile_in_contents(const struct vfile *vfile);

/* Whether it is a file of the log and another was begun after it. */
bool vfile_is_history(const struct vfile *vfile);

/* A file of the log's history of which a loss of power could take something that stands before `offset`; NULL: none. */
const struct vfile *vdisk_unsafe(uint64_t offset);

/* Returns true if a power failure leaves the log up to `offset`, or a later checkpoint. */
bool vdisk_is_safe(uint64_t offset);

/* Returns the length of a file of the log without its padding. It ends before a line in which a power failure has left zeros. */
uint32_t vfile_lines_len(const struct vfile *vfile);

/* Returns true if the disk is filled and the log may rightly have no room: its state is large for its reserve, a quarantined
 * end has used up a part of that, or the disk has refused to overwrite it. */
bool vdisk_is_outgrown(void);

/* Adds a list of the files to the story. */
void vdisk_show(void);

/* The offset of the log where its last file ends; 0: there is none. */
uint64_t vdisk_log_end(void);

#endif
