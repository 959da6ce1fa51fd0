/* Commands: what is written to the files of the mount, against a second, plainer reading of the rule. */
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "core/base/duration.h"
#include "core/base/err.h"
#include "fuzz.h"
#include "kernel.h"

#define NO_TTL UINT64_MAX
#define ANY_ERROR (-1)
#define COMMAND_MAX 4000
#define BLANKS " \t\n\v\f\r"

enum file { FILE_LOCK, FILE_LEASE, FILE_FREEZE, FILE_RENEW, FILES };

/* The milliseconds of a unit, 0 if the word is none. ISO 8601 has a letter for each. */
static uint64_t plain_unit(const char *word)
{
	static const char *const words[] = {" ms msec msecs millisecond milliseconds ",
		" s sec secs second seconds ", " m min mins minute minutes ",
		" h hr hrs hour hours ", " d day days ", " w week weeks "};
	static const uint64_t worth[] = {1, 1000, 60000, 3600000, 86400000, 604800000};
	char spaced[16];

	if (strlen(word) > 12 || !*word)
		return 0;
	snprintf(spaced, sizeof(spaced), " %s ", word);
	for (int i = 0; i < 6; i++)
		if (strcasestr(words[i], spaced))
			return worth[i];
	return 0;
}

/* The fraction behind a point, in billionths. */
static uint64_t plain_fraction(const char *digits, size_t len)
{
	char nine[10] = "000000000";

	memcpy(nine, digits, len < 9 ? len : 9);
	return strtoull(nine, NULL, 10);
}

/* Reads a number with its unit at `*text`. Returns false if there is none. */
static bool plain_term(const char **text, bool iso, uint64_t *unit, double *ms)
{
	const char *digits = *text;
	size_t len = strspn(digits, "0123456789"), part = 0;
	char word[COMMAND_MAX + 1];

	*text += len;
	if (**text == '.' && len > 0) {
		part = strspn(*text + 1, "0123456789");
		*text += 1 + part;
	}
	const uint64_t fraction = plain_fraction(*text - part, part);

	if (!iso && !**text && *unit == UINT64_MAX) {
		*unit = 1000;
	} else {
		*text += strspn(*text, BLANKS);
		size_t letters = strcspn(*text, BLANKS "0123456789");

		if (iso && letters > 1)
			letters = 1;
		memcpy(word, *text, letters);
		word[letters] = '\0';
		*text += letters;
		*text += strspn(*text, BLANKS);
		*unit = plain_unit(word);
	}
	*ms = strtod(digits, NULL) > 1e10 ? 1e10
					  : (double)(strtoull(digits, NULL, 10) * *unit +
						    (fraction * *unit + 500000000) / 1000000000);
	return len > 0 && *unit > 0;
}

/* Cuts the blanks off both ends, and a byte-order mark. */
static char *plain_trim(char *text, size_t *len)
{
	char *end = text + *len;

	if (strncmp(text, "\xef\xbb\xbf", 3) == 0)
		text += 3;
	text += strspn(text, BLANKS);
	while (end > text && end[-1] && strchr(BLANKS, end[-1]))
		*--end = '\0';
	*len = (size_t)(end - text);
	return text;
}

/* A duration by a plainer reading. Returns false if it is none. */
static bool plain_duration(const char *text, uint64_t *ms)
{
	char copy[COMMAND_MAX + 1];
	size_t len = strlen(text);
	const char *rest;
	uint64_t last = UINT64_MAX, unit = UINT64_MAX;
	double sum = 0, part;
	bool iso, date;

	*ms = 0;
	strcpy(copy, text);
	rest = plain_trim(copy, &len);
	iso = date = *rest == 'P' || *rest == 'p';
	rest += iso;
	do {
		if (date && (*rest == 'T' || *rest == 't')) {
			date = false;
			last = 86400000;
			rest++;
		}
		if (!plain_term(&rest, iso, &unit, &part) || unit >= last ||
			(date && unit < 86400000))
			return false;
		last = unit;
		sum += part;
	} while (*rest);
	if (sum > (double)DURATION_MAX_MS)
		return false;
	*ms = (uint64_t)sum;
	return true;
}

/* Both readings of a duration agree. */
static void duration_check(const char *data, size_t size)
{
	char text[COMMAND_MAX + 1];
	uint64_t plain, ms = 0;

	if (size > COMMAND_MAX || memchr(data, '\0', size))
		return;
	memcpy(text, data, size);
	text[size] = '\0';
	CHECK((duration_parse(data, size, &ms) == OK) == plain_duration(text, &plain));
	CHECK(ms == plain || ms == 0);
}

/* Returns true if a duration longer than `least` begins the text, and a mark follows its unit. */
static bool has_marked_duration(const char *text, size_t least)
{
	char start[256];
	uint64_t ms;

	for (size_t end = least + 1; end < strlen(text); end++) {
		snprintf(start, end + 1, "%s", text);
		if (isalpha((unsigned char)text[end - 1]) && ispunct((unsigned char)text[end]) &&
			plain_duration(start, &ms))
			return true;
	}
	return false;
}

/* What the daemon has to say of the line of a freeze or a lease: the longest TTL, then blanks and a reason. */
static int freeze_expected(const char *text, size_t len)
{
	char ttl[256], copy[256];
	uint64_t ms;

	for (size_t end = len; end > 0 && len < sizeof(ttl) && strlen(text) == len; end--) {
		if (end < len && !strchr(" \t\r\n", text[end]))
			continue;
		snprintf(ttl, end + 1, "%s", text);
		if (strcmp(ttl, "default") != 0 && !(plain_duration(ttl, &ms) && ms > 0))
			continue;
		if (has_marked_duration(text, end))
			return EINVAL;
		text += end + strspn(text + end, " \t\r\n");
		for (len = strlen(text); len && strchr(" \t\r\n", text[len - 1]);)
			len--;
		snprintf(copy, len + 1, "%s", text);
		if (len &&
			(isdigit((unsigned char)ttl[end - 1]) || plain_duration(copy, &ms) ||
				strncasecmp(copy, "and ", 4) == 0))
			return EINVAL; /* a slip, and no reason */
		return len > DETAIL_MAX ? EINVAL : 0;
	}
	return EINVAL;
}

/* What the daemon has to say of the text after the word `reason`. */
static int reason_expected(char *text, size_t len)
{
	if (strlen(text) != len || plain_trim(text, &len) == text)
		return EINVAL;
	return len > 0 && len <= 127 ? 0 : EINVAL;
}

/* Returns true if a text is this word, a space, and a number in a range without leading zeros. */
static bool is_numbered(const char *text, const char *word, int least, int most)
{
	char right[32];

	for (int number = least; number <= most; number++) {
		snprintf(right, sizeof(right), "%s %d", word, number);
		if (strcmp(text, right) == 0)
			return true;
	}
	return false;
}

static bool is_outcome(const char *text)
{
	if (strncmp(text, "outcome ", 8) == 0)
		text += 8 + strspn(text + 8, BLANKS);
	return is_numbered(text, "exit", 0, 255) || is_numbered(text, "signal", 1, 64);
}

/* Returns the length of a last line that reports a failure, with its newline, or 0. */
static size_t failure_len(const char *data, size_t size)
{
	const char *before = data[size - 1] == '\n' ? memrchr(data, '\n', size - 1) : NULL;
	const size_t len = before ? (size_t)(data + size - 1 - before) : 0;
	char line[16] = "";

	if (len == 0 || len > sizeof(line) || memchr(before, '\0', len))
		return 0;
	memcpy(line, before + 1, len - 1);
	return is_numbered(line, "exit", 1, 255) || is_numbered(line, "signal", 1, 64) ? len : 0;
}

/* Returns the errno expected for a write that begins with `reason`, or 0. A lock accepts a last line such as "exit 3" in the
 * same write, and a lease refuses it. */
static int joined_expected(enum file file, const char *data, size_t size)
{
	size_t len = size - failure_len(data, size);
	char copy[COMMAND_MAX + 1] = "";

	if (len < size && file == FILE_LEASE)
		return EINVAL;
	char *text = plain_trim(memcpy(copy, data, len), &len);

	return reason_expected(text + 6, len - 6);
}

/* What the daemon has to say of a command to `renew` with a token. This reads only the early outcome of the story's own hold. */
static int grant_expected(const char *text, size_t len)
{
	static const char own[] = "a@token=1 outcome ";

	if (strncmp(text, own, strlen(own)) != 0)
		return ANY_ERROR;
	return strlen(text) == len && is_outcome(strchr(text, ' ') + 1) ? 0 : EINVAL;
}

/* What the daemon has to say of this command, an errno; `ttl_ms`: what it sets, NO_TTL for none said. */
static int expected(enum file file, const char *data, size_t size, uint64_t *ttl_ms)
{
	char copy[COMMAND_MAX + 1], *text, *rest;
	size_t len = size;

	*ttl_ms = NO_TTL;
	memcpy(copy, data, len);
	copy[len] = '\0';
	rest = text = plain_trim(copy, &len);
	if ((file == FILE_LOCK || file == FILE_LEASE) && strncmp(text, "reason", 6) == 0)
		return joined_expected(file, data, size);
	if (file == FILE_LOCK && strlen(text) == len && is_outcome(text))
		return 0;
	if (file == FILE_RENEW && memmem(text, strcspn(text, " "), "@token=", 7))
		return grant_expected(text, len);
	if (file == FILE_RENEW) {
		int err = name_check(text, strcspn(text, " "));

		if (memchr(text, '\0', len))
			return EINVAL;
		if (err != OK)
			return err == ERR_TOO_LONG ? ENAMETOOLONG : EINVAL;
		rest += strcspn(text, " ");
	} else if (file == FILE_LOCK) {
		if (strncmp(text, "renew", 5) != 0)
			return EINVAL;
		rest += 5;
	} else if (len == 0) {
		return 0;
	}
	if (file == FILE_LEASE && memchr(text, '\n', len))
		return EINVAL;
	if (file == FILE_FREEZE || file == FILE_LEASE)
		return freeze_expected(text, len);
	if (strlen(text) != len)
		return EINVAL;
	if (*rest == '\0')
		return 0;
	if (*rest++ != ' ')
		return EINVAL;
	return plain_duration(rest, ttl_ms) && *ttl_ms > 0 ? 0 : EINVAL;
}

/* The story: open the file, write, read what became of it. */
struct story {
	enum file file;
	const char *data;
	size_t size;
	int stage;
	struct asked *asked; /* the last */
};

static struct asked *name_ask(
	struct kernel *kernel, uint32_t opcode, uint64_t dir, const char *name)
{
	struct fuse_create_in in = {.flags = O_RDWR | O_CREAT | O_EXCL | 0100000};
	char body[sizeof(in) + 8];
	size_t len = opcode == FUSE_CREATE ? sizeof(in) : 0;

	memcpy(body, &in, len);
	strcpy(body + len, name);
	return kernel_ask(kernel, opcode, dir, body, len + strlen(name) + 1);
}

static struct asked *open_ask(struct kernel *kernel, uint64_t node, uint32_t flags)
{
	const struct fuse_open_in in = {.flags = flags | 0100000};

	return kernel_ask(kernel, FUSE_OPEN, node, &in, sizeof(in));
}

static struct asked *write_ask(struct kernel *kernel, const struct story *story)
{
	const struct opened *opened = &kernel->opened[kernel->n_opened - 1];
	struct fuse_write_in in = {.fh = opened->fh, .size = (uint32_t)story->size};
	char body[sizeof(in) + COMMAND_MAX];

	memcpy(body, &in, sizeof(in));
	memcpy(body + sizeof(in), story->data, story->size);
	return kernel_ask(kernel, FUSE_WRITE, opened->node, body, sizeof(in) + story->size);
}

static struct asked *read_ask(struct kernel *kernel)
{
	const struct fuse_read_in in = {.fh = kernel->opened[0].fh, .size = 4096};

	return kernel_ask(kernel, FUSE_READ, kernel->opened[0].node, &in, sizeof(in));
}

/* The hold has the TTL that was written, if one was. */
static void ttl_check(const struct kernel *kernel, uint64_t ttl_ms)
{
	char member[64], line[4096];

	CHECK(kernel->reply_len < sizeof(line));
	memcpy(line, kernel->reply, kernel->reply_len);
	line[kernel->reply_len] = '\0';
	if (ttl_ms == NO_TTL)
		strcpy(member, "\"ttl_ms\":null");
	else
		sprintf(member, "\"ttl_ms\":%llu,", (unsigned long long)ttl_ms);
	CHECK(strstr(line, member));
}

/* What was written was taken as it should have been. */
static void write_check(const struct kernel *kernel, const struct story *story)
{
	uint64_t ttl_ms;
	int error = expected(story->file, story->data, story->size, &ttl_ms);

	CHECK(story->asked->answered);
	if (error == 0 &&
		story->file == FILE_RENEW) /* there may be nothing of that name to renew */
		CHECK(story->asked->error == 0 || story->asked->error == ENOENT ||
			story->asked->error == EPERM);
	else
		CHECK(story->asked->error == error || error == ANY_ERROR);
	if (story->asked->error == 0) {
		struct fuse_write_out out;

		memcpy(&out, kernel->reply, sizeof(out));
		CHECK(out.size == story->size);
	}
}

/* Opens what is written to: `a` is a lock, always held, so that `renew` has something to renew. */
static struct asked *stage_begin(struct kernel *kernel, const struct story *story)
{
	switch (story->stage) {
	case 0: return kernel_hello(kernel);
	case 1: return name_ask(kernel, FUSE_LOOKUP, INODE_LOCKS, "a");
	case 2: return open_ask(kernel, kernel->nodes[0], O_RDWR);
	case 3:
		switch (story->file) {
		case FILE_LEASE: return name_ask(kernel, FUSE_CREATE, INODE_LEASES, "b");
		case FILE_FREEZE: return name_ask(kernel, FUSE_CREATE, INODE_FREEZES, "c");
		case FILE_RENEW: return open_ask(kernel, INODE_RENEW, O_WRONLY);
		default: return read_ask(kernel);
		}
	case 4: return write_ask(kernel, story);
	case 5: return read_ask(kernel);
	default: return NULL;
	}
}

static enum turn story_next(struct kernel *kernel)
{
	struct story *story = kernel->story;
	uint64_t ttl_ms;

	if (story->asked && !story->asked->answered)
		return TURN_PAUSE;
	CHECK(!story->asked || story->asked->error == 0 || story->stage == 5);
	if (story->stage == 5)
		write_check(kernel, story);
	if (story->stage == 6 && expected(story->file, story->data, story->size, &ttl_ms) == 0 &&
		story->file == FILE_LOCK)
		ttl_check(kernel, ttl_ms);
	story->asked = stage_begin(kernel, story);
	story->stage++;
	return story->asked ? TURN_REQUEST : TURN_END;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct kernel kernel;
	struct story story = {.data = (const char *)data + 1, .size = size - 1};

	duration_check((const char *)data, size);
	if (size < 2 || story.size > COMMAND_MAX) /* the kernel sends no empty ones */
		return 0;
	story.file = data[0] % FILES;
	kernel_run(&kernel, story_next, &story);
	return 0;
}
