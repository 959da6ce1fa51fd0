/* See plan.h. */
#include "plan.h"

#include <string.h>

const struct plan plan_default = {
	.type = "write", .concurrency = 100, .duration_ms = 10000, .payload_size = 64};

int plan_write_percent(const char *type)
{
	if (strcmp(type, "write") == 0)
		return 100;
	if (strcmp(type, "mixed") == 0)
		return 50;
	return strcmp(type, "read") == 0 ? 0 : -1;
}
