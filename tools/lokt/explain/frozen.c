/* See frozen.h. */
#include "frozen.h"

#include <string.h>

#include "base/duration.h"
#include "base/str.h"
#include "client/mount/caller.h"
#include "client/mount/label.h"
#include "client/view/view.h"
#include "core/base/spec.h"
#include "core/base/word.h"

const char *freeze_by_text(const struct freeze_view *freeze)
{
	return str("frozen%s%s", str_opt(" by ", label_who(freeze->by.owner, freeze->by.uid).text),
		str_opt(" under the label ", freeze->label));
}

const char *freeze_text(const struct freeze_view *freeze, bool scope)
{
	return str("%s%s%s%s", freeze_by_text(freeze),
		str_if(*freeze->reason, " (%s)", freeze->reason),
		str_if(freeze->left_ms >= 0, ", thaws in %s", duration_text(freeze->left_ms)),
		str_if(scope && (freeze->wide || freeze->of_pool), " (%s is frozen)",
			freeze_what(freeze->name)));
}

const char *freeze_what(const char *name)
{
	return strcmp(name, FREEZE_ALL) == 0 ? "the whole mount" : name;
}

const char *freeze_sentence(const struct freeze_view *freeze)
{
	return str("%s is %s%s", freeze_what(freeze->name), freeze_text(freeze, false),
		freeze->spares ? "; it does not apply to names that are declared for other groups"
			       : "");
}

const char *freeze_operands(const struct freeze_view *freeze)
{
	char word[WORD_QUOTED];

	return str("%s%s", word_quote(word, freeze->name), str_opt(" --label ", freeze->label));
}

const char *freeze_force(const struct freeze_view *freeze, const struct caller *caller)
{
	return freeze->by.uid != caller->uid && !*freeze->label ? " --force" : "";
}
