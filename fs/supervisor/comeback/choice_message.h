/* Has the words for what choice.h has decided. Each function prints one message, unless it says otherwise. */
#ifndef FS_CHOICE_MESSAGE_H
#define FS_CHOICE_MESSAGE_H

#include "choice.h"
#include "core/base/text.h"
#include "fs/options/options.h"

/* Prints the line of `loktfs --options` for the directory `state`. `saved` has any options that the directory has saved. Returns
 * false after a message. */
bool choice_message_options(
	const struct options *options, const char *state, const struct text *saved);

/* Warns that the mount leaves verdict::left, and names the commands that return to it. `found` has that directory's
 * remaining locks. */
void choice_message_service_left(const struct options *options, struct choice_verdict verdict,
	const struct candidate_dir *found);

/* Says that a plain loktfs abandons `found`, or has `refused` to, and how to mount with that directory again. */
void choice_message_abandoned(
	const struct options *options, const struct candidate_dir *found, bool refused);

/* Asks the user to choose between `found`, which may be another machine's, and the new directory `fresh`. */
void choice_message_machine_unsure(
	const struct options *options, const struct candidate_dir *found, const char *fresh);

/* Warns that the state directory was that of the machine with `mark`. */
void choice_message_taken_over(const struct options *options, const struct machine_mark *mark);

/* Warns that another machine has its own locks for this mount point, in `found`. */
void choice_message_neighbour(const struct options *options, const struct candidate_dir *found);

/* Warns that the log was lost and tokens jump to `token`. If `err` is not 0, it says why they cannot. */
void choice_message_loss(const struct options *options, enum loss loss, uint64_t token, int err);

/* Warns that no note of the state directory could be written, for the reason in errno. */
void choice_message_unnoted(const struct options *options);

/* Reports why a mount refuses to start: it would grant the locks of the service that `left` has served. If `diskless` is
 * true, the way out includes the consent that choice_message_disk_absent() asks for. */
void choice_message_absent(
	const struct options *options, const struct former_state *left, bool diskless);

/* Refuses a start by the systemd unit, whose options no longer name the directory `found`, which may still have locks. */
void choice_message_unit_lacks_state(
	const struct options *options, const struct candidate_dir *found);

/* Reports that the daemon does not start, because the disk that had the last mount's state directory is not mounted. `last` is
 * what that mount has recorded about its directory and disk. */
void choice_message_disk_absent(const struct options *options, const struct progress *last);

#endif
