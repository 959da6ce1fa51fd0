/* See rights.h. */
#include "rights.h"

#include <stdlib.h>
#include <string.h>

#include "core/rules/named_queue.h"
#include "core/state/freeze.h"
#include "fs/files/common/handle.h"
#include "fs/files/common/request.h"

/* Looks up whether the sender of `req` is in the Unix group of a declaration. That takes system calls, so call it
 * only if the declaration's mode makes the group matter. */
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

/* Writes the names of a spec, with the pool of each named slot among them. */
static void names_complete(const struct daemon *daemon, struct spec spec, char names[SPEC_MAX + 1])
{
	char pools[SPEC_MAX + 1];

	named_complete(daemon->host.engine, &spec, pools);
	strcpy(names, spec.names);
}

void rights_names(const struct daemon *daemon, const struct spec *spec, char names[SPEC_MAX + 1])
{
	if (spec->take > 1)
		names_complete(daemon, *spec, names);
	else
		strcpy(names, spec->names);
}

bool rights_lack(const struct daemon *daemon, fuse_req_t req, const struct spec *spec)
{
	struct actor who = {.uid = fuse_req_ctx(req)->uid};
	char names[SPEC_MAX + 1];

	rights_names(daemon, spec, names);
	rights_note(daemon, req, names, &who);
	return who.barred;
}

struct group_note rights_to_freeze(const struct daemon *daemon, fuse_req_t req, const char *name)
{
	struct declaration found;
	struct freeze_key key;

	if (freeze_key_parse(name, &key) != OK ||
		!declaration_of(daemon->host.engine, key.name, &found) ||
		declaration_is_public(daemon->host.engine, &found))
		return (struct group_note){0};
	return group_look_up(req, &found);
}

/* who->group has room for only one Unix group, so this picks the first that the sender is in. It tries the groups
 * that govern the freezes with the label in `ignore`, and then those that govern the requested names. */
void rights_ask(
	const struct daemon *daemon, fuse_req_t req, const struct spec *spec, struct actor *who)
{
	char all[SPEC_MAX + 1], name[NAME_MAX_LEN + 1];
	const char *names = all;

	rights_names(daemon, spec, all);
	rights_note(daemon, req, all, who);
	if (who->barred || !*spec->ignore)
		return;
	names_complete(daemon, *spec, all); /* the freeze of a pool stops requests for its slots */
	who->privileged = request_privileged(daemon, req);
	who->group = (struct group_note){0};
	while (!who->group.member && names_next(&names, name))
		for (const struct freeze *each = NULL; !who->group.member &&
			(each = freeze_next(daemon->host.engine, name, each));)
			if (strcmp(each->key.label, spec->ignore) == 0)
				who->group = rights_to_freeze(daemon, req, each->key.name);
	for (names = all; !who->group.member && names_next(&names, name);)
		who->group = rights_to_freeze(daemon, req, name);
}

bool rights_matter(const struct daemon *daemon)
{
	return entry_next(node_find(daemon->host.engine, NODE_DECLARED), "") != NULL;
}

static void return_release(struct daemon *daemon, struct handle *handle)
{
	(void)daemon;
	free(handle);
}

/* Leaves a marker with the token of a withdrawn grant in the carry's table of open files. The refusal is sent before
 * the withdrawal is logged, so after a crash in between the next server must end the grant. The marker counts as an
 * undelivered file, so it is removed after the next append to the log. */
static void return_note(struct daemon *daemon, uint64_t token)
{
	static const struct handle_type type = {.release = return_release};
	const struct carry_file filled = {.kind = CARRY_LEASE, .token = token, .undelivered = true};
	struct handle *handle = malloc(sizeof(*handle));
	struct carry_file *file = handle ? carry_file_add(&daemon->carry, &filled, 0) : NULL;

	if (!file) {
		free(handle);
		return;
	}
	handle_init(handle, &type);
	handle_revive(handle, file);
	daemon->undelivered++;
}

bool rights_is_return(const struct carry_file *file)
{
	return file->kind == CARRY_LEASE && !file->inode;
}

void rights_return(struct daemon *daemon, uint64_t claim)
{
	if (daemon->host.backend->single)
		return_note(daemon, engine_token(daemon->host.engine, claim));
	host_step(&daemon->host,
		&(struct event){.kind = EVENT_WITHDRAW, .id = claim, .reason = REASON_DECLARED});
	host_step(&daemon->host, &(struct event){.kind = EVENT_CLOSE, .id = claim});
}
