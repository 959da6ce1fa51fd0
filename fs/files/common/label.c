/* See label.h. */
#include "label.h"

#include "fs/system/users.h"

const char *lease_label(const struct daemon *daemon, const struct spec *spec, uint32_t uid)
{
	const struct engine *engine = daemon->host.engine;

	if (*spec->owner)
		return spec->owner;
	const char *label = user_name(uid);

	for (unsigned i = 0; label && !engine_own_lease(engine, spec->names, uid, label); i++)
		label = user_alias(uid, i);
	return label ? label : user_name(uid);
}
