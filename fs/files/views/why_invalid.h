/* Writes the explanations in the file "why" for a name, an option or a written text that the mount does not accept. */
#ifndef FS_WHY_INVALID_H
#define FS_WHY_INVALID_H

#include "fs/files/common/refusal.h"

/* Returns true if the refused request was a write of the command "reason TEXT". */
bool why_is_reason(const struct refusal *refusal);

/* Explains a refusal with EINVAL or ENAMETOOLONG, and says what to use instead. */
void why_invalid_write(const struct refusal *refusal, struct text *text);

#endif
