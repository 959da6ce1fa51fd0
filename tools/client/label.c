/* See label.h. */
#include "label.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "base/args.h"
#include "base/output.h"
#include "core/base/run_label.h"

static const char allowed[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
			      "0123456789._:-";

/* What stands in the environment; NULL if nothing does. */
static const char *variable(const char *name)
{
	const char *text = getenv(name);

	return text && *text ? text : NULL;
}

/* Copies text into `room` bytes, with '_' for each character that a label cannot have. */
static void label_make(char *out, size_t room, const char *text)
{
	const size_t len = strnlen(text, room - 1);

	*(char *)mempcpy(out, text, len) = '\0';
	for (char *at = out; *(at += strspn(at, allowed));)
		*at = '_';
}

bool label_is_valid(const char *text)
{
	const size_t len = strlen(text);

	return len > 0 && len < LABEL_ROOM && strspn(text, allowed) == len;
}

bool label_choose(const struct args *args, const char *flag, char out[LABEL_ROOM])
{
	const char *from = flag ? flag : variable("LOKT_OWNER");

	if (!from)
		from = variable("LOKT_AGENT_ID");
	if (flag && !label_is_valid(flag)) {
		args_refuse(args, "--owner takes 1 to %d of A-Z a-z 0-9 . _ : -, not '%s'",
			LABEL_ROOM - 1, flag);
		return false;
	}
	label_make(out, LABEL_ROOM, from ? from : "");
	return true;
}

int label_for_run(char out[LABEL_ROOM], const char *base)
{
	uint64_t number;

	if (getrandom(&number, sizeof(number), 0) < 0)
		return errno;
	label_make(out, LABEL_ROOM - RUN_LEN, base);
	text_append(out, LABEL_ROOM, RUN_MARK "%0*" PRIx64, RUN_DIGITS,
		number >> (64 - 4 * RUN_DIGITS));
	return 0;
}

bool label_is_run(const char *label, const char *base)
{
	const size_t len = strlen(label);
	char own[LABEL_ROOM];

	if (!label_has_run(label))
		return false;
	label_make(own, LABEL_ROOM - RUN_LEN, base ? base : "");
	return !base || (strlen(own) == len - RUN_LEN && strncmp(label, own, len - RUN_LEN) == 0);
}

size_t label_base_len(const char *label)
{
	return strlen(label) - (label_is_run(label, NULL) ? RUN_LEN : 0);
}
