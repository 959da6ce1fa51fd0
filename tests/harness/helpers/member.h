/* Extracts one field from JSON objects, so that tests need not start jq(1) for that. */
#pragma once

#include <stdbool.h>

/*
 * For each JSON value on standard input, prints one line with its field at `path`, such as
 * ".holder.pid". A missing field prints as "null". Strings are quoted unless `raw` is true.
 * Returns false if the input is not JSON.
 */
bool member_print(const char *path, bool raw);
