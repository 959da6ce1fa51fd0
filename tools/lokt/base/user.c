/* See user.h. */
#include "user.h"

#include <grp.h>
#include <inttypes.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "args.h"
#include "output.h"

void user_spell(char out[USER_TEXT], int64_t uid)
{
	const struct passwd *user = uid >= 0 && uid < UINT32_MAX ? getpwuid((uid_t)uid) : NULL;

	if (user)
		snprintf(out, USER_TEXT, "%s", user->pw_name);
	else
		snprintf(out, USER_TEXT, "%" PRId64, uid);
	text_clean(out);
}

void group_spell(char out[USER_TEXT], int64_t gid)
{
	const struct group *group = gid >= 0 && gid < UINT32_MAX ? getgrgid((gid_t)gid) : NULL;

	if (group)
		snprintf(out, USER_TEXT, "%s", group->gr_name);
	else
		snprintf(out, USER_TEXT, "%" PRId64, gid);
	text_clean(out);
}

bool user_take(const struct args *args, const char *text, int64_t *uid)
{
	const struct passwd *user = getpwnam(text);
	const unsigned long long number = strtoull(text, NULL, 10);

	*uid = user ? user->pw_uid : (uint32_t)number;
	if (user || (*text && !text[strspn(text, "0123456789")] && number < UINT32_MAX))
		return true;
	args_refuse(args, "there is no user '%s'; give a name or a uid", text);
	return false;
}
