/* See rights.h. */
#include "rights.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "caller.h"
#include "client/view/view.h"
#include "mount.h"

/* Tests for write access to the folder declared/, because only admins may create a declaration. */
bool rights_are_admins(const struct mount *mount, const struct caller *caller)
{
	char path[PATH_MAX];

	if (mount_path(mount, "", "declared", path) != 0)
		return caller->owns_mount;
	return access(path, W_OK) == 0 || (errno != EACCES && caller->owns_mount);
}

enum role rights_role(
	const struct mount *mount, const struct caller *caller, const struct declaration *declared)
{
	static const char *const words[] = {[ROLE_STRANGER] = "stranger",
		[ROLE_GUEST] = "guest",
		[ROLE_MEMBER] = "member",
		[ROLE_OWNER] = "owner",
		[ROLE_ADMIN] = "admin"};

	for (enum role role = ROLE_STRANGER; role <= ROLE_ADMIN; role++)
		if (words[role] && declared && strcmp(declared->role, words[role]) == 0)
			return role;
	if (rights_are_admins(mount, caller))
		return ROLE_ADMIN;
	if (!declared)
		return ROLE_GUEST;
	return declared->uid == caller->uid ? ROLE_OWNER : ROLE_UNKNOWN;
}

bool rights_lack(const struct declaration *declared)
{
	return declared && strcmp(declared->role, "stranger") == 0;
}

enum freeze_right rights_to_freeze(
	const struct caller *caller, enum role role, const struct freeze_view *freeze)
{
	if (strcmp(freeze->may, "lift") == 0)
		return FREEZE_LIFT;
	if (strcmp(freeze->may, "pass") == 0)
		return FREEZE_PASS;
	if (strcmp(freeze->may, "none") == 0)
		return FREEZE_OBEY;
	return role == ROLE_ADMIN || freeze->by.uid == caller->uid ? FREEZE_LIFT : FREEZE_OBEY;
}
