/* Builds the names of systemd units, and writes unit files. */
#ifndef TOOLS_UNIT_FILE_H
#define TOOLS_UNIT_FILE_H

#include <stdbool.h>
#include <stdio.h>

#include "core/base/linux.h"

#define UNIT_ROOM (INSTANCE_MAX + 32)

/* Builds the name of a systemd unit in `unit`: `prefix`, the escaped mount point `point`, and ".service". Returns `unit`,
 * or NULL if the name would be too long. */
const char *unit_name(char unit[UNIT_ROOM], const char *prefix, const char *point);

/* Opens a file for writing, after creating its folder if necessary. On failure, returns NULL with errno set. An earlier
 * file is overwritten in place, so that its text can be restored even on a full disk. */
FILE *unit_file_create(char *path);

/* Writes `text` to a unit file, escaped so that it can stand between double quotes. If `command` is true, the text is
 * part of a command line, so $ is escaped too. */
void unit_file_quote(FILE *file, const char *text, bool command);

/* Syncs and closes the file that unit_file_create() returned. If that fails, or if `file` is NULL, prints an error and
 * returns false. */
bool unit_file_finish(FILE *file, const char *path);

/* Gives the file its `earlier` text again, or removes it if that is NULL. Prints an error if that fails. */
void unit_file_restore(char *path, const char *earlier);

#endif
