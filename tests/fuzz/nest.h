/* Helps to fuzz formats with length-prefixed fields. Inserting one byte would make all enclosing lengths wrong, so a
 * fuzzer's input marks each field with brackets, from which the lengths are computed. */
#ifndef FUZZ_NEST_H
#define FUZZ_NEST_H

#include "core/base/protobuf.h"

#define NEST_OPEN "\xfe("
#define NEST_CLOSE "\xfe)"

/* Appends the input, with each pair of brackets replaced by a varint of the length between them. */
void nest_expand(const uint8_t *data, size_t size, struct text *out);

/* Takes a length and so many bytes off `rest`, or all that is left. Returns a copy for the caller to free. It has no room to
 * spare, so the sanitizer sees a read past its end. */
struct pb nest_take(struct pb *rest);

#endif
