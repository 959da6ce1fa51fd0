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
	/* A daemon before 0.6.0 reports no role. The caller is neither an admin nor the declaration's owner. */
	ROLE_UNKNOWN,
	ROLE_GUEST,  /* may take the lock, as everybody may without a declaration */
	ROLE_MEMBER, /* may take and freeze the lock, and acknowledge its jobs */
	/* The declaration's owner. It has a member's rights, and may also break the lock's holds and forget its jobs. */
	ROLE_OWNER,
	ROLE_ADMIN,
};

/* What a user may do about a freeze. */
enum freeze_right { FREEZE_OBEY, FREEZE_PASS, FREEZE_LIFT };

/* Returns true if the caller is an admin: root, the mount's owner, or a member of the Unix group in admins=. In a read-only
 * view of the mount, and with a daemon before 0.5.0, it recognizes only root and the mount's owner. */
bool rights_are_admins(const struct mount *mount, const struct caller *caller);

/* Returns the caller's role for a name or path, given the "declared" of its status or NULL. */
enum role rights_role(
	const struct mount *mount, const struct caller *caller, const cJSON *declared);

/* Returns true if the daemon says that the caller may not take a name. The argument is the member "declared" of its status. */
bool rights_lack(const cJSON *declared);

/* Returns whether the caller may lift `freeze`, may pass it, or must obey it. The daemon reports that in the status of a
 * name. For a freeze from status.json, and with a daemon before 0.6.0, the answer is FREEZE_LIFT for admins and the
 * freeze's own user, and otherwise FREEZE_OBEY. */
enum freeze_right rights_to_freeze(
	const struct caller *caller, enum role role, const cJSON *freeze);

#endif
