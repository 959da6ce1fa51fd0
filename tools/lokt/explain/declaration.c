/* See declaration.h. */
#include "declaration.h"

#include <inttypes.h>

#include "base/duration.h"
#include "base/prose.h"
#include "base/str.h"
#include "client/declared.h"
#include "client/view/view.h"

void declaration_note(const struct mount *mount, struct lock_view *status)
{
	char text[DESCRIPTION_TEXT];

	declared_description(text, mount, status->declared);
	if (*text)
		status->declared->description = str("%s", text);
}

void declaration_print(const struct lock_view *status, const char *indent)
{
	const struct declaration *declared = status->declared;

	if (!declared)
		return;
	const int64_t slots = declared->slots, overdue_ms = declared->overdue_ms;

	prose_item(str("%srights  ", indent), "declared as %s for %s%s%s%s%s\n", declared->name,
		declared_takers(declared).text,
		str_if(slots > 0, "; %" PRId64 " slot%s", slots, str_plural(slots)),
		str_if(declared->named, "; named slots"), str_if(declared->fair, "; fair"),
		str_if(overdue_ms > 0, "; overdue after %s", duration_text(overdue_ms)));
	if (*declared->description)
		prose_item(str("%sabout   ", indent), "%s\n", declared->description);
}
