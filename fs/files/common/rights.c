/* See rights.h. */
#include "rights.h"

#include "fs/files/common/request.h"

/* It takes system calls to read the groups, so this is done only where the mode makes them matter. */
static struct group_note group_look_up(fuse_req_t req, const struct declaration *declaration)
{
	const uint32_t gid = declaration->entry->node->gid;

	return (struct group_note){.gid = gid, .known = true, .member = request_in_group(req, gid)};
}

void rights_note(const struct daemon *daemon, fuse_req_t req, const char *names, struct actor *who)
{
	char name[NAME_MAX_LEN + 1];
	struct declaration found;

	while (!who->barred && names_next(&names, name)) {
		if (!declaration_of(daemon->host.engine, name, &found))
			continue;
		if (right_to_take(&found, who) == RIGHT_UNKNOWN)
			who->group = group_look_up(req, &found);
		who->barred =
			right_to_take(&found, who) == RIGHT_NO && !request_privileged(daemon, req);
	}
}

struct group_note rights_to_freeze(const struct daemon *daemon, fuse_req_t req, const char *name)
{
	struct declaration found;

	return declaration_of(daemon->host.engine, name, &found) ? group_look_up(req, &found)
								 : (struct group_note){0};
}

bool rights_matter(const struct daemon *daemon)
{
	return entry_next(node_find(daemon->host.engine, NODE_DECLARED), "") != NULL;
}

bool rights_return(struct daemon *daemon, fuse_req_t req, const struct spec *spec, uint64_t claim)
{
	struct actor who = {.uid = fuse_req_ctx(req)->uid};

	rights_note(daemon, req, spec->names, &who);
	if (!who.barred)
		return false;
	host_step(&daemon->host,
		&(struct event){.kind = EVENT_WITHDRAW, .id = claim, .reason = REASON_DECLARED});
	host_step(&daemon->host, &(struct event){.kind = EVENT_CLOSE, .id = claim});
	return true;
}
