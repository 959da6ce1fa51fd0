/* See unit_file.h. The rules for quoting text in a unit file are in systemd.syntax(7) and systemd.service(5). */
#include "unit_file.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "base/output.h"
#include "base/system.h"

const char *unit_name(char unit[UNIT_ROOM], const char *prefix, const char *point)
{
	const bool fits = instance_escape(stpcpy(unit, prefix), point);

	text_append(unit, UNIT_ROOM, ".service");
	return fits ? unit : NULL;
}

void unit_file_quote(FILE *file, const char *text, bool command)
{
	for (; *text; text++)
		if (*text == '%' || (command && *text == '$'))
			fprintf(file, "%c%c", *text, *text);
		else if ((unsigned char)*text < ' ' || *text == '"' || *text == '\\')
			fprintf(file, "\\x%02x", (unsigned char)*text);
		else
			fputc(*text, file);
}

FILE *unit_file_create(char *path)
{
	char *slash = strrchr(path, '/');

	*slash = '\0';
	folder_make(path, 0755);
	*slash = '/';
	FILE *file = fopen(path, "r+e");

	if (!file)
		file = fopen(path, "we");
	return file;
}

bool unit_file_finish(FILE *file, const char *path)
{
	const bool written = file && fflush(file) == 0 &&
		ftruncate(fileno(file), ftello(file)) == 0 && fsync(fileno(file)) == 0;

	if (!written)
		say("cannot write %s: %s", path, strerror(errno));
	if (file)
		fclose(file);
	return written;
}

void unit_file_restore(char *path, const char *earlier)
{
	if (!earlier) {
		unlink(path);
		return;
	}
	FILE *file = unit_file_create(path);

	if (file)
		fputs(earlier, file);
	unit_file_finish(file, path);
}
