/* Checks the format of the log, before any other check. A log that a newer version of Lokt has written is left unchanged,
 * since an older program would mistake its lines for damage. */
#ifndef FS_FORMAT_H
#define FS_FORMAT_H

#include <stdbool.h>

/* Whether this program reads the format of the log in the directory `dir`, whose path is for the message. Changes
 * nothing there. Returns false after a message. */
bool format_check(int dir, const char *path);

#endif
