/* See wrap.h. */
#include "wrap.h"

#include <ctype.h>
#include <string.h>

#include "text.h"
#include "utf8.h"
#include "word.h"

#define COMMAND_INDENT 4
#define LOWER "abcdefghijklmnopqrstuvwxyz"
#define PUNCTUATION ",;:.)"

/* The programs that messages suggest. The first group takes an ordinary word as its first argument. The names of the second
 * also occur in sentences, so they begin a command only before an option, a path or the like. */
#define PROGRAMS_WITH_WORD " lokt sudo ssh systemctl etcdctl modprobe sysctl "
#define PROGRAMS_WITH_OPTION                                                                       \
	" loktfs fusermount3 flock mount umount crontab @reboot export echo kill ln mv rm rmdir "
#define PROGRAMS_WITH_PATH " lokt loktfs fusermount3 " /* these may be outside the user's PATH */

struct sheet {
	struct text *out;
	size_t columns, indent;
	size_t used; /* the columns of the current line, after the indent */
};

/* ---- reading the message ---- */

/* Without a locale the width of a letter is a guess. It errs towards too wide, which only makes a line shorter. */
static size_t width_of(const char *from, const char *to)
{
	size_t width = 0;

	while (from < to) {
		const int32_t code = utf8_next(&from);
		const bool is_punctuation = code >= 0x2000 && code < 0x2300;

		width += code >= 0x1100 && !is_punctuation ? 2 : 1;
	}
	return width;
}

static const char *blanks_skip(const char *at)
{
	return at + strspn(at, " ");
}

/* Returns the quote that closes the one at `open`, or `open` if there is none. An apostrophe, as in "one's", closes nothing. */
static const char *quote_close(const char *open)
{
	for (const char *at = open + 1; (at = strchr(at, *open)); at++)
		if (!isalnum((unsigned char)at[1]))
			return at;
	return open;
}

static const char *word_end(const char *word)
{
	const char *at = word;

	for (; *at && *at != ' '; at++)
		if (*at == '\\' && at[1])
			at++;
		else if (strchr("'\"", *at) && (at == word || !isalnum((unsigned char)at[-1])))
			at = quote_close(at);
	return at;
}

static const char *word_after(const char *word)
{
	return blanks_skip(word_end(word));
}

/* Returns true for a word of a sentence, as opposed to an option, a path, a number or a PLACEHOLDER. */
static bool is_ordinary(const char *word)
{
	const char *end = word + strspn(word, LOWER);

	return *word == '(' || end + strspn(end, PUNCTUATION) == word_end(word);
}

static bool is_option(const char *word)
{
	return word[0] == '-' && word[1] != ' ';
}

/* Returns true if `list` has the text from `from` to `to`, between blanks. */
static bool is_listed(const char *from, const char *to, const char *list)
{
	char needle[WORD_MAX + 3] = " ";

	if (to <= from || to - from > WORD_MAX)
		return false;
	strcpy(mempcpy(needle + 1, from, (size_t)(to - from)), " ");
	return strstr(list, needle) != NULL;
}

/* Returns true if the word is the path of a program, with or without quotes. The mount point /mnt/lokt looks like one too, so
 * the next word decides. */
static bool path_is_command(const char *word)
{
	const char *end = word_end(word), *next = blanks_skip(end), *name;

	if (*word == '\'' && end[-1] == '\'')
		end--;
	for (name = end; name > word && name[-1] != '/';)
		name--;
	return is_listed(name, end, PROGRAMS_WITH_PATH) &&
		(is_option(next) || is_listed(next, word_end(next), " mount unmount "));
}

static bool is_command(const char *word)
{
	if (is_listed(word, word_end(word), PROGRAMS_WITH_WORD))
		return *word_after(word) != '\0';
	if (is_listed(word, word_end(word), PROGRAMS_WITH_OPTION))
		return !is_ordinary(word_after(word));
	return path_is_command(word);
}

/* Returns the end of an offered command, which includes a ';' before the next clause. */
static const char *command_end(const char *word)
{
	for (;; word = word_after(word)) {
		const char *end = word_end(word), *next = blanks_skip(end);

		if (!*next || *next == '(' || (end[-1] == ';' && !is_command(next)))
			return end;
	}
}

/* Returns the end of the word that closes the parenthesis at `word`. If there is none, it returns the end of `word`. */
static const char *aside_end(const char *word)
{
	for (const char *at = word; *word == '(' && *at; at = word_after(at))
		if (memchr(at, ')', (size_t)(word_end(at) - at)))
			return word_end(at);
	return word_end(word);
}

/* Returns true if the word after `word` seems to be a further argument, and not the rest of the sentence. */
static bool argument_follows(const char *word)
{
	return !strchr(PUNCTUATION, word_end(word)[-1]) && !is_ordinary(word_after(word));
}

/* Returns the end of the words that must share a line with `word`: an option and its value, a command that a sentence
 * mentions, or a short remark in parentheses. */
static const char *phrase_end(const char *word, size_t room)
{
	if (*word == '(' && width_of(word, aside_end(word)) <= room / 2)
		return aside_end(word);
	if (!is_command(word)) {
		const bool has_value =
			is_option(word) && argument_follows(word) && !is_option(word_after(word));

		return word_end(has_value ? word_after(word) : word);
	}
	word = word_after(word);
	while (argument_follows(word))
		word = word_after(word);
	return word_end(word);
}

/* Returns the end of a clause, which is after a ';', a full stop, or a colon that offers a command. Prefixes such as
 * "lokt: guard:" offer none. */
static const char *clause_end(const char *word, bool has_prefix)
{
	for (const char *end;; word = blanks_skip(end)) {
		end = aside_end(word);
		has_prefix &= end[-1] == ':';
		if (!*blanks_skip(end) || end[-1] == ';' || (end[-1] == '.' && end - word > 1) ||
			(end[-1] == ':' && !has_prefix && is_command(blanks_skip(end))))
			return end;
	}
}

/* ---- writing the lines ---- */

static bool sheet_has_room(const struct sheet *sheet, const char *from, const char *to)
{
	const size_t blank = sheet->used > 0;

	return sheet->indent + sheet->used + blank + width_of(from, to) <= sheet->columns;
}

/* Begins a new line, unless the current one is empty. */
static void sheet_break(struct sheet *sheet, size_t more_indent)
{
	if (sheet->used > 0)
		text_printf(sheet->out, "\n%*s", (int)(sheet->indent + more_indent), "");
	sheet->used = 0;
}

static void sheet_add(struct sheet *sheet, const char *from, const char *to)
{
	if (sheet->used > 0)
		text_put(sheet->out, " ");
	text_add(sheet->out, from, (size_t)(to - from));
	sheet->used += (sheet->used > 0) + width_of(from, to);
}

static void clause_add(struct sheet *sheet, const char *word, const char *end)
{
	const size_t room = sheet->columns - sheet->indent;

	if (!sheet_has_room(sheet, word, end))
		sheet_break(sheet, 0);
	for (const char *to; word < end; word = blanks_skip(to)) {
		to = phrase_end(word, room); /* it stops at punctuation, so within the clause */
		if (!sheet_has_room(sheet, word, to))
			sheet_break(sheet, 0);
		sheet_add(sheet, word, to);
	}
}

/* Starts a new line for a clause, and makes it a sentence: the ';' that ends the previous line becomes a full stop, and the
 * clause gets a capital. If the clause begins with a program's name or an option, both stay as they are. */
static void sentence_add(struct sheet *sheet, const char *word, const char *end)
{
	struct text *out = sheet->out;
	const bool takes_capital = sheet->used > 0 && is_ordinary(word) &&
		!is_listed(word, word_end(word), PROGRAMS_WITH_WORD PROGRAMS_WITH_OPTION);

	if (takes_capital && !out->failed && out->data[out->len - 1] == ';')
		out->data[out->len - 1] = '.';
	sheet_break(sheet, 0);
	const size_t first = out->len;

	clause_add(sheet, word, end);
	if (takes_capital && !out->failed)
		out->data[first] = (char)toupper((unsigned char)out->data[first]);
}

/* Adds a command on a line of its own, and returns the rest of the message. */
static const char *command_add(struct sheet *sheet, const char *command)
{
	const char *end = command_end(command);

	sheet_break(sheet, COMMAND_INDENT);
	sheet_add(sheet, command, end[-1] == ';' ? end - 1 : end);
	return blanks_skip(end);
}

static void clauses_add(struct sheet *sheet, const char *message)
{
	bool follows_command = false;

	for (const char *at = blanks_skip(message); *at;) {
		const char *end = clause_end(at, at == message), *next = blanks_skip(end);
		const bool offers_command = end[-1] == ':' && *next;

		if (offers_command || follows_command)
			sentence_add(sheet, at, end);
		else
			clause_add(sheet, at, end);
		at = offers_command ? command_add(sheet, next) : next;
		follows_command = offers_command;
	}
}

void message_wrap(struct text *out, const char *message, size_t columns, size_t indent)
{
	struct sheet sheet = {.out = out, .columns = columns, .indent = indent};

	if (columns <= indent || sheet_has_room(&sheet, message, message + strlen(message)))
		text_put(out, message);
	else
		clauses_add(&sheet, message);
	text_put(out, "\n");
}
