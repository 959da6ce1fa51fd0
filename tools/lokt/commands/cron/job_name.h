/* Finds the programs in a cron job's command, above all to name its lock.
 *
 * All users of a mount can read lock names, and arguments may be secret. So a name shows only the program or script, and the next
 * word if that looks like a subcommand. */
#ifndef TOOLS_JOB_NAME_H
#define TOOLS_JOB_NAME_H

#include <stdbool.h>
#include <stdint.h>

/* Returns a name such as "restic-backup-3fa9c1", which is valid until str_release(). The digits depend on the host, `owner`
 * and the command, so the same line is a separate job on each host of a cluster. If the name is taken, try the next
 * `attempt`. `owner` is the uid, or in a system crontab a hash of the user and the variables. */
const char *job_name_make(const char *command, uint64_t owner, unsigned attempt);

/* Returns true if the command begins by killing its previous run: with run-this-one, or with a killall of a program that a later
 * step starts. Under guard --try a hung run would block the very run that kills it. */
bool job_kills_predecessor(const char *command);

/* Returns the first 64 bits of the text's SHA-256. */
uint64_t job_text_hash(const char *text);

#endif
