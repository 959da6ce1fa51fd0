/* See saved.h. */
#include "saved.h"

#include <ctype.h>
#include <string.h>

#define BOM "\xef\xbb\xbf"
#define DOS_END '\x1a' /* Ctrl-Z, which the DOS command COPY appends when it joins files */

static bool begins(const char *line, const char *with)
{
	return strncmp(line, with, strlen(with)) == 0;
}

char *saved_trim(char *line, size_t *len)
{
	char *end = line + *len;

	while (begins(line, BOM))
		line += strlen(BOM);
	while (line < end && isspace((unsigned char)*line))
		line++;
	while (end > line && (isspace((unsigned char)end[-1]) || end[-1] == DOS_END))
		end--;
	*end = '\0';
	*len = (size_t)(end - line);
	return line;
}

bool saved_is_cut(const char *line, size_t len)
{
	return *line == '{' && strlen(line) == len && line[len - 1] != '}';
}

const char *saved_fault(const char *line, size_t len)
{
	if (begins(line, "\x1f\x8b") || begins(line, "\x28\xb5\x2f\xfd") || begins(line, "BZh") ||
		begins(line, "\3757zXZ") || begins(line, "PK\3\4"))
		return "the file is compressed; unpack it, or pipe it into lokt audit verify -";
	if (begins(line, "\xff\xfe") || begins(line, "\xfe\xff") ||
		(len > 3 && (line[0] == '{' ? !line[1] : !line[0] && line[1] == '{')))
		return "the file is in UTF-16 or UTF-32; convert it to UTF-8 with iconv";
	if (strstr(line, "}\r"))
		return "its lines end with CR alone; convert those to LF";
	if (strcmp(line, "{") == 0 || begins(line, "[") || strstr(line, "\"h\": "))
		return "the JSON was reformatted, and hashes cover the exact bytes; verify an unchanged copy";
	if (begins(line, "{\"event\":\"missed\""))
		return "the reader that saved this stream missed lines here; verify each part alone";
	if (len > 0 && *line != '{')
		return "it does not end with its hash, and is no JSON event; verify an unchanged copy of audit.jsonl";
	if (strstr(line, "\"h\":\""))
		return "it does not end with its hash: members were reordered, or text was added";
	return "it does not end with its hash";
}

const char *saved_hint(const char *line)
{
	if (strstr(line, "\r{"))
		return "; its lines end with CR alone, so convert those to LF";
	if (!begins(line, "{\"seq\":"))
		return "; it does not begin with seq, so a tool may have rewritten it";
	for (; *line; line++)
		if ((unsigned char)*line > 127)
			return "; it has non-ASCII text, so check that the file is still in UTF-8";
	return "";
}
