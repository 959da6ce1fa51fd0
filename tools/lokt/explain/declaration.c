/* See declaration.h. */
#include "declaration.h"

#include <inttypes.h>

#include "base/duration.h"
#include "base/json.h"
#include "base/prose.h"
#include "base/str.h"
#include "client/declared.h"

void declaration_note(const struct mount *mount, cJSON *status)
{
	cJSON *declared = cJSON_GetObjectItemCaseSensitive(status, "declared");
	char text[DESCRIPTION_TEXT];

	declared_description(text, mount, declared);
	if (*text)
		cJSON_AddStringToObject(declared, "description", text);
}

void declaration_print(const cJSON *status, const char *indent)
{
	const cJSON *declared = json_object(status, "declared");
	const int64_t slots = json_int(declared, "slots", 0);
	const int64_t overdue_ms = json_int(declared, "overdue_ms", 0);

	if (!declared)
		return;
	prose_item(str("%srights  ", indent), "declared as %s for %s%s%s%s\n",
		json_text(declared, "name"), declared_takers(declared).text,
		str_if(slots > 0, "; %" PRId64 " slot%s", slots, str_plural(slots)),
		str_if(json_true(declared, "named"), "; named slots"),
		str_if(overdue_ms > 0, "; overdue after %s", duration_text(overdue_ms)));
	if (*json_text(declared, "description"))
		prose_item(str("%sabout   ", indent), "%s\n", json_text(declared, "description"));
}
