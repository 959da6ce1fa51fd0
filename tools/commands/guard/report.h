/* Turns the warden's reports into messages for the user. */
#ifndef TOOLS_REPORT_H
#define TOOLS_REPORT_H

#include <stdbool.h>

#include "duty.h"

#define REPORT_TEXT 1024

/* Describes any report but REPORT_STOPPED and REPORT_ENDED. With `inquire` it asks the mount who broke the hold, which may hang. */
void report_spell(
	char out[REPORT_TEXT], const struct duty *duty, const struct report *report, bool inquire);

#endif
