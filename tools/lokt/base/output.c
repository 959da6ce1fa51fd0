/* See output.h. */
#include "output.h"

#include <errno.h>
#include <langinfo.h>
#include <locale.h>
#include <poll.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "core/base/text.h"
#include "core/base/utf8.h"
#include "core/base/word.h"
#include "core/base/wrap.h"
#include "str.h"

#define WIDTH_DEFAULT 80

static const char *advised_mount;
static bool prints_json;
static bool keeps_marks;
static int lost_errno; /* why a flush of standard output has failed; 0 if none has */

/* Cleans as text_clean() does, but leaves the control characters in `kept`. */
static void text_clean_but(char *text, const char *kept)
{
	for (const char *from = text, *end = text; *from; from = end) {
		const int32_t code = utf8_next(&end);

		if ((code >= 0x20 && code < 0x7f) || letter_is_safe(code) || strchr(kept, *from))
			while (from < end)
				*text++ = *from++;
		else
			*text++ = '?';
	}
	*text = '\0';
}

void text_clean(char *text)
{
	text_clean_but(text, "");
}

void text_append(char *text, size_t room, const char *format, ...)
{
	size_t len = strlen(text);
	va_list args;

	va_start(args, format);
	vsnprintf(text + len, room - len, format, args);
	va_end(args);
}

bool text_append_whole(char *text, size_t room, const char *format, ...)
{
	const size_t len = strlen(text);
	va_list args;
	bool fits;

	va_start(args, format);
	fits = (size_t)vsnprintf(text + len, room - len, format, args) < room - len;
	va_end(args);
	if (!fits)
		text[len] = '\0';
	return fits;
}

bool text_append_words(char *text, size_t room, char *const *words)
{
	char word[WORD_QUOTED];

	for (; *words; words++)
		if (strlen(*words) >= PATH_MAX ||
			!text_append_whole(
				text, room, " %s", **words ? word_quote(word, *words) : "''"))
			return false;
	return true;
}

static size_t terminal_columns(FILE *stream)
{
	struct winsize size = {0};
	const int earlier = errno;

	ioctl(fileno(stream), TIOCGWINSZ, &size);
	errno = earlier;
	return size.ws_col;
}

static void marked_print(FILE *stream, char *marked, size_t columns, size_t used, size_t indent)
{
	struct text lines = {0};

	message_wrap(&lines, marked, columns, used, indent);
	if (lines.failed)
		fprintf(stream, "%s\n", marks_replace(marked, ' '));
	else
		fwrite(lines.data, 1, lines.len, stream);
	text_finish(&lines);
}

void wrapped_print(FILE *stream, const char *line, size_t width, size_t used, size_t indent)
{
	char *marked = width > 0 ? strdup(line) : NULL;

	if (!marked) {
		fprintf(stream, "%s\n", line);
		return;
	}
	offers_mark(marks_replace(marked, ' '));
	marked_print(stream, marked, width, used, indent);
	free(marked);
}

void message_print(FILE *stream, size_t indent, const char *message)
{
	wrapped_print(stream, message, terminal_columns(stream), indent, indent);
}

/* Returns the formatted text after `prefix`, cleaned, with its marks. The caller frees it. Returns NULL, after a message, if
 * memory runs out. */
__attribute__((format(printf, 2, 0))) static char *message_format(
	const char *prefix, const char *format, va_list args)
{
	char *text = marked_format(format, args), *message = NULL;

	if (text && asprintf(&message, "%s%s", prefix, text) < 0)
		message = NULL;
	free(text);
	if (message) {
		offers_mark(message);
		text_clean_but(message, MARKS);
	} else {
		fputs("lokt: out of memory\n", stderr);
	}
	return message;
}

void output_keep_marks(void)
{
	keeps_marks = true;
}

void say(const char *format, ...)
{
	va_list args;

	output_flush();
	va_start(args, format);
	char *message = message_format("lokt: ", format, args);

	va_end(args);
	if (message && keeps_marks)
		fprintf(stderr, "%s\n", message);
	else if (message)
		marked_print(stderr, message, terminal_columns(stderr), 0, 0);
	free(message);
}

void say_result(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	char *message = message_format("", format, args);

	va_end(args);
	if (message)
		puts(marks_replace(message, ' '));
	free(message);
}

void output_set_json(void)
{
	prints_json = true;
}

bool hints_are_wanted(void)
{
	return !prints_json && isatty(STDERR_FILENO);
}

void advice_set_mount(const char *mount)
{
	advised_mount = mount;
}

const char *advice_lokt(void)
{
	static char words[sizeof("lokt --mount ") + WORD_QUOTED];

	if (!advised_mount || !*advised_mount)
		return "lokt";
	word_quote(stpcpy(words, "lokt --mount "), advised_mount);
	return words;
}

/* Returns `advice` with advice_lokt() for the "lokt" at `offset`. It offers the same commands. */
static const char *advice_adapt(const char *advice, int offset)
{
	char *marked = marks_replace(strdupa(advice), '?'), *adapted;

	offers_mark(marked);
	if (asprintf(&adapted, "%.*s%s%s", offset, marked, advice_lokt(),
		    marked + offset + strlen("lokt")) < 0)
		adapted = NULL;
	return offer_keep(memory_require(adapted));
}

void advice_copy(char *out, size_t room, const char *advice)
{
	const char *at = strncmp(advice, "lokt ", 5) == 0 ? advice : strstr(advice, " lokt ");

	*out = '\0';
	if (at && *at == ' ')
		at++;
	if (!at || strncmp(at, "lokt mount", 10) == 0 ||
		!text_append_whole(out, room, "%s", advice_adapt(advice, (int)(at - advice))))
		text_append(out, room, "%s", advice);
}

void output_flush(void)
{
	if (fflush(stdout) != 0)
		lost_errno = errno;
}

int output_end(int code)
{
	const int earlier = errno; /* of a write that has failed within printf() */

	output_flush();
	if (!ferror(stdout))
		return code;
	say("standard output: %s", strerror(lost_errno ? lost_errno : earlier));
	clearerr(stdout);
	return CODE_ERROR;
}

void output_warn(void)
{
	struct pollfd hangup = {.fd = STDOUT_FILENO};

	if (poll(&hangup, 1, 0) == 0)
		output_end(CODE_OK);
}

bool output_colour(FILE *stream)
{
	const char *no = getenv("NO_COLOR"), *term = getenv("TERM");

	return isatty(fileno(stream)) && !(no && *no) && term && *term && strcmp(term, "dumb") != 0;
}

size_t output_width(void)
{
	const char *columns = getenv("COLUMNS");
	const long wanted = columns ? strtol(columns, NULL, 10) : 0;
	struct winsize size;

	if (prints_json || ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) < 0)
		return 0;
	if (size.ws_col > 0)
		return size.ws_col;
	return wanted > 0 && wanted <= UINT16_MAX ? (size_t)wanted : WIDTH_DEFAULT;
}

bool output_is_utf8(void)
{
	const locale_t locale = newlocale(LC_CTYPE_MASK, "", (locale_t)0);
	const bool utf8 = locale && strcmp(nl_langinfo_l(CODESET, locale), "UTF-8") == 0;

	if (locale)
		freelocale(locale);
	return utf8;
}
