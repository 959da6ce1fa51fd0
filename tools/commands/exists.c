/* lokt exists: whether anybody holds a lock. */
#include "base/commands.h"

#include <errno.h>
#include <stdbool.h>
#include <stdio.h>

#include "base/args.h"
#include "client/cluster.h"
#include "base/json.h"
#include "client/mount.h"
#include "client/name.h"
#include "base/output.h"
#include "explain/refusal.h"
#include "client/target.h"

int exists_main(int argc, char **argv)
{
	const char *where = NULL;
	bool json = false, held;
	const struct flag flags[] = {
		{FLAG("json", FLAG_ON, &json, NULL, "print the answer as JSON")},
		FLAG_MOUNT(&where),
	};
	struct args args = {.command = "exists",
		.synopsis = "NAME|PATH [--json]",
		.about =
			"Exits with 0 if the lock is held, with 3 if it is not, with 1 if that is\n"
			"unknown. Prints nothing but errors.\n" TARGET_HELP,
		.flags = flags,
		.nflags = sizeof(flags) / sizeof(flags[0])};
	struct target target;
	cJSON *status;
	int code;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	code = target_settle(&target, &args, name_accept, where);
	if (code != CODE_OK)
		return code;
	if (cluster_confirm(&target.mount, target.name) == CURRENT_UNKNOWN)
		return CODE_ERROR;
	status = mount_status(&target.mount, target.name);
	if (!status)
		return refusal_say(&target.mount, DEED_READ, target.name, errno, 0);
	held = json_is(status, "state", "held");
	if (json) {
		json_begin("name", target.name);
		printf(",\"exists\":%s}\n", held ? "true" : "false");
	}
	cJSON_Delete(status);
	return output_end(held ? CODE_OK : CODE_NOT_FOUND);
}
