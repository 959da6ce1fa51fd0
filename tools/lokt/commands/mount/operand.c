/* See operand.h. */
#include "operand.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/output.h"
#include "base/system.h"
#include "core/base/password.h"
#include "launch.h"

/* Returns true if loktfs judges that `word` is a stray part of the options, as when a space was typed instead of a
 * comma. loktfs then prints the error. The first `len` bytes of `options` came before `word` on the command line. */
static bool continues(const char *options, int len, const char *word)
{
	static char before[LAUNCH_OPTIONS], unused[LAUNCH_OPTIONS];

	snprintf(before, sizeof(before), "%.*s", len, options);
	return program_call(
		       ARGV("loktfs", "--options", "-o", options + len, "-o", before, word, "/"),
		       unused, sizeof(unused), false) == CODE_USAGE;
}

bool operand_accept(const struct args *args, const char *flag, const char *options)
{
	const char *text = args->operands[0];
	const bool is_new = access(text, F_OK) != 0 && errno == ENOENT;
	char needle[16], shown[PASSWORD_HIDE_ROOM];

	snprintf(needle, sizeof(needle), " %.12s ", text);
	if (flag)
		args_refuse(args, "DIR is given twice; leave --mount out");
	else if (is_new && text[strcspn(text, "=/")] == '=')
		args_refuse(args, "'%s' is no DIR; options follow -o", password_hide(text, shown));
	else if (is_new && strstr(" status list ls help start stop restart boot ", needle))
		args_refuse(
			args, "it has no subcommands; for a folder of that name write ./%s", text);
	else
		return !is_new || !args->listed || !continues(options, args->listed, text);
	return false;
}
