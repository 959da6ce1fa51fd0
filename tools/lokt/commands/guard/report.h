/* Turns the warden's reports into messages for the user. */
#ifndef TOOLS_REPORT_H
#define TOOLS_REPORT_H

#include <stdbool.h>

#include "duty.h"

#define REPORT_TEXT 1024

/* Writes the message for a report from the warden to guard. The report must not be REPORT_STOPPED or REPORT_ENDED. If
 * `inquire` is true, it reads the mount's audit log to learn why a hold was revoked, which may hang. */
void report_spell(
	char out[REPORT_TEXT], const struct duty *duty, const struct report *report, bool inquire);

#endif
