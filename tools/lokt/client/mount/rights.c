/* See rights.h. */
#include "rights.h"

#include <errno.h>
#include <unistd.h>

#include "base/json.h"
#include "caller.h"
#include "mount.h"

/* Tests for write access to the folder declared/, because only admins may create a declaration. */
bool rights_are_admins(const struct mount *mount, const struct caller *caller)
{
	char path[PATH_MAX];

	if (mount_path(mount, "", "declared", path) != 0)
		return caller->owns_mount;
	return access(path, W_OK) == 0 || (errno != EACCES && caller->owns_mount);
}

enum role rights_role(const struct mount *mount, const struct caller *caller, const cJSON *declared)
{
	static const char *const words[] = {[ROLE_STRANGER] = "stranger",
		[ROLE_GUEST] = "guest",
		[ROLE_MEMBER] = "member",
		[ROLE_OWNER] = "owner",
		[ROLE_ADMIN] = "admin"};

	for (enum role role = ROLE_STRANGER; role <= ROLE_ADMIN; role++)
		if (words[role] && json_is(declared, "role", words[role]))
			return role;
	if (rights_are_admins(mount, caller))
		return ROLE_ADMIN;
	if (!declared)
		return ROLE_GUEST;
	return caller_is_user(caller, declared) ? ROLE_OWNER : ROLE_UNKNOWN;
}

bool rights_lack(const cJSON *declared)
{
	return json_is(declared, "role", "stranger");
}

enum freeze_right rights_to_freeze(const struct caller *caller, enum role role, const cJSON *freeze)
{
	if (json_is(freeze, "may", "lift"))
		return FREEZE_LIFT;
	if (json_is(freeze, "may", "pass"))
		return FREEZE_PASS;
	if (json_is(freeze, "may", "none"))
		return FREEZE_OBEY;
	return role == ROLE_ADMIN || caller_is_user(caller, freeze) ? FREEZE_LIFT : FREEZE_OBEY;
}
