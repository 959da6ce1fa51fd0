/* See spared.h. */
#include "spared.h"

#include "base/output.h"
#include "client/declared.h"
#include "client/freeze.h"
#include "client/policy.h"
#include "client/view/view.h"
#include "frozen.h"

static bool is_spared(
	const struct freeze_view *freeze, const struct policy *policy, const char *name)
{
	return freeze_covers(freeze->name, name) &&
		!policy_reaches(policy, freeze->name, freeze->spares, name);
}

void spared_say(
	const struct freeze_view *freeze, const struct records *jobs, const struct records *before)
{
	if (!freeze || !freeze->spares)
		return;
	struct policy now = policy_make(jobs, nullptr), earlier = policy_make(before, nullptr);

	view_each(declared, jobs, declared) {
		const char *name = declared->name;

		if (is_spared(freeze, &now, name) && !is_spared(freeze, &earlier, name))
			say("the freeze %s does not reach %s, which has a declaration of its own; "
			    "%s can freeze that too",
				freeze_operands(freeze), name, declared_freezers(declared).text);
	}
	policy_finish(&now);
	policy_finish(&earlier);
}
