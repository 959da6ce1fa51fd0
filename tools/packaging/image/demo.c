/* Replaces `lokt demo` with an error message in the static build of lokt, which has no demos. */
#include "base/commands.h"
#include "base/output.h"

int demo_main(int argc, char **argv)
{
	(void)argc;
	(void)argv;
	say("cannot run a demo: this static lokt has none; install Lokt on the host for them");
	return CODE_ERROR;
}
