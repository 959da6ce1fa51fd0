/* lokt name: turns any text into a valid lock name. */
#include "base/commands.h"

#include <stdio.h>
#include <string.h>

#include "base/args.h"
#include "base/output.h"
#include "client/mount/name.h"

/* A single argument other than --help or -h is the text even if it begins with a dash, so that "$BRANCH" needs no
 * `--`. */
int name_main(int argc, char **argv)
{
	struct args args = {.command = "name",
		.synopsis = "TEXT",
		EXAMPLE("run one build of each branch at a time.",
			"lokt guard \"$(lokt name \"$BRANCH\")\" -- ./build.sh"),
		.about =
			"Prints a valid lock name for TEXT, and needs no mount. A valid name stays as it\n"
			"is. Any other text is sanitized, and gets a short hash to keep it distinct.\n",
		.operands = argv,
		.noperands = 1};
	char name[NAME_TEXT];
	int code;

	if ((argc != 1 || strcmp(argv[0], "--help") == 0 || strcmp(argv[0], "-h") == 0) &&
		!args_parse(&args, argc, argv, &code))
		return code;
	if (args.noperands != 1)
		return args_refuse(&args, "it takes one TEXT; put quotes around it");
	if (!*args.operands[0])
		return args_refuse(&args, "TEXT is empty; check that your variable is set");
	name_make(name, args.operands[0]);
	puts(name);
	return output_end(CODE_OK);
}
