/* Refuses a new mount of a single host whose log has a shortfall: its valid part ends before the last line that was synced for
 * a client, see note_safe(). That mount would grant locks that are leased, frozen or declared in the lost lines.
 *
 * The damage itself does not show whether such lines are lost. A power failure leaves holes between unsynced lines on ext4 and
 * XFS, also before a lease that was never confirmed, and must not need a person. And the lines after a hole cannot be replayed,
 * since they build on those in it.
 *
 * There are two ways past the refusal:
 *
 *   - The option `restored` accepts a log that merely ends early, because a backup of a running mount may copy the note after
 *     the log. It accepts no damaged line, because people leave that option in.
 *   - The file SHORTFALL_CONSENT in the state directory accepts any shortfall. The next start removes it, needed or not.
 *
 * A server that finds a shortfall under a live mount cannot refuse to start, because the holders could not even release their
 * locks. It leaves the damage where it is, and grants nothing until the mount ends. */
#ifndef FS_SHORTFALL_H
#define FS_SHORTFALL_H

#include <stdbool.h>

#define SHORTFALL_CONSENT "accept-loss"

/* Returns true if a mount may use the log in the directory `state`, or false after a message. `restored` is the mount option.
 * Changes nothing. */
bool shortfall_check(const char *state, bool restored);

/* The same for the server that will use the log. If it returns true, it has removed SHORTFALL_CONSENT. If that file was needed,
 * it has also noted the loss, so that the tokens jump. */
bool shortfall_settle(const char *state, bool restored);

/* Tells the operator that the live mount with this state directory has a shortfall, and what to do. */
void shortfall_tell(const char *state);

#endif
