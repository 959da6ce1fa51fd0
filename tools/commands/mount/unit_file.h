/* Names systemd's units, and writes their files. */
#ifndef TOOLS_UNIT_FILE_H
#define TOOLS_UNIT_FILE_H

#include <stdbool.h>
#include <stdio.h>

#include "core/base/linux.h"

#define UNIT_ROOM (INSTANCE_MAX + 32)

/* Writes the name of a unit for the mount point `point`. Returns NULL if the name would be too long. */
const char *unit_name(char unit[UNIT_ROOM], const char *prefix, const char *point);

/* Opens a file for writing, and creates its folder. Returns NULL with errno set. */
FILE *unit_file_create(char *path);

/* Writes text for the inside of double quotes. systemd expands variables in a `command`, so there $ is escaped too. */
void unit_file_quote(FILE *file, const char *text, bool command);

/* Syncs and closes a file from unit_file_create(), which may be NULL. Returns false after a message. */
bool unit_file_finish(FILE *file, const char *path);

#endif
