/* Parses the names of files that may end with a user, as those in jobs/ do. See spec.h. */
#include <string.h>

#include "err.h"
#include "scan.h"
#include "spec.h"

size_t user_suffix_cut(const char *text, uint32_t *uid)
{
	const char *user = strrchr(text, '@'), *end = text + strlen(text);

	if (user && strncmp(user, JOB_USER, strlen(JOB_USER)) == 0) {
		struct scan scan = {.at = user + strlen(JOB_USER), .end = end};

		*uid = scan_u32(&scan);
		if (!scan.bad && scan.at == end && *uid != UINT32_MAX)
			return (size_t)(user - text);
	}
	*uid = UINT32_MAX;
	return (size_t)(end - text);
}

int job_key_parse(const char *text, struct job_key *key)
{
	uint32_t uid;
	const size_t len = user_suffix_cut(text, &uid);
	const int err = name_check(text, len);

	if (err != OK)
		return err;
	*key = (struct job_key){.has_uid = uid != UINT32_MAX};
	memcpy(key->name, text, len);
	if (key->has_uid)
		key->uid = uid;
	return OK;
}
