/* Generates the file "why", which explains in one line why its reader's last request was refused. */
#ifndef FS_WHY_FILE_H
#define FS_WHY_FILE_H

#include "core/base/text.h"
#include "fs/system/fuse/fuse.h"

/* Writes the line of "why" for the process that reads the file with `req`. Writes nothing if refusal_find() has no
 * refusal for that process. */
void why_render(fuse_req_t req, struct text *text);

#endif
