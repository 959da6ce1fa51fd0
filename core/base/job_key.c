/* Parses the names of the files in jobs/. See spec.h. */
#include <string.h>

#include "err.h"
#include "scan.h"
#include "spec.h"

int job_key_parse(const char *text, struct job_key *key)
{
	const char *user = strstr(text, JOB_USER);
	const size_t len = user ? (size_t)(user - text) : strlen(text);
	const int err = name_check(text, len);

	if (err != OK)
		return err;
	*key = (struct job_key){.has_uid = user != NULL};
	memcpy(key->name, text, len);
	if (!user)
		return OK;
	struct scan scan = {.at = user + strlen(JOB_USER), .end = user + strlen(user)};

	key->uid = scan_u32(&scan);
	return scan.bad || scan.at != scan.end || key->uid == UINT32_MAX ? ERR_INVALID : OK;
}
