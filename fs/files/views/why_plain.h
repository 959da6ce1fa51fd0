/* Writes the explanations in the file "why" for refusals that occur only in run/ and files/. */
#ifndef FS_WHY_PLAIN_H
#define FS_WHY_PLAIN_H

#include "fs/files/common/refusal.h"

/* Explains a refusal that only run/ and files/ have. Returns false, and writes nothing, for any other refusal. */
bool why_plain_write(const struct refusal *refusal, struct text *text);

#endif
