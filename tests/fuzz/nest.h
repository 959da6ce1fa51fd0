/* Helps to fuzz formats with length-prefixed fields. Inserting one byte would make all enclosing lengths wrong, so a
 * fuzzer's input marks each field with brackets, from which the lengths are computed. */
#ifndef FUZZ_NEST_H
#define FUZZ_NEST_H

#include "core/base/protobuf.h"

#define NEST_OPEN "\xfe("
#define NEST_CLOSE "\xfe)"

/* Appends a fuzzer's input to `out`. Each field between NEST_OPEN and NEST_CLOSE loses these brackets, and is preceded by
 * its length as a varint. */
void nest_expand(const uint8_t *data, size_t size, struct text *out);

/* Removes one length-prefixed field from the start of `rest`, or all of `rest` if the length is invalid. Returns a copy
 * of the field, which the caller frees. The copy has the exact size, so that the sanitizer detects a read past its end. */
struct pb nest_take(struct pb *rest);

#endif
