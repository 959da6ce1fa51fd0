/* Reads a member of JSON objects, so that tests need not start jq(1) for that. */
#pragma once

#include <stdbool.h>

/*
 * Reads all JSON values of standard input and prints of each the member at `path`, such as
 * ".holder.pid", on a line of its own: "null" where there is none, an object or an array in one line,
 * a string in quotes unless `raw`. Returns false if the input is not JSON.
 */
bool member_print(const char *path, bool raw);
