/* What the daemon says that the user of this command may do. lokt has no rules of its own about that. This is for advice: the
 * daemon decides again at each request. */
#ifndef TOOLS_RIGHTS_H
#define TOOLS_RIGHTS_H

#include <stdbool.h>

#include <cjson/cJSON.h>

struct caller;
struct mount;

/* The roles of lokt(5), "Rights". Each may do all that those before it may. */
enum role {
	ROLE_STRANGER,
	ROLE_UNKNOWN, /* a daemon before 0.6.0 does not say; it is neither an admin nor the owner */
	ROLE_GUEST,   /* may take the lock, as everybody may without a declaration */
	ROLE_MEMBER,  /* may also freeze it, and acknowledge its jobs */
	ROLE_OWNER,   /* may also break its holds, and forget its jobs */
	ROLE_ADMIN,
};

/* What a user may do about a freeze. */
enum freeze_right { FREEZE_OBEY, FREEZE_PASS, FREEZE_LIFT };

/* Returns true for root, the mount's owner and members of admins=. In a read-only view, and with a daemon before 0.5.0, it
 * knows only the first two. */
bool rights_are_admins(const struct mount *mount, const struct caller *caller);

/* Returns the caller's role for a name or path, given the "declared" of its status or NULL. */
enum role rights_role(
	const struct mount *mount, const struct caller *caller, const cJSON *declared);

/* Returns true if the daemon says that the caller may not take a name. The argument is the member "declared" of its status. */
bool rights_lack(const cJSON *declared);

/* Returns the caller's right about one of the freezes in the status of a name. For a freeze of status.json, and with a daemon
 * before 0.6.0, it knows only the right of the freeze's user and of admins. */
enum freeze_right rights_to_freeze(
	const struct caller *caller, enum role role, const cJSON *freeze);

#endif
